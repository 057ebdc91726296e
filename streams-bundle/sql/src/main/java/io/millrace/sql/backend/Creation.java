package io.millrace.sql.backend;

import io.millrace.database.event.CommitMarker;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.database.Database;
import io.millrace.sql.database.SinkDatabase;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.DataflowPlanner;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Alterations;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Turns CREATE statements into objects, and checks that the caller may have them. */
record Creation(Resources resources, Permissions permissions, Relations relations, Execution execution) {

    static final String[] JOB_OPTIONS = {
        "partitions", "commit_interval_ms", "idle_timeout_ms", "idle_advance", "retention_ms", "wait"
    };
    private static final int MAX_PARTITIONS = 256;
    private static final long COMMIT_MILLIS = 50;
    private static final long IDLE_TIMEOUT_MILLIS = 10_000;

    static String newId() {
        return UUID.randomUUID().toString().substring(0, 8);
    }

    /** Requires a name that the caller may give to an object. */
    void requireName(RelationName name) {
        permissions.require(Permissions.Action.CREATE, Topics.checked(Topics.of(name)));
        if (name.schema().startsWith("pg_")
                || name.schema().equals("information_schema")
                || resources.topics.isReserved(Topics.of(name))) {
            throw SqlState.RESERVED_NAME.error("the name \"" + name + "\" is reserved");
        }
    }

    /** Returns false if the statement has nothing to do. */
    private boolean isNeeded(RelationName name, boolean ifNotExists) {
        requireName(name);
        if (ifNotExists
                && resources
                        .catalog
                        .read()
                        .owner(name)
                        .filter(entry -> entry.status() == CatalogEntry.Status.READY)
                        .isPresent()) {
            execution.notice("relation \"" + name + "\" already exists, skipping");
            return false;
        }
        return true;
    }

    private Lifecycle.Parts parts() {
        return new Lifecycle.Parts(resources.catalog.read());
    }

    /** For an object whose topics are named after it. */
    private Lifecycle.Parts partsWithTopics(RelationName name) {
        Lifecycle.Parts parts = parts();
        parts.resource = parts.bound.freeResource(name);
        permissions.require(Permissions.Action.CREATE, Topics.checked(parts.resource));
        return parts;
    }

    private void create(
            Lifecycle.Parts parts,
            String id,
            RelationName name,
            ObjectKind kind,
            String text,
            List<CatalogEntry.Member> members,
            List<RelationName> dependencies) {
        Map<String, String> topics = new TreeMap<>();
        parts.topics.forEach(topic -> topics.put(Topics.checked(topic.name()), ""));
        boolean isNumbered = parts.resource != null && !parts.resource.equals(Topics.of(name));
        new Lifecycle(resources)
                .create(
                        new CatalogEntry(
                                id,
                                name,
                                kind,
                                CatalogEntry.Status.CREATING,
                                text,
                                members,
                                dependencies,
                                topics,
                                parts.job == null ? null : parts.job.dataflow(),
                                parts.connector != null,
                                Alterations.NONE.withNames(null, isNumbered ? parts.resource : null)),
                        parts);
        if (isNumbered) {
            execution.notice("topics and ACLs use the name " + parts.resource + ", because a renamed object has kept "
                    + Topics.of(name));
        }
    }

    Result source(Command.CreateSource create) {
        if (isNeeded(create.name(), create.ifNotExists())) {
            Lifecycle.Parts parts = create.url() != null ? partsWithTopics(create.name()) : parts();
            SourceCreation source = new SourceCreation(resources, permissions, relations, execution);
            List<CatalogEntry.Member> members =
                    create.url() != null ? source.databaseSource(create, parts) : List.of(source.topicSource(create));
            create(parts, newId(), create.name(), ObjectKind.SOURCE, create.text(), members, List.of());
        }
        return Result.done("CREATE SOURCE");
    }

    Result table(Command.CreateTable create) {
        if (isNeeded(create.name(), create.ifNotExists())) {
            TableDefinition definition = create.definition();
            Lifecycle.Parts parts = partsWithTopics(create.name());
            String topic = parts.resource;
            TopicFormat format = TopicFormat.own(
                    topic,
                    create.appendOnly(),
                    SourceCreation.columnsNamed(definition.columns(), definition.primaryKey()),
                    SourceCreation.watermark(definition, create.appendOnly()));
            parts.topics.add(new Lifecycle.Topic(
                    topic,
                    1,
                    Options.of(create.options(), "retention_ms")
                            .topicConfig(!create.appendOnly() || !format.key().isEmpty(), true)));
            Relation relation = new Relation(
                    create.name(), Relation.Kind.TABLE, definition.columns(), definition.primaryKey(), null);
            create(
                    parts,
                    newId(),
                    create.name(),
                    ObjectKind.TABLE,
                    create.text(),
                    List.of(new CatalogEntry.Member(relation, format)),
                    List.of());
        }
        return Result.done("CREATE TABLE");
    }

    Result view(Command.CreateView create) {
        isNeeded(create.name(), false);
        if (resources.isTopic(create.name())) {
            throw SqlState.DUPLICATE_TABLE.error("relation \"" + create.name() + "\" already exists");
        }
        Relation relation =
                new Relation(create.name(), Relation.Kind.VIEW, create.columns(), List.of(), create.query());
        CatalogEntry entry = new CatalogEntry(
                newId(),
                create.name(),
                ObjectKind.VIEW,
                CatalogEntry.Status.READY,
                create.text(),
                List.of(new CatalogEntry.Member(relation, null)),
                create.dependencies(),
                Map.of(),
                null,
                false,
                Alterations.NONE);
        Catalog bound = resources.catalog.read();
        resources.catalog.update(catalog -> {
            Optional<CatalogEntry> old = catalog.owner(create.name()).filter(_ -> create.orReplace());
            if (old.isPresent()) {
                permissions.require(Permissions.Action.DELETE, Topics.of(create.name()));
                catalog.checkReplacement(old.get(), entry, bound);
            } else {
                catalog.checkNew(entry, bound);
            }
            return List.of(CatalogTopic.Change.put(entry));
        });
        return Result.done("CREATE VIEW");
    }

    Dataflow dataflow(Command.CreateMaterializedView create) {
        return dataflow(create, Topics.of(create.name()));
    }

    private Dataflow dataflow(Command.CreateMaterializedView create, String topic) {
        int partitions = (int) Options.of(create.options(), JOB_OPTIONS).number("partitions", 0, 1, MAX_PARTITIONS);
        return plan(
                create.plan(),
                new DataflowPlanner.Target(topic, create.columns(), false, partitions),
                create.emitOnWindowClose());
    }

    /** A view is transactional if all of its inputs have epochs, and no watermark changes it between them. */
    Dataflow plan(Plan plan, DataflowPlanner.Target target, boolean emitOnClose) {
        Dataflow eventual = DataflowPlanner.plan(plan, this::input, target, emitOnClose);
        if (eventual.needsUpgrade()) {
            new Upgrade(resources).require("a view with the current time or with windows in a time zone");
        }
        Catalog catalog = resources.catalog.read();
        Set<Boolean> covered = new HashSet<>();
        Plans.visit(plan, node -> {
            if (node instanceof Plan.Scan scan) {
                covered.add(resources.epochs().covers(catalog, scan.relation()));
            }
        });
        return covered.equals(Set.of(true))
                        && eventual.followsCommits()
                        && resources.epochs().areSupported()
                ? DataflowPlanner.plan(
                        plan,
                        this::input,
                        target,
                        emitOnClose,
                        new Dataflow.Revision(0, true, execution.setting("TimeZone")))
                : eventual;
    }

    private DataflowPlanner.Input input(RelationName name) {
        CatalogEntry.Member member = relations.readable(name);
        return new DataflowPlanner.Input(
                member.format(),
                member.relation().columns(),
                resources.topics.partitions(member.format().topic()));
    }

    ViewJob job(RelationName name, String id, Dataflow dataflow, Options options) {
        prepareTime(dataflow);
        for (String topic : dataflow.isTransactional() ? dataflow.topics() : Set.<String>of()) {
            // The tables of earlier releases lack this setting.
            if (resources
                            .catalog
                            .read()
                            .topicOwner(topic)
                            .filter(owner -> owner.kind() == ObjectKind.TABLE)
                            .isPresent()
                    && Long.parseLong(resources.topics.setting(topic, NodeEpochs.COMPACTION_LAG))
                            < NodeEpochs.COMPACTION_LAG_MILLIS) {
                resources.topics.set(topic, NodeEpochs.COMPACTION_LAG, NodeEpochs.COMPACTION_LAG_MILLIS);
            }
        }
        boolean idleAdvance = options.choice("idle_advance", "false", "true").equals("true");
        if (idleAdvance && !dataflow.hasWatermark()) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("option idle_advance needs a view that uses a WATERMARK");
        } else if (idleAdvance) {
            new Upgrade(resources).require("option idle_advance");
        }
        return new ViewJob(
                CatalogEntry.workerName(name, id),
                dataflow,
                permissions.identity(),
                options.number("commit_interval_ms", COMMIT_MILLIS, 1, 60_000),
                options.number("idle_timeout_ms", IDLE_TIMEOUT_MILLIS, 100, Long.MAX_VALUE),
                idleAdvance);
    }

    Result materializedView(Command.CreateMaterializedView create) {
        if (create.orReplace() && create.ifNotExists()) {
            throw SqlState.SYNTAX_ERROR.error("OR REPLACE and IF NOT EXISTS cannot be used together");
        }
        if (create.orReplace() && resources.catalog.read().owner(create.name()).isPresent()) {
            new ViewReplacement(resources, permissions, this, execution).run(create);
        } else if (isNeeded(create.name(), create.ifNotExists())) {
            Options options = Options.of(create.options(), JOB_OPTIONS);
            boolean waits = options.isOnByDefault("wait");
            Lifecycle.Parts parts = partsWithTopics(create.name());
            Dataflow dataflow = dataflow(create, parts.resource);
            RowFormat output = dataflow.output();
            permissions.require(Permissions.Action.WRITE, output.topic());
            String id = newId();
            parts.topics.add(new Lifecycle.Topic(
                    output.topic(),
                    dataflow.partitions(),
                    options.topicConfig(output.isKeyed(), dataflow.isTransactional())));
            parts.job = job(create.name(), id, dataflow, options);
            create(
                    parts,
                    id,
                    create.name(),
                    ObjectKind.MATERIALIZED_VIEW,
                    create.text(),
                    List.of(member(create, output)),
                    create.dependencies());
            if (waits) {
                new Flush(resources, permissions, execution).created(create.name());
            }
        }
        return Result.done("CREATE MATERIALIZED VIEW");
    }

    private void prepareTime(Dataflow dataflow) {
        if (!dataflow.lookupTopics().isEmpty()) {
            // A row that is joined with an incomplete table stays wrong.
            new Flush(resources, permissions, execution).topics(dataflow.lookupTopics());
        }
        if (dataflow.usesClock()) {
            ViewClock.resetIfAhead(resources);
        }
    }

    static CatalogEntry.Member member(Command.CreateMaterializedView create, RowFormat output) {
        TopicFormat format = TopicFormat.own(output.topic(), output.appendOnly(), output.keyColumns(), null);
        return new CatalogEntry.Member(
                new Relation(
                        create.name(),
                        Relation.Kind.MATERIALIZED_VIEW,
                        output.columns(),
                        format.keyNames(),
                        create.query()),
                format);
    }

    Result sink(Command.CreateSink create) {
        if (isNeeded(create.name(), create.ifNotExists())) {
            Options options = Options.of(create.options(), "commit_interval_ms");
            Lifecycle.Parts parts = parts();
            String id = newId();
            Dataflow dataflow = create.url() != null
                    ? databaseSink(create, CatalogEntry.workerName(create.name(), id) + "-output", parts)
                    : topicSink(create, parts);
            parts.job = job(create.name(), id, dataflow, options);
            create(
                    parts,
                    id,
                    create.name(),
                    ObjectKind.SINK,
                    create.text(),
                    List.of(),
                    List.of(create.from().name()));
        }
        return Result.done("CREATE SINK");
    }

    private Dataflow copy(Relation from, String topic, boolean database, int partitions) {
        List<Column> columns = from.visibleColumns();
        return plan(
                new Plan.Scan(from.name(), columns),
                new DataflowPlanner.Target(topic, columns, database, partitions),
                false);
    }

    private Dataflow databaseSink(Command.CreateSink create, String topic, Lifecycle.Parts parts) {
        permissions.requireConnectors();
        SinkDatabase target = SinkDatabase.of(
                Database.parse(resources.resolve(create.url())),
                create.table() != null ? create.table() : create.from().name().name());
        Dataflow planned = copy(create.from(), topic, true, 1);
        RowFormat format = target.fit(planned.output(), execution::notice);
        parts.topics.add(new Lifecycle.Topic(topic, 1, format.isKeyed() ? Topics.COMPACTED : Topics.RETAINED));
        parts.preparation = () -> parts.connector.put(Database.TABLE_OIDS, target.createTable(format));
        parts.connector = target.connectorConfig(format);
        if (create.url().contains("${")) {
            parts.connector.keySet().removeAll(Set.of("connection.user", "connection.password"));
            parts.connector.put("connection.url", create.url());
        }
        if (planned.isTransactional()) {
            parts.connector.put(CommitMarker.SETTING, "true");
        }
        return planned.withOutput(format);
    }

    /** The topic is not the sink's own, so it stays when the sink is dropped, as a table does. */
    private Dataflow topicSink(Command.CreateSink create, Lifecycle.Parts parts) {
        String topic = Topics.checked(create.topic());
        permissions.require(Permissions.Action.WRITE, topic);
        boolean exists = resources.topics.exists(topic);
        Dataflow dataflow = copy(create.from(), topic, false, exists ? resources.topics.partitions(topic) : 0);
        Stream<CatalogEntry> upstream =
                parts
                        .bound
                        .withInputs(
                                parts.bound.owner(create.from().name()).stream().toList())
                        .stream();
        if (dataflow.topics().contains(topic)
                || resources.topics.isReserved(topic)
                || parts.bound.all().stream().anyMatch(entry -> entry.topics().containsKey(topic))
                || upstream.anyMatch(entry ->
                        entry.dataflow() != null && entry.dataflow().topics().contains(topic))) {
            throw SqlState.INVALID_OBJECT_DEFINITION.error("a sink cannot write to topic " + topic
                    + ", which is reserved, is one of its inputs or belongs to another object");
        }
        if (!exists) {
            permissions.require(Permissions.Action.CREATE, topic);
            parts.preparation = () -> resources.topics.create(
                    topic, dataflow.partitions(), dataflow.output().isKeyed() ? Topics.COMPACTED : Map.of());
        }
        return dataflow;
    }
}
