package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.Failures;
import io.millrace.admin.Offsets;
import io.millrace.admin.TopicAdmin;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Lists topics with their offsets and sizes. Caches the metadata for a second across all open pages. Thread-safe. */
final class Topics {

    private static final long CACHE_TTL_NANOS = 1_000_000_000L;

    /** @param endOffsets only for the partitions that have a leader */
    record Snapshot(
            Collection<TopicDescription> topics,
            Map<TopicPartition, Long> startOffsets,
            Map<TopicPartition, Long> endOffsets) {}

    private final KafkaClients clients;
    private final Disks disks;
    private final Traffic traffic;
    private Snapshot snapshot;
    private long refreshedAt;
    /** Requested topics that did not exist at the last refresh. */
    private Set<String> knownMissing = Set.of();

    Topics(KafkaClients clients, Disks disks, Traffic traffic) {
        this.clients = clients;
        this.disks = disks;
        this.traffic = traffic;
    }

    synchronized Snapshot snapshot() throws InterruptedException {
        if (snapshot == null || System.nanoTime() - refreshedAt > CACHE_TTL_NANOS) {
            refresh();
        }
        return snapshot;
    }

    /** Like {@link #snapshot()}, but refreshes if one of these topics is missing, since it may be new. */
    synchronized Snapshot snapshot(Set<String> names) throws InterruptedException {
        if (!knownMissing.containsAll(missing(names))) {
            refresh();
            knownMissing = missing(names);
        }
        return snapshot;
    }

    private Set<String> missing(Set<String> names) throws InterruptedException {
        Set<String> missing = new HashSet<>(names);
        snapshot().topics().forEach(topic -> missing.remove(topic.name()));
        return missing;
    }

    private void refresh() throws InterruptedException {
        Admin admin = clients.admin();
        Collection<String> names = KafkaClients.await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        List<TopicDescription> found = new ArrayList<>();
        for (var topic : admin.describeTopics(names).topicNameValues().entrySet()) {
            try {
                found.add(KafkaClients.await(topic.getValue()));
            } catch (UnknownTopicOrPartitionException | AuthorizationException _) {
                // Deleted or denied since it was listed.
            } catch (ApiException _) {
                // The topic exists, so it is listed without statistics.
                found.add(new TopicDescription(topic.getKey(), false, List.of()));
            }
        }
        snapshot = fetchOffsets(admin, found);
        refreshedAt = System.nanoTime();
    }

    /** @throws HttpError if the topic does not exist */
    static TopicDescription describe(Admin admin, String name) throws InterruptedException {
        try {
            return new TopicAdmin(admin).describe(name);
        } catch (UnknownTopicOrPartitionException _) {
            throw new HttpError(404, "topic " + name + " does not exist");
        }
    }

    private static Snapshot fetchOffsets(Admin admin, List<TopicDescription> found) throws InterruptedException {
        List<TopicPartition> online = TopicAdmin.onlinePartitions(found);
        Offsets offsets = Offsets.of(admin, Failures.OMIT);
        return new Snapshot(
                found.stream().sorted((a, b) -> a.name().compareTo(b.name())).toList(),
                offsets.beginning(online),
                offsets.end(online));
    }

    /**
     * Lists the topics. The rate of the counter {@code in} is a topic's throughput. It counts incoming records on a
     * single node, and offsets, including transaction markers, in a cluster.
     */
    ObjectNode list() throws InterruptedException {
        Snapshot current = snapshot();
        Map<String, Long> recordsIn = traffic.recordsIn();
        Disks.Usage usage = disks.usage();
        ObjectNode response = Json.object()
                .put("now_ms", System.currentTimeMillis())
                .put("cluster", clients.broker().clusterId());
        ArrayNode topics = response.putArray("topics");
        for (TopicDescription topic : current.topics()) {
            long begin = 0;
            long end = 0;
            int underReplicated = 0;
            int offline = 0;
            boolean hasOffsets = !topic.partitions().isEmpty();
            for (TopicPartitionInfo partition : topic.partitions()) {
                TopicPartition topicPartition = new TopicPartition(topic.name(), partition.partition());
                begin += current.startOffsets().getOrDefault(topicPartition, 0L);
                end += current.endOffsets().getOrDefault(topicPartition, 0L);
                underReplicated += partition.isr().size() < partition.replicas().size() ? 1 : 0;
                hasOffsets &= current.startOffsets().containsKey(topicPartition)
                        && current.endOffsets().containsKey(topicPartition);
                offline += current.endOffsets().containsKey(topicPartition) ? 0 : 1;
            }
            topics.addObject()
                    .put("name", topic.name())
                    .put("internal", isInternal(topic))
                    .put("partitions", topic.partitions().size())
                    .put(
                            "replicas",
                            topic.partitions().isEmpty()
                                    ? 0
                                    : topic.partitions().getFirst().replicas().size())
                    .put("kept", hasOffsets ? Long.valueOf(end - begin) : null)
                    .put("in", recordsIn.getOrDefault(topic.name(), recordsIn.isEmpty() ? end : 0L))
                    .put("bytes", usage.bytesOf(topic.name()))
                    .put("lacking", underReplicated)
                    .put("leaderless", offline);
        }
        return response;
    }

    /** An external cluster does not know which topics hold the platform's state. */
    private boolean isInternal(TopicDescription topic) {
        return topic.isInternal() || clients.platformTopics().contains(topic.name());
    }

    /**
     * Describes the topic first, so that only a caller who may see it learns that it is internal.
     *
     * @param action such as "be deleted"
     * @throws HttpError if it is an internal topic, or does not exist
     */
    void requireUserTopic(String name, String action) throws InterruptedException {
        if (isInternal(describe(clients.admin(), name))) {
            throw new HttpError(
                    409,
                    name + " is an internal topic, which holds the state of the platform or of Kafka; it cannot "
                            + action + " here");
        }
    }

    ObjectNode get(String name) throws InterruptedException {
        Snapshot current = fetchOffsets(clients.admin(), List.of(describe(clients.admin(), name)));
        TopicDescription topic = current.topics().iterator().next();
        ObjectNode response = Json.object()
                .put("name", name)
                .put("id", topic.topicId().toString())
                .put("internal", isInternal(topic))
                .put("cluster", clients.broker().clusterId());
        ArrayNode partitions = response.putArray("partitions");
        for (TopicPartitionInfo partition : topic.partitions()) {
            TopicPartition topicPartition = new TopicPartition(name, partition.partition());
            ObjectNode json = partitions
                    .addObject()
                    .put("partition", partition.partition())
                    .put(
                            "leader",
                            partition.leader() == null ? -1 : partition.leader().id())
                    .put("begin", current.startOffsets().getOrDefault(topicPartition, -1L))
                    .put("end", current.endOffsets().getOrDefault(topicPartition, -1L));
            partition.replicas().stream().map(Node::id).forEach(json.putArray("replicas")::add);
            partition.isr().stream().map(Node::id).forEach(json.putArray("in_sync")::add);
        }
        return response;
    }
}
