package io.millrace.broker.metadata;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import java.util.ArrayList;
import java.util.Collections;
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
final class LocalReplicas {

    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);

    private final int self;
    private final LogStore store;
    private final Map<TopicPartition, PartitionLog> hosted = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<TopicPartition, LedPartition> led = new ConcurrentHashMap<>();
    private final Map<String, String> errors = new ConcurrentHashMap<>();
    private volatile ReplicaRoles roles = ReplicaRoles.STANDALONE;
    private LedLogs ledLogs = (local, _) -> local;
    private final List<LeadershipListener> listeners = new ArrayList<>();

    LocalReplicas(int self, LogStore store) {
        this.self = self;
        this.store = store;
    }

    /** Replaces the roles. The caller must then call {@link #update} for all topics. */
    void setRoles(ReplicaRoles next) {
        roles = next;
    }

    ReplicaRoles roles() {
        return roles;
    }

    /** Also applies to the partitions that are led already, so it must be called before anybody uses them. */
    void setLedLogs(LedLogs next) {
        ledLogs = next;
        led.replaceAll((_, before) -> ledPartition(before.log().local(), before.leaderEpoch()));
    }

    private LedPartition ledPartition(PartitionLog log, int epoch) {
        return new LedPartition(ledLogs.of(log, epoch), epoch);
    }

    /** Adds a listener, and notifies it of all partitions that this node currently leads. */
    void addListener(LeadershipListener next) {
        listeners.add(next);
        led.values().forEach(next::onElected);
    }

    Optional<LedPartition> leader(TopicPartition partition) {
        return Optional.ofNullable(led.get(partition));
    }

    /** Returns the local log, whether this node is the leader or a follower. */
    Optional<PartitionLog> replica(TopicPartition partition) {
        return Optional.ofNullable(hosted.get(partition));
    }

    List<PartitionLog> logs() {
        return led.values().stream().map(LedPartition::log).toList();
    }

    /** Returns the number of led partitions whose disk has failed. */
    long offlineCount() {
        return led.values().stream()
                .filter(partition -> !partition.log().isOnline())
                .count();
    }

    /** Opens the logs that the store should have, and takes the roles that the image assigns. */
    void reopen(TopicImage topic, ClusterImage image, LogConfig config) {
        host(store.reopen(assignedHere(topic, image), topic.id(), config));
        update(topic, image, config);
    }

    /**
     * Brings logs and roles in line with the image: creates new replicas and deletes those no longer assigned here.
     *
     * @throws KafkaStorageException if a new log cannot be created; the other partitions are updated first
     */
    void update(TopicImage topic, ClusterImage image, LogConfig config) {
        try {
            apply(topic, image, config);
            errors.remove(topic.name());
        } catch (RuntimeException e) {
            errors.put(topic.name(), String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /** Returns a live view of the topics whose last {@link #update} has failed, each with its error. */
    Map<String, String> errors() {
        return Collections.unmodifiableMap(errors);
    }

    private void apply(TopicImage topic, ClusterImage image, LogConfig config) {
        List<TopicPartition> assigned = assignedHere(topic, image);
        List<TopicPartition> missing = assigned.stream()
                .filter(partition -> !hosted.containsKey(partition))
                .toList();
        KafkaStorageException failure = null;
        if (!missing.isEmpty()) {
            try {
                host(store.create(missing, topic.id(), config));
            } catch (KafkaStorageException e) {
                failure = e;
            }
        }
        for (TopicPartition partition :
                assigned.stream().filter(hosted::containsKey).toList()) {
            PartitionLog log = hosted.get(partition);
            log.reconfigure(config);
            LogTruncation.of(image, partition).filter(due -> due.isDue(log)).ifPresent(due -> {
                endLeadership(partition);
                roles.stopReplica(partition);
                log.truncateTo(due.offset());
            });
            if (image.partition(topic, partition.partition()).leader() == self) {
                becomeLeader(log, topic, image);
            } else {
                endLeadership(partition);
                roles.becomeFollower(log, image, topic);
            }
        }
        if (assigned.size() < topic.partitions()) {
            partitions(topic).stream()
                    .filter(partition -> !isAssignedHere(topic, partition.partition(), image))
                    .forEach(this::removeReplica);
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void host(List<PartitionLog> logs) {
        logs.forEach(log -> hosted.put(log.topicPartition(), log));
    }

    private void becomeLeader(PartitionLog log, TopicImage topic, ClusterImage image) {
        int epoch = image.partition(topic, log.topicPartition().partition()).leaderEpoch();
        LedPartition before = led.get(log.topicPartition());
        if (image.nodes().isEmpty()) {
            // A log copied from elsewhere may have a higher leader epoch than the standalone node's topic.
            epoch = before != null ? before.leaderEpoch() : Math.max(epoch, log.leaderEpoch() + 1);
            epoch = Math.max(epoch, LogTruncation.minLeaderEpoch(image, log.topicPartition()));
        }
        boolean isNew = before == null || before.leaderEpoch() != epoch;
        if (isNew) {
            endLeadership(log.topicPartition());
        }
        roles.becomeLeader(log, image, topic);
        if (isNew) {
            LedPartition next = ledPartition(log, epoch);
            led.put(log.topicPartition(), next);
            listeners.forEach(listener -> listener.onElected(next));
        }
    }

    private void endLeadership(TopicPartition partition) {
        LedPartition before = led.remove(partition);
        if (before != null) {
            listeners.forEach(listener -> listener.onResigned(before));
        }
    }

    void delete(TopicImage topic) {
        errors.remove(topic.name());
        partitions(topic).forEach(this::removeReplica);
    }

    private void removeReplica(TopicPartition partition) {
        endLeadership(partition);
        if (hosted.remove(partition) != null) {
            roles.stopReplica(partition);
        }
        // This also deletes a log that an earlier run left behind.
        store.delete(partition);
    }

    private List<TopicPartition> assignedHere(TopicImage topic, ClusterImage image) {
        return partitions(topic).stream()
                .filter(partition -> isAssignedHere(topic, partition.partition(), image))
                .toList();
    }

    private boolean isAssignedHere(TopicImage topic, int partition, ClusterImage image) {
        return image.partition(topic, partition).replicas().contains(self);
    }

    private static List<TopicPartition> partitions(TopicImage topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList();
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
            boolean isKnown = image.topic(log.topicId())
                    .filter(topic ->
                            topic.name().equals(partition.topic()) && partition.partition() < topic.partitions())
                    .isPresent();
            if (isKnown) {
                continue;
            }
            Optional<TopicImage> sameName =
                    image.topic(partition.topic()).filter(topic -> partition.partition() < topic.partitions());
            if (deleted.contains(log.topicId())) {
                LOG.warn("{}: deleting the log, because its topic was deleted", partition);
                store.delete(partition);
            } else if (sameName.isPresent() && image.nodes().isEmpty()) {
                throw new IllegalStateException("the log " + partition + " has topic id " + log.topicId()
                        + ", but the topic has the id " + sameName.get().id()
                        + "; correct its partition.metadata if that is damaged, or move the log's directory away");
            } else {
                LOG.error(
                        "{}: the log's topic id {} is unknown, so the log was moved to {}; {}",
                        partition,
                        log.topicId(),
                        store.setAside(partition),
                        image.nodes().isEmpty()
                                ? "move it back once metadata.journal is restored, or remove it"
                                : "remove it, unless the cluster's metadata was restored to an earlier state");
            }
        }
    }
}
