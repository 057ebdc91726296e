package io.millrace.sql.backend;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.source.SchemaChanges;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds and stores the state of the tables of database sources. Thread-safe. */
record SourceTables(Resources resources) {

    /** Empty for other topics, and until the source's connector has run on this release. */
    Optional<SourceTable> find(String topic) {
        return resources.topics.id(topic).flatMap(resources.log.timeline()::table);
    }

    void store(String topic, SourceTable table) {
        resources.log.append(new EpochRecord.Schema(resources.epochs().id(topic), table));
    }

    /** Returns the first relation of each table, by topic. */
    static Map<String, CatalogEntry.Member> members(CatalogEntry source) {
        Map<String, CatalogEntry.Member> members = new LinkedHashMap<>();
        source.members().forEach(member -> members.putIfAbsent(member.format().topic(), member));
        return members;
    }

    /** Returns the name under which a view reads a topic as the table of a database source, if it does. */
    static Optional<RelationName> name(Catalog catalog, CatalogEntry view, TopicFormat format) {
        return catalog.topicOwner(format.topic()).filter(CatalogEntry::isDatabaseSource).stream()
                .flatMap(source -> source.members().stream())
                .filter(member -> member.format().topic().equals(format.topic())
                        && format.envelope() == TopicFormat.Envelope.DEBEZIUM)
                .map(member -> member.relation().name())
                .filter(view.dependencies()::contains)
                .findFirst();
    }

    /** Returns why a view or sink must not read on. */
    Optional<String> obstacle(Catalog catalog, CatalogEntry view) {
        return view.dataflow()
                .reads()
                .flatMap(read -> name(catalog, view, read.format())
                        .flatMap(name -> find(read.format().topic())
                                .flatMap(table -> table.obstacle(name, view.jobName(), read.format(), read.columns())))
                        .stream())
                .findFirst();
    }

    /** Returns why each stopped table of a source has stopped. */
    List<String> stopped(CatalogEntry source) {
        return members(source).values().stream()
                .flatMap(member ->
                        find(member.format().topic())
                                .flatMap(table ->
                                        table.stopReason(member.relation().name()))
                                .stream())
                .toList();
    }

    /** Returns a relation with the columns, under the names, that it had when the view was created. */
    CatalogEntry.Member asSeenBy(CatalogEntry view, CatalogEntry.Member member) {
        Integer width = view.alterations().widths().get(Relations.resource(member));
        return width != null
                ? member.narrowed(width)
                : Optional.ofNullable(member.format())
                        .flatMap(format -> find(format.topic()))
                        .flatMap(table -> Optional.ofNullable(
                                        table.past().views().get(view.workerName()))
                                .map(then -> table.member(
                                        member.relation().name(),
                                        member.format().topic(),
                                        then.columns())))
                        .orElse(member);
    }

    Relation asSeenBy(Catalog catalog, RelationName view, Relation relation) {
        return catalog.owner(view)
                .flatMap(entry -> catalog.member(relation.name())
                        .map(member -> asSeenBy(entry, member).relation()))
                .orElse(relation);
    }

    static SchemaChanges changes(Catalog catalog, CatalogEntry source, String topic, SourceServer server) {
        List<RelationName> names = source.members().stream()
                .filter(member -> member.format().topic().equals(topic))
                .map(member -> member.relation().name())
                .toList();
        Map<String, Set<String>> readers = new HashMap<>();
        for (CatalogEntry entry :
                catalog.all().stream().flatMap(CatalogEntry::versions).toList()) {
            if (!Collections.disjoint(entry.dependencies(), names)) {
                readers.put(
                        entry.workerName(),
                        Stream.ofNullable(entry.dataflow())
                                .flatMap(Dataflow::reads)
                                .filter(read -> read.format().topic().equals(topic))
                                .flatMap(read -> Stream.concat(read.columns().stream(), read.format().key().stream()))
                                .map(Column::name)
                                .collect(Collectors.toSet()));
            }
        }
        return new SchemaChanges(readers, server::mark);
    }

    /** Gives the table's relations its present names and columns. A name that another relation has stays with that one. */
    void updateCatalog(CatalogEntry source, String topic, SourceTable table) {
        Function<Catalog, List<CatalogTopic.Change>> decision = catalog -> catalog.current(source).stream()
                .flatMap(current -> {
                    List<CatalogEntry.Member> members = new ArrayList<>(current.members());
                    int index = members.indexOf(members(current).get(topic));
                    members.removeIf(member -> member.format().topic().equals(topic));
                    if (index >= 0) {
                        members.addAll(
                                index,
                                table.members(current.name().name(), topic).stream()
                                        .filter(member -> catalog
                                                .owner(member.relation().name())
                                                .stream()
                                                .flatMap(owner -> owner.members().stream())
                                                .filter(other -> other.relation()
                                                        .name()
                                                        .equals(member.relation()
                                                                .name()))
                                                .allMatch(other -> Relations.resource(other)
                                                        .equals(topic)))
                                        .toList());
                    }
                    return members.equals(current.members())
                            ? Stream.empty()
                            : Stream.of(CatalogTopic.Change.put(current.with(members, null)));
                })
                .toList();
        if (!decision.apply(resources.catalog.read()).isEmpty()) {
            resources.catalog.update(decision);
        }
    }
}
