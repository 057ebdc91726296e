package io.millrace.sql.backend;

import io.millrace.api.broker.Identity;
import io.millrace.api.config.NodeConfig;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.job.Host;
import io.millrace.sql.job.ViewFlow;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.streams.flow.FlowProgram;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.BundleContext;

/** What all sessions and views of a node share. Thread-safe. */
final class Resources implements Host, AutoCloseable {

    /** State beyond this part of the heap goes to disk. */
    private static final int HEAP_DIVISOR = 4;
    /** Of a smaller heap, the node and the buffers of a job leave only half as much. */
    private static final long SMALL_HEAP_BYTES = 192L << 20;

    final Node node;
    final Topics topics;
    final LocalRest rest;
    final CatalogTopic catalog;
    final DatabaseWatch databases;
    final HealthMonitor health = new HealthMonitor(this);
    private final StateSpace space;

    /** By the id of the table. */
    private final Map<String, TableWriter> writers = new ConcurrentHashMap<>();

    Resources(BundleContext context) {
        node = new Node(context);
        topics = new Topics(node);
        rest = new LocalRest(node);
        catalog = new CatalogTopic(node);
        databases = new DatabaseWatch(rest);
        long heap = Runtime.getRuntime().maxMemory();
        space = new StateSpace(
                NodeConfig.of(context).data().resolve("sql/state"),
                heap / HEAP_DIVISOR / (heap < SMALL_HEAP_BYTES ? 2 : 1));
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
            if (!output.startsWith(job.name())) {
                creator.require(Permissions.Action.WRITE, output);
            }
            return databases.drift(job.dataflow());
        } catch (SqlException e) {
            return Optional.of("it runs with the rights of its creator; " + e.getMessage());
        }
    }

    @Override
    public Optional<RelationName> databaseTable(TopicFormat format) {
        return format.envelope() != TopicFormat.Envelope.DEBEZIUM
                ? Optional.empty()
                : catalog.read().all().stream()
                        .filter(CatalogEntry::hasConnector)
                        .flatMap(entry -> entry.members().stream())
                        .filter(member -> member.format().equals(format))
                        .map(member -> member.relation().name())
                        .findFirst();
    }

    TableWriter writer(CatalogEntry table) {
        return writers.computeIfAbsent(
                table.id(), _ -> new TableWriter(this, table.members().getFirst()));
    }

    /** Closes the writers of tables that any node has dropped. */
    void closeWritersExcept(Catalog current) {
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
        closeWritersExcept(Catalog.EMPTY);
        catalog.close();
        node.close();
    }
}
