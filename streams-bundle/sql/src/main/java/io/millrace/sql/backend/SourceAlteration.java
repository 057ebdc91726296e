package io.millrace.sql.backend;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** ALTER SOURCE. It stores what is wanted, and waits until the source's connector has done it. */
record SourceAlteration(Resources resources, Permissions permissions, SourceCreation creation, Execution execution) {

    Result run(Statement.AlterSource alter) {
        permissions.requireConnectors();
        permissions.require(
                Permissions.Action.DESCRIBE, resources.catalog.read().resource(alter.name()));
        CatalogEntry source = Listings.entry(resources.catalog.read(), ObjectKind.SOURCE, alter.name(), permissions);
        if (!source.hasConnector()) {
            throw SqlState.WRONG_OBJECT_TYPE.error(source.describe() + " reads a topic, not a database");
        }
        if (source.status() != CatalogEntry.Status.READY || !resources.epochs().areSupported()) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    "ALTER SOURCE needs a source that is ready, and this release on all nodes");
        }
        try (SourceServer server = resources.connect(source)) {
            switch (alter.action()) {
                case ADD -> add(source, server, alter.table());
                case DROP -> drop(source, topic(source, alter.table()), alter.cascade());
                case REFRESH -> refresh(source, server, alter.table());
                case SET ->
                    setHistory(source, Options.of(alter.options(), "history").millis("history", ""));
            }
        }
        return Result.done("ALTER SOURCE");
    }

    private static RelationName relation(CatalogEntry source, RelationName table) {
        return new RelationName(source.name().name(), table.toString());
    }

    private static String topic(CatalogEntry source, RelationName table) {
        return source.members().stream()
                .filter(member -> member.relation().name().equals(relation(source, table)))
                .map(member -> member.format().topic())
                .findFirst()
                .orElseThrow(() -> SqlState.UNDEFINED_TABLE.error(
                        source.describe() + " has no table " + table + "; name it as the database does"));
    }

    private void update(CatalogEntry source, BiFunction<Catalog, CatalogEntry, CatalogEntry> change) {
        resources.catalog.update(catalog -> List.of(CatalogTopic.Change.put(change.apply(
                catalog,
                catalog.current(source)
                        .filter(current -> current.status() == CatalogEntry.Status.READY)
                        .orElseThrow(() -> SqlState.SERIALIZATION_FAILURE.error(
                                source.describe() + " was dropped during the statement"))))));
    }

    /** @param id null to remove the topic */
    private static CatalogEntry withTopic(CatalogEntry source, String topic, String id) {
        Map<String, String> topics = new TreeMap<>(source.topics());
        topics.compute(topic, (_, _) -> id);
        return source.with(source.status(), topics);
    }

    private void add(CatalogEntry source, SourceServer server, RelationName name) {
        SourceTable table =
                SourceTable.of(creation.select(server, Set.of(name.toString())).getFirst(), SourceTable.Phase.SNAPSHOT);
        Lifecycle.Topic topic = creation.tableTopic(
                server.topic(source.resource(), name),
                resources.connectorConfig(source).path(SourceCompactor.HISTORY).asLong(-1));
        requireUnfollowed(source, table.layout(), null);
        update(source, (catalog, current) -> {
            if (catalog.owner(relation(source, name)).isPresent()
                    || SourceTables.members(current).containsKey(topic.name())
                    || (resources.topics.exists(topic.name())
                            && !current.topics().containsKey(topic.name()))) {
                throw SqlState.DUPLICATE_TABLE.error(
                        "relation \"" + relation(source, name) + "\" or its topic already exists");
            }
            return withTopic(current, topic.name(), "");
        });
        // An interrupted statement may have left the topic, whose old rows the snapshot then removes.
        resources.topics.create(topic.name(), topic.partitions(), topic.config());
        resources.tables.store(topic.name(), table);
        update(
                source,
                (_, current) -> withTopic(
                                current, topic.name(), resources.epochs().id(topic.name()))
                        .with(
                                Stream.concat(
                                                current.members().stream(),
                                                table.members(current.name().name(), topic.name()).stream())
                                        .distinct()
                                        .toList(),
                                null));
        new Flush(resources, permissions, execution).source(source);
    }

    private void requireUnfollowed(CatalogEntry source, TableLayout layout, String exceptTopic) {
        SourceTables.members(source).forEach((topic, member) -> {
            if (!topic.equals(exceptTopic)
                    && resources
                            .tables
                            .find(topic)
                            .filter(table -> table.phase() != SourceTable.Phase.STOPPED
                                    && table.layout().id() == layout.id())
                            .isPresent()) {
                throw SqlState.DUPLICATE_TABLE.error(source.describe() + " already has this table as "
                        + member.relation().name());
            }
        });
    }

    private void refresh(CatalogEntry source, SourceServer server, RelationName name) {
        String topic = topic(source, name);
        permissions.require(Permissions.Action.WRITE, topic);
        Flush flush = new Flush(resources, permissions, execution);
        if (Diagnosis.hasLostChanges(
                resources.rest.connectorStatus(source.workerName()).detail())) {
            SourceTables.members(source)
                    .keySet()
                    .forEach(other -> permissions.require(Permissions.Action.WRITE, other));
            execution.notice(source.describe() + " has lost changes, so it reads all of its tables again");
            resources.rest.rewindConnector(source.workerName(), Map::of);
            flush.source(source);
            if (resources
                    .tables
                    .find(topic)
                    .filter(table -> table.phase() == SourceTable.Phase.CURRENT)
                    .isPresent()) {
                return;
            }
        }
        flush.awaitConnector(
                source,
                () -> resources.log.sync().table(source.topics().get(topic)).isPresent());
        int before = resources.tables.find(topic).orElseThrow().status().refreshes();
        // The connector may store the table's state at the same time.
        while (resources.tables.find(topic).orElseThrow().status().refreshes() == before) {
            TableLayout layout =
                    creation.select(server, Set.of(name.toString())).getFirst();
            requireUnfollowed(source, layout, topic);
            resources.tables.store(
                    topic,
                    SourceTables.changes(resources.catalog.read(), source, topic, server)
                            .refresh(resources.tables.find(topic).orElseThrow(), layout, server.tables()));
            flush.source(source);
        }
    }

    private void drop(CatalogEntry source, String topic, boolean cascade) {
        permissions.require(Permissions.Action.DELETE, topic);
        if (SourceTables.members(source).size() == 1) {
            throw SqlState.INVALID_OBJECT_DEFINITION.error(
                    "that is the last table of " + source.describe() + "; use DROP SOURCE");
        }
        Predicate<CatalogEntry.Member> dropped =
                member -> member.format().topic().equals(topic);
        CatalogEntry table = source.with(
                        source.members().stream().filter(dropped).toList(), null)
                .with(source.status(), Map.of(topic, ""));
        for (CatalogEntry reader : resources.catalog.read().all()) {
            if (cascade
                    && reader.dependsOn(table)
                    && resources.catalog.read().current(reader).isPresent()) {
                new Lifecycle(resources)
                        .drop(
                                new Command.Drop(reader.kind(), List.of(reader.name()), true, true),
                                permissions,
                                execution);
                execution.notice("drop cascades to " + reader.describe());
            }
        }
        update(source, (catalog, current) -> {
            catalog.all().stream()
                    .filter(reader -> reader.dependsOn(table))
                    .findFirst()
                    .ifPresent(reader -> {
                        throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error("cannot drop the table because "
                                + reader.describe() + " depends on it; add CASCADE to drop both");
                    });
            return current.with(
                    current.members().stream().filter(dropped.negate()).toList(), null);
        });
        // A connector that still wrote to the topic would create it again.
        String id = source.topics().get(topic);
        new Flush(resources, permissions, execution)
                .awaitConnector(
                        source,
                        () -> resources.log.sync().last(source.id()) instanceof EpochRecord.Commit last
                                && !last.ends().containsKey(id));
        resources.topics.delete(List.of(topic));
        resources.log.remove(List.of(id));
        update(source, (_, current) -> withTopic(current, topic, null));
    }

    private void setHistory(CatalogEntry source, long millis) {
        Set<String> topics = SourceTables.members(source).keySet();
        topics.forEach(topic -> permissions.require(Permissions.Action.DELETE, topic));
        if (millis >= 0) {
            topics.forEach(topic ->
                    SourceCompactor.TOPIC_SETTINGS.forEach((name, value) -> resources.topics.set(topic, name, value)));
        }
        resources.databases.configure(source, Map.of(SourceCompactor.HISTORY, Long.toString(millis)));
    }
}
