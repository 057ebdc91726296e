package io.millrace.sql.metastore;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A source, table, view or sink. It holds no secret. The names of its components are stored.
 *
 * @param id           tells it from other objects that had or will have its name
 * @param text         the statement, with passwords masked
 * @param members      the relations that it provides; a source from a database has one for each table
 * @param topics       the topics that are deleted with it, each with its id, which is empty until it is created
 * @param dataflow     null unless it has a job
 * @param hasConnector whether it has a connector
 * @param alterations  stored only if there are any, because earlier releases cannot read them
 */
public record CatalogEntry(
        String id,
        RelationName name,
        ObjectKind kind,
        Status status,
        String text,
        List<Member> members,
        List<RelationName> dependencies,
        Map<String, String> topics,
        Dataflow dataflow,
        boolean hasConnector,

        @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = Alterations.Omitted.class)
        Alterations alterations) {

    private static final int MAX_LABEL_LENGTH = 40;

    /** An object is stored before its parts are created and after they are deleted, so a crash leaves none behind unseen. */
    public enum Status {
        CREATING,
        READY,
        DROPPING
    }

    /** @param format null for a plain view */
    public record Member(Relation relation, TopicFormat format) {

        /** Returns it with only its first columns. */
        public Member narrowed(int width) {
            return new Member(
                    new Relation(
                            relation.name(),
                            relation.kind(),
                            relation.columns().subList(0, width),
                            relation.primaryKey(),
                            relation.definition()),
                    format);
        }
    }

    public CatalogEntry {
        alterations = Objects.requireNonNullElse(alterations, Alterations.NONE);
    }

    public boolean isPaused() {
        return alterations.paused();
    }

    /** Returns its replacement if that is in one of the phases. */
    public Optional<Replacement> replacement(Replacement.Phase... phases) {
        return Optional.ofNullable(alterations.replacement())
                .filter(found -> List.of(phases).contains(found.phase()));
    }

    /** Returns it, and the version that is being built beside it. */
    public Stream<CatalogEntry> versions() {
        return Stream.concat(
                Stream.of(this), replacement(Replacement.Phase.BUILDING).map(Replacement::version).stream());
    }

    /** Its name in ACLs, which is also its topic or the prefix of its topics. If it has those, it survives a rename. */
    public String resource() {
        return alterations.resource() != null ? alterations.resource() : Topics.of(name);
    }

    public boolean hasNamedTopics() {
        return kind == ObjectKind.TABLE || kind == ObjectKind.MATERIALIZED_VIEW || isDatabaseSource();
    }

    public boolean isDatabaseSource() {
        return hasConnector && kind == ObjectKind.SOURCE;
    }

    /** Whether it has a job or a connector. */
    public boolean hasWorker() {
        return hasConnector || dataflow != null;
    }

    public String jobName() {
        return jobName(dataflow.revisionNumber());
    }

    /** Each revision of its plan has a job of its own. */
    public String jobName(int revision) {
        return workerName() + (revision == 0 ? "" : "-r" + revision);
    }

    /** The name of its connector and of its first job. */
    public String workerName() {
        return alterations.worker() != null ? alterations.worker() : workerName(name, id);
    }

    public static String workerName(RelationName name, String id) {
        String label = name.toString().replaceAll("[^A-Za-z0-9_]", "_");
        return "sql-" + label.substring(0, Math.min(label.length(), MAX_LABEL_LENGTH)) + "-" + id;
    }

    public CatalogEntry with(Status newStatus, Map<String, String> newTopics) {
        return new CatalogEntry(
                id, name, kind, newStatus, text, members, dependencies, newTopics, dataflow, hasConnector, alterations);
    }

    public CatalogEntry with(List<Member> newMembers, Dataflow newDataflow) {
        return new CatalogEntry(
                id, name, kind, status, text, newMembers, dependencies, topics, newDataflow, hasConnector, alterations);
    }

    public CatalogEntry with(Alterations newAlterations) {
        return new CatalogEntry(
                id, name, kind, status, text, members, dependencies, topics, dataflow, hasConnector, newAlterations);
    }

    public CatalogEntry defined(
            RelationName newName, String newText, List<Member> newMembers, List<RelationName> newDependencies) {
        return new CatalogEntry(
                id,
                newName,
                kind,
                status,
                newText,
                newMembers,
                newDependencies,
                topics,
                dataflow,
                hasConnector,
                alterations);
    }

    /** Its own name and those of its relations. */
    public Set<RelationName> names() {
        return Stream.concat(
                        Stream.of(name),
                        members.stream().map(member -> member.relation().name()))
                .collect(Collectors.toSet());
    }

    /** Whether it names the other object or reads one of its topics. */
    public boolean dependsOn(CatalogEntry other) {
        Stream<String> read = dataflow != null
                ? dataflow.topics().stream()
                : members.stream().map(Member::format).filter(Objects::nonNull).map(TopicFormat::topic);
        return !id.equals(other.id)
                && (dependencies.stream().anyMatch(other.names()::contains)
                        || read.anyMatch(other.topics::containsKey));
    }

    public String describe() {
        return kind.keywords().toLowerCase(Locale.ROOT) + " " + Identifiers.printable(name.toString());
    }
}
