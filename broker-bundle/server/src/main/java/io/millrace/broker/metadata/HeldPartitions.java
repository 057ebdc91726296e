package io.millrace.broker.metadata;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas hosted on this node, each with its log, and which of them this node leads. Any thread may read. Only one
 * thread at a time may make changes, which block on file I/O.
 */
final class HeldPartitions {

    private static final Logger LOG = LoggerFactory.getLogger(HeldPartitions.class);

    private final int self;
    private final LogStore store;
    private final Map<TopicPartition, PartitionLog> held = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<TopicPartition, LedPartition> led = new ConcurrentHashMap<>();
    private volatile ReplicaRoles roles = ReplicaRoles.ALONE;
    private final List<LeadershipListener> listeners = new ArrayList<>();

    HeldPartitions(int self, LogStore store) {
        this.self = self;
        this.store = store;
    }

    /** Replaces the roles. The caller must then call {@link #update} for all topics. */
    void take(ReplicaRoles next) {
        roles = next;
    }

    ReplicaRoles roles() {
        return roles;
    }

    /** Adds a listener, and notifies it of all partitions that this node currently leads. */
    void tell(LeadershipListener next) {
        listeners.add(next);
        led.values().forEach(next::began);
    }

    Optional<LedPartition> leader(TopicPartition partition) {
        return Optional.ofNullable(led.get(partition));
    }

    /** Returns the local log, whether this node is the leader or a follower. */
    Optional<PartitionLog> replica(TopicPartition partition) {
        return Optional.ofNullable(held.get(partition));
    }

    List<PartitionLog> logs() {
        return led.values().stream().map(LedPartition::log).toList();
    }

    /** Returns the number of led partitions whose disk has failed. */
    long offline() {
        return led.values().stream().filter(partition -> !partition.log().isOnline()).count();
    }

    /** Opens the logs that the store should have, and takes the roles that the image assigns. */
    void reopen(TopicImage topic, ClusterImage image, LogConfig config) {
        hold(store.reopen(heldHere(topic, image), topic.id(), config));
        follow(topic, image, config);
    }

    /**
     * Brings logs and roles in line with the image: creates new replicas and deletes those no longer assigned here.
     *
     * @throws KafkaStorageException if a new log cannot be created; the other partitions are updated first
     */
    void follow(TopicImage topic, ClusterImage image, LogConfig config) {
        List<TopicPartition> here = heldHere(topic, image);
        List<TopicPartition> missing = here.stream().filter(partition -> !held.containsKey(partition)).toList();
        KafkaStorageException refused = null;
        if (!missing.isEmpty()) {
            try {
                hold(store.create(missing, topic.id(), config));
            } catch (KafkaStorageException full) {
                refused = full;
            }
        }
        for (TopicPartition partition : here.stream().filter(held::containsKey).toList()) {
            PartitionLog log = held.get(partition);
            log.reconfigure(config);
            if (image.partition(topic, partition.partition()).leader() == self) {
                lead(log, topic, image);
            } else {
                endLeadership(partition);
                roles.follow(log, image, topic);
            }
        }
        if (here.size() < topic.partitions()) {
            partitions(topic).stream().filter(partition -> !isHeldHere(topic, partition.partition(), image)).forEach(this::leave);
        }
        if (refused != null) {
            throw refused;
        }
    }

    private void hold(List<PartitionLog> logs) {
        logs.forEach(log -> held.put(log.topicPartition(), log));
    }

    private void lead(PartitionLog log, TopicImage topic, ClusterImage image) {
        int epoch = image.partition(topic, log.topicPartition().partition()).leaderEpoch();
        LedPartition before = led.get(log.topicPartition());
        if (image.nodes().isEmpty()) {
            // A log copied from elsewhere may have a higher leader epoch than the standalone node's topic.
            epoch = before != null ? before.leaderEpoch() : Math.max(epoch, log.leaderEpoch() + 1);
        }
        boolean isNew = before == null || before.leaderEpoch() != epoch;
        if (isNew) {
            endLeadership(log.topicPartition());
        }
        roles.lead(log, image, topic);
        if (isNew) {
            LedPartition next = new LedPartition(log, epoch);
            led.put(log.topicPartition(), next);
            listeners.forEach(listener -> listener.began(next));
        }
    }

    private void endLeadership(TopicPartition partition) {
        LedPartition before = led.remove(partition);
        if (before != null) {
            listeners.forEach(listener -> listener.ended(before));
        }
    }

    void delete(TopicImage topic) {
        partitions(topic).forEach(this::leave);
    }

    private void leave(TopicPartition partition) {
        endLeadership(partition);
        if (held.remove(partition) != null) {
            roles.leave(partition);
        }
        // This also deletes a log that an earlier run left behind.
        store.delete(partition);
    }

    private List<TopicPartition> heldHere(TopicImage topic, ClusterImage image) {
        return partitions(topic).stream().filter(partition -> isHeldHere(topic, partition.partition(), image)).toList();
    }

    private boolean isHeldHere(TopicImage topic, int partition, ClusterImage image) {
        return image.partition(topic, partition).replicas().contains(self);
    }

    private static List<TopicPartition> partitions(TopicImage topic) {
        return IntStream.range(0, topic.partitions()).mapToObj(index -> new TopicPartition(topic.name(), index)).toList();
    }

    /**
     * Removes stray logs, which belong to no topic. A crash between a deletion record and the file deletion leaves them
     * behind, and a new topic with the same name may exist. A cluster member may also have missed both the creation and
     * the deletion of a topic. A log whose deletion is not certain is only set aside: a damaged journal must not cause
     * data loss.
     *
     * @param deleted the ids of deleted topics
     * @throws IllegalStateException if a topic's log has a different topic id, which no crash of a standalone node can
     *     cause
     */
    void removeStrays(ClusterImage image, Set<Uuid> deleted) {
        for (PartitionLog log : List.copyOf(store.logs())) {
            TopicPartition partition = log.topicPartition();
            boolean wanted = image.topic(log.topicId()).filter(topic -> topic.name().equals(partition.topic()) && partition.partition() < topic.partitions())
                    .isPresent();
            if (wanted) {
                continue;
            }
            Optional<TopicImage> namesake = image.topic(partition.topic()).filter(topic -> partition.partition() < topic.partitions());
            if (deleted.contains(log.topicId())) {
                LOG.warn("{}: deleting the log, because its topic was deleted", partition);
                store.delete(partition);
            } else if (namesake.isPresent() && image.nodes().isEmpty()) {
                throw new IllegalStateException("the log " + partition + " has topic id " + log.topicId() + ", but the topic has the id "
                        + namesake.get().id() + "; correct its partition.metadata if that is damaged, or move the log's directory away");
            } else {
                LOG.error("{}: the log's topic id {} is unknown, so the log was moved to {}; {}", partition, log.topicId(), store.setAside(partition),
                        image.nodes().isEmpty() ? "move it back once metadata.journal is restored, or remove it"
                                : "remove it, unless the cluster's metadata was restored to an earlier state");
            }
        }
    }
}
