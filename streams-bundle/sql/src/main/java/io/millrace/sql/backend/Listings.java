package io.millrace.sql.backend;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.DataflowText;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** SHOW and EXPLAIN. */
record Listings(Resources resources, Permissions permissions) {

    static final List<Column> STATEMENT = texts("statement");
    static final List<Column> PLAN = texts("QUERY PLAN");

    private static List<Column> texts(String... names) {
        return Stream.of(names).map(name -> new Column(name, SqlType.TEXT)).toList();
    }

    static List<Column> columns(ObjectKind kind) {
        return switch (kind) {
            case TOPIC -> List.of(new Column("name", SqlType.TEXT), new Column("partitions", SqlType.INT4));
            case VIEW -> texts("name");
            case TABLE -> texts("name", "topic");
            case SOURCE -> texts("name", "state", "relations", "connector", "error", "history");
            case MATERIALIZED_VIEW, SINK ->
                Stream.of(
                                texts("name", "state", "job"),
                                Stream.of("lag", "late_rows", "bad_rows")
                                        .map(name -> new Column(name, SqlType.INT8))
                                        .toList(),
                                texts("error", "consistency"))
                        .flatMap(List::stream)
                        .toList();
        };
    }

    static CatalogEntry entry(Catalog catalog, ObjectKind kind, RelationName name, Permissions permissions) {
        String noun = kind.keywords().toLowerCase(Locale.ROOT);
        CatalogEntry entry = catalog.owner(name)
                .orElseThrow(() -> SqlState.UNDEFINED_TABLE.error(noun + " \"" + name + "\" does not exist"
                        + NearestName.hint(
                                name.name(),
                                List.of(name.schema()),
                                catalog.all().stream()
                                        .filter(other -> other.kind() == kind
                                                && permissions.allows(Permissions.Action.DESCRIBE, other.resource()))
                                        .map(CatalogEntry::name)
                                        .toList())));
        if (entry.kind() != kind || !entry.name().equals(name)) {
            throw SqlState.WRONG_OBJECT_TYPE.error("\"" + name + "\" is not a " + noun + "; it "
                    + (entry.name().equals(name) ? "is " : "belongs to ") + entry.describe());
        }
        return entry;
    }

    /** Whether the caller may read any of the object's rows. */
    static boolean mayRead(Permissions permissions, CatalogEntry entry) {
        Stream<String> topics = entry.kind() == ObjectKind.SINK
                ? entry.dataflow().topics().stream()
                : entry.members().stream().map(Relations::resource);
        return topics.anyMatch(topic -> permissions.allows(Permissions.Action.READ, topic));
    }

    static Problems problems(Map<TopicPartition, OffsetAndMetadata> committed) {
        return committed.values().stream()
                .filter(Objects::nonNull)
                .map(offset -> Problems.decode(offset.metadata()))
                .reduce(Problems.NONE, Problems::plus);
    }

    Result objects(ObjectKind kind) {
        Stream<Object[]> rows = kind == ObjectKind.TOPIC
                ? resources.topics.list().stream()
                        .sorted()
                        .filter(this::describes)
                        .map(topic -> new Object[] {
                            topic,
                            (long) resources.node.logs().partitions(topic).orElse(0)
                        })
                : resources.catalog.read().all().stream()
                        .filter(entry -> entry.kind() == kind && describes(entry.resource()))
                        .map(this::row);
        return Result.rows(columns(kind), Cursor.of(rows.toList()));
    }

    private boolean describes(String topic) {
        return permissions.allows(Permissions.Action.DESCRIBE, topic);
    }

    private Object[] row(CatalogEntry entry) {
        String name = entry.name().toString();
        return switch (entry.kind()) {
            case VIEW, TOPIC -> new Object[] {name};
            case TABLE -> new Object[] {name, entry.resource()};
            case SOURCE -> {
                ObjectStatus status = ObjectStatus.read(resources, entry);
                String relations = entry.members().stream()
                        .filter(member -> describes(Relations.resource(member)))
                        .map(member -> member.relation().name().toString())
                        .collect(Collectors.joining(", "));
                yield new Object[] {
                    name,
                    status.state(),
                    relations,
                    entry.hasConnector() ? entry.workerName() : null,
                    error(status),
                    entry.hasConnector() ? history(entry) : null
                };
            }
            case MATERIALIZED_VIEW, SINK -> jobRow(entry);
        };
    }

    private String history(CatalogEntry source) {
        return resources
                .rest
                .get("connectors", source.workerName(), "config")
                .map(config ->
                        Duration.ofMillis(config.path(SourceCompactor.HISTORY).asLong(-1)))
                .map(time -> time.isNegative()
                        ? "unlimited"
                        : TextFormat.format(
                                SqlType.INTERVAL,
                                new Interval(
                                        0,
                                        (int) time.toDays(),
                                        time.minusDays(time.toDays()).toMillis() * 1000),
                                ZoneOffset.UTC))
                .orElse(null);
    }

    private Object[] jobRow(CatalogEntry entry) {
        ObjectStatus status = resources.health.status(entry);
        return new Object[] {
            entry.name().toString(),
            status.state(),
            entry.jobName(),
            status.lag(),
            status.rows().lateRows(),
            status.rows().badRows(),
            error(status),
            entry.dataflow().isTransactional() ? "transactional" : "eventual"
        };
    }

    /** An error may quote a row of the input, or a connector's settings. */
    private String error(ObjectStatus status) {
        boolean seesInput = seesInput(permissions, status.entry());
        Optional<String> refusal = resources
                .rebuilds
                .refusal(status.entry())
                .filter(_ -> seesInput
                        && permissions.seesConnectors()
                        && !status.jobError().isEmpty());
        if (refusal.isPresent()) {
            return status.jobError() + "; or resolve this, and it is rebuilt: " + refusal.get();
        }
        return Stream.of(
                        seesInput
                                        || status.jobError().isEmpty()
                                        || status.jobError().startsWith("it runs with the rights")
                                ? status.jobError()
                                : "the reason needs Read on its inputs",
                        Stream.of(
                                        seesInput ? status.reason().orElse("") : "",
                                        permissions.seesConnectors() ? status.connectorError() : "")
                                .filter(text -> !text.isEmpty())
                                .collect(Collectors.joining(". The connector reports: ")),
                        seesInput ? status.rows().lastError() : "",
                        status.entry()
                                .replacement(Replacement.Phase.ABANDONED, Replacement.Phase.FAILED)
                                .map(failed -> "its replacement failed"
                                        + (seesInput(permissions, failed.version())
                                                ? ", because " + failed.failure()
                                                : ""))
                                .orElse(""))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse(null);
    }

    /** Whether the caller may read all that the object reads. */
    static boolean seesInput(Permissions permissions, CatalogEntry entry) {
        return (entry.dataflow() == null
                        ? entry.members().stream().map(Relations::resource)
                        : entry.dataflow().topics().stream())
                .allMatch(topic -> permissions.allows(Permissions.Action.READ, topic));
    }

    private CatalogEntry described(ObjectKind kind, RelationName name) {
        Catalog catalog = resources.catalog.read();
        permissions.require(Permissions.Action.DESCRIBE, catalog.resource(name));
        return entry(catalog, kind, name, permissions);
    }

    Result statement(ObjectKind kind, RelationName name) {
        CatalogEntry entry = described(kind, name);
        if (entry.hasConnector() && !permissions.seesConnectors()) {
            throw SqlState.INSUFFICIENT_PRIVILEGE.error("permission denied: the statement of " + entry.describe()
                    + " needs DescribeConfigs on the cluster");
        }
        return Result.rows(STATEMENT, Cursor.of(List.<Object[]>of(new Object[] {entry.text()})));
    }

    Result plan(ObjectKind kind, RelationName name) {
        CatalogEntry entry = described(kind, name);
        if (entry.dataflow() == null) {
            throw SqlState.WRONG_OBJECT_TYPE.error(entry.describe() + " has no job to explain");
        }
        return plan(entry.dataflow());
    }

    static Result plan(Dataflow dataflow) {
        return new Result(
                "EXPLAIN", PLAN, Cursor.of(Exprs.map(new DataflowText(dataflow).lines(), line -> new Object[] {line})));
    }
}
