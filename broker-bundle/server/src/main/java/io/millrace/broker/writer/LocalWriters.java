package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Topic;
import io.millrace.api.plugin.PluginScope;
import io.millrace.broker.access.Caller;
import io.millrace.broker.handler.Handlers;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.network.ListenerSecurity.Callers;
import io.millrace.broker.network.LocalConnection;
import io.millrace.broker.quota.Quotas;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.request.Endpoint;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The in-process writers. Must be closed before the handlers that serve them. Thread-safe. */
public final class LocalWriters implements AutoCloseable {

    private final ClusterMetadata metadata;
    private final Endpoint endpoint;
    private final Handlers handlers;
    private final Quotas quotas;
    private final Callers callers;
    private final Brokers brokers;
    private final RoutingWriter.CoordinatorPartitions coordinatorPartitions;
    private final Set<LogWriter> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * @param endpoint the endpoint whose limits apply to the writers
     * @param groups maps a group to the partition whose leader coordinates it
     * @param transactions the same for a transactional ID
     */
    public LocalWriters(
            ClusterMetadata metadata,
            Endpoint endpoint,
            Handlers handlers,
            Quotas quotas,
            Callers callers,
            Brokers brokers,
            Function<String, TopicPartition> groups,
            Function<String, TopicPartition> transactions) {
        this.brokers = brokers;
        this.coordinatorPartitions = new RoutingWriter.CoordinatorPartitions() {
            @Override
            public TopicPartition ofGroup(String group) {
                return groups.apply(group);
            }

            @Override
            public TopicPartition ofTransactions(String transactionalId) {
                return transactions.apply(transactionalId);
            }
        };
        this.callers = callers;
        this.metadata = metadata;
        this.endpoint = endpoint;
        this.handlers = handlers;
        this.quotas = quotas;
    }

    /** @see io.millrace.api.log.LocalLogs#writer */
    public Optional<LogWriter> writer(KafkaPrincipal principal, String clientId, String transactionalId) {
        boolean isCluster = !metadata.image().nodes().isEmpty();
        if (isCluster && quotas.inForce() != null) {
            // Other nodes would apply the quotas to this node instead of the client.
            return Optional.empty();
        }
        Caller caller = callers.caller(principal, InetAddress.getLoopbackAddress());
        LocalConnection connection = new LocalConnection(endpoint, handlers, quotas, clientId, caller);
        LogWriter writer;
        // The caller's context class loader may be a plugin's, but the writer's threads run broker code.
        try (var _ = PluginScope.of(LocalWriters.class.getClassLoader())) {
            writer = isCluster
                    ? new RoutingWriter(
                            transactionalId,
                            new RequestRouter(metadata, brokers, connection, caller),
                            coordinatorPartitions,
                            this::topic,
                            open::remove)
                    : new LocalWriter(transactionalId, connection, this::topic, open::remove);
        }
        open.add(writer);
        if (closed) {
            writer.close();
        }
        return Optional.of(writer);
    }

    private Optional<Topic> topic(String name) {
        return metadata.image()
                .topic(name)
                .map(image -> new Topic(
                        image.partitions(),
                        Integer.parseInt(metadata.log(new TopicPartition(name, 0))
                                .map(log -> log.config().get("max.message.bytes"))
                                .orElseGet(() -> image.config()
                                        .getOrDefault(
                                                "max.message.bytes",
                                                metadata.settings().value("message.max.bytes"))))));
    }

    @Override
    public void close() {
        closed = true;
        open.forEach(LogWriter::close);
    }
}
