package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.broker.Identity;
import io.millrace.api.capture.ConnectorVariables;
import io.millrace.api.config.NodeConfig;
import io.millrace.sql.database.Database;
import io.millrace.sql.epoch.EpochLog;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.job.Host;
import io.millrace.sql.job.ViewFlow;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.streams.flow.FlowProgram;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.osgi.framework.BundleContext;

/** What all sessions and views of a node share. Thread-safe. */
final class Resources implements Host, AutoCloseable {

    /** State beyond this part of the heap goes to disk. */
    private static final int HEAP_DIVISOR = 4;
    /** Indexes have a part of their own, so that a read never moves the state of a view to disk. */
    private static final int INDEX_HEAP_DIVISOR = 10;
    /** Of a smaller heap, the node and the buffers of a job leave only half as much. */
    private static final long SMALL_HEAP_BYTES = 192L << 20;

    final Node node;
    final Topics topics;
    final LocalRest rest;
    final CatalogTopic catalog;
    final EpochLog log;
    final SourceTables tables = new SourceTables(this);
    final DeletedTopics deletedTopics = new DeletedTopics(this);
    final OfflinePartitions offlinePartitions = new OfflinePartitions(this);
    final TruncatedTopics truncatedTopics = new TruncatedTopics(this);
    final HangingTransactions hangingTransactions = new HangingTransactions(this);
    final Rebuilds rebuilds = new Rebuilds(this);
    final DatabaseWatch databases;
    final Indexes indexes;
    final Map<TopicPartition, NodeEpochs.Intact> intact = new ConcurrentHashMap<>();
    final HealthMonitor health = new HealthMonitor(this);
    private final StateSpace space;

    /** By the id of the table. */
    private final Map<String, TableWriter> writers = new ConcurrentHashMap<>();

    Resources(BundleContext context) {
        node = new Node(context);
        topics = new Topics(node);
        rest = new LocalRest(node);
        catalog = new CatalogTopic(node);
        databases = new DatabaseWatch(this);
        log = new EpochLog(node);
        long heap = Runtime.getRuntime().maxMemory();
        space = new StateSpace(
                NodeConfig.of(context).data().resolve("sql/state"),
                heap / HEAP_DIVISOR / (heap < SMALL_HEAP_BYTES ? 2 : 1));
        indexes = new Indexes(
                this, new StateSpace(NodeConfig.of(context).data().resolve("sql/indexes"), heap / INDEX_HEAP_DIVISOR));
    }

    FlowProgram define(String job, Map<String, String> config) {
        return new ViewFlow(ViewJob.of(job, config), this);
    }

    @Override
    public StateSpace space() {
        return space;
    }

    @Override
    public RegistryJson registry(Identity principal) {
        return new Permissions(node, principal).registry();
    }

    @Override
    public Optional<String> denial(ViewJob job) {
        Permissions creator = new Permissions(node, job.creator());
        String output = job.dataflow().output().topic();
        try {
            job.dataflow().topics().forEach(topic -> creator.require(Permissions.Action.READ, topic));
            if (output.equals(job.name().replaceFirst("-r\\d+$", "") + "-output")) {
                creator.stillRequireConnectors();
            } else {
                creator.require(Permissions.Action.WRITE, output);
            }
        } catch (SqlException e) {
            return Optional.of("it runs with the rights of its creator; " + e.getMessage());
        }
        Catalog current = catalog.read();
        if (current.entries().values().stream()
                .flatMap(entry -> entry.replacement(Replacement.Phase.SWITCHING).stream())
                .anyMatch(replacement -> replacement.oldJob().equals(job.name()))) {
            return Optional.of("it is being replaced");
        }
        return view(current, job).flatMap(view -> Rebuilds.denial(view, job).or(() -> tables.obstacle(current, view)));
    }

    private static Optional<CatalogEntry> view(Catalog catalog, ViewJob job) {
        return catalog.entries().values().stream()
                .flatMap(CatalogEntry::versions)
                .filter(entry -> entry.dataflow() != null && job.name().startsWith(entry.workerName()))
                .findFirst();
    }

    @Override
    public Optional<RelationName> databaseTable(ViewJob job, TopicFormat format) {
        Catalog current = format.envelope() == TopicFormat.Envelope.DEBEZIUM ? catalog.read() : Catalog.EMPTY;
        return view(current, job).flatMap(view -> SourceTables.name(current, view, format));
    }

    @Override
    public String resultKey(ViewJob job) {
        return catalog.read().topicOwner(job.dataflow().output().topic()).isPresent()
                ? Host.super.resultKey(job)
                : job.name();
    }

    @Override
    public Optional<String> refillAdvice(String topic) {
        return catalog.read().topicOwner(topic).flatMap(owner -> new Diagnosis(owner, "").refill(topic));
    }

    @Override
    public NodeEpochs epochs() {
        return new NodeEpochs(this);
    }

    /** Whether a topic has this name as a relation. One that a renamed object has kept does not. */
    boolean isTopic(RelationName name) {
        return topics.exists(name.toString()) && !catalog.read().isKept(name.toString());
    }

    /** Only for callers who may configure connectors, or for the settings of one. */
    String resolve(String text) {
        try {
            return text.contains("${") ? node.require(ConnectorVariables.class).resolve(text) : text;
        } catch (ConfigException e) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(Secrets.mask(e.getMessage()));
        }
    }

    SourceServer connect(String url) {
        return Database.parse(resolve(url)).asSource();
    }

    SourceServer connect(CatalogEntry source) {
        return connect(connectorConfig(source).path("database.url").asText());
    }

    JsonNode connectorConfig(CatalogEntry entry) {
        return rest.get("connectors", entry.workerName(), "config")
                .orElseThrow(() -> SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                        "the connector of " + entry.describe() + " does not exist"));
    }

    TableWriter writer(CatalogEntry table) {
        return writers.computeIfAbsent(table.id(), _ -> new TableWriter(this, table));
    }

    /** Closes the writers of tables that any node has dropped. */
    void closeWritersExcept(Catalog current) {
        intact.values().removeIf(known -> !known.isRecent());
        for (String id : writers.keySet()) {
            TableWriter dropped = current.entries().values().stream()
                            .anyMatch(entry -> entry.id().equals(id))
                    ? null
                    : writers.remove(id);
            if (dropped != null) {
                dropped.close();
            }
        }
    }

    @Override
    public void close() {
        health.close();
        indexes.close();
        closeWritersExcept(Catalog.EMPTY);
        catalog.close();
        log.close();
        node.close();
    }
}
