package io.millrace.broker.mirror;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Utils;

/** Keeps the source's leaders up to date on its own thread, so that a failover never waits for the source. */
final class SourceMetadata implements AutoCloseable {

    private static final long MIN_INTERVAL_MS = 200;
    private static final long MAX_INTERVAL_MS = 5_000;

    /**
     * @param askedAt when the request was sent
     * @param problems why partitions of a topic have no leader
     */
    record View(
            long askedAt,
            String clusterId,
            Map<String, Uuid> topicIds,
            Map<TopicPartition, SourceConnection.Leader> leaders,
            Map<String, String> problems) {}

    private final Mirror mirror;
    private final Runnable changed;
    private final Worker worker = new Worker();
    private final List<Node> bootstrap = new ArrayList<>();
    private List<Node> brokers = List.of();
    private volatile Set<String> topics = Set.of();
    private volatile View view = new View(PartitionCopy.NEVER, null, Map.of(), Map.of(), Map.of());
    private volatile long wantedAfter = PartitionCopy.NEVER;
    private volatile String problem;

    SourceMetadata(Mirror mirror, Runnable changed) {
        this.mirror = mirror;
        this.changed = changed;
        worker.start("mirror " + mirror.name() + " metadata", this::run);
    }

    void setTopics(Set<String> names) {
        topics = Set.copyOf(names);
    }

    /** Returns a view that was asked for after that time; or null, and then one is fetched soon. */
    View after(long time) {
        View known = view;
        if (known.askedAt > time) {
            return known;
        }
        wantedAfter = Math.max(wantedAfter, time);
        return null;
    }

    /** Returns why the last request failed, or null. */
    String problem() {
        return problem;
    }

    private void run() {
        for (String address : mirror.bootstrap().split(",", -1)) {
            String host = Utils.getHost(address.strip());
            Integer port = Utils.getPort(address.strip());
            if (host != null && port != null) {
                bootstrap.add(new Node(-1, host, port));
            }
        }
        problem = bootstrap.isEmpty() ? "the source's address is not HOST:PORT" : null;
        for (int attempt = 0; !worker.isStopped() && !bootstrap.isEmpty(); attempt++) {
            int index = attempt % (bootstrap.size() + brokers.size());
            Node node = index < bootstrap.size() ? bootstrap.get(index) : brokers.get(index - bootstrap.size());
            try (SourceConnection connection = new SourceConnection(mirror, node, MemoryPool.NONE, worker::isStopped)) {
                for (; !worker.isStopped(); worker.pause(MIN_INTERVAL_MS)) {
                    if (!topics.isEmpty()
                            && (view.askedAt <= wantedAfter || Worker.now() - view.askedAt > MAX_INTERVAL_MS)) {
                        refresh(connection, node);
                    }
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                worker.pause(problem == null ? 0 : 5 * MIN_INTERVAL_MS);
                problem = Worker.describe(e);
            }
        }
    }

    private void refresh(SourceConnection connection, Node node) {
        long askedAt = Worker.now();
        MetadataResponse response = (MetadataResponse) connection
                .call(new MetadataRequest.Builder(List.copyOf(topics), false))
                .responseBody();
        if (mirror.sourceClusterId().equals(response.clusterId())) {
            brokers = List.copyOf(response.brokers());
        } else if (!bootstrap.contains(node) || response.clusterId() == null) {
            throw new KafkaException(node.host() + ":" + node.port() + " does not belong to the source cluster");
        }
        View next = new View(askedAt, response.clusterId(), new HashMap<>(), new HashMap<>(), new HashMap<>());
        for (MetadataResponse.TopicMetadata topic : response.topicMetadata()) {
            next.topicIds.put(topic.topic(), topic.topicId());
            next.problems.put(
                    topic.topic(),
                    switch (topic.error()) {
                        case NONE -> "the source has no leader for the partition, or no such partition";
                        case UNKNOWN_TOPIC_OR_PARTITION ->
                            "the source has no such topic; promote this one with a failover, or delete it";
                        case Errors other -> "the source responds: " + other.message();
                    });
            for (MetadataResponse.PartitionMetadata partition : topic.partitionMetadata()) {
                partition
                        .leaderId
                        .map(response.brokersById()::get)
                        .ifPresent(leader -> next.leaders.put(
                                partition.topicPartition,
                                new SourceConnection.Leader(leader, topic.topicId(), partition.leaderEpoch)));
            }
        }
        view = next;
        problem = null;
        changed.run();
    }

    @Override
    public void close() {
        worker.stop();
    }
}
