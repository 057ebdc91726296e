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
 * The partitions that this node has, each with its log in the store, and which of them it leads. Read by any thread; changed by one at a time, which
 * blocks for the files.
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

    /** From now on the node has these roles; {@link #follow} is to be called for all topics. */
    void take(ReplicaRoles next) {
        roles = next;
    }

    ReplicaRoles roles() {
        return roles;
    }

    /** The next listener, too, is told of all partitions that are led now, and of each change. */
    void tell(LeadershipListener next) {
        listeners.add(next);
        led.values().forEach(next::began);
    }

    Optional<LedPartition> leader(TopicPartition partition) {
        return Optional.ofNullable(led.get(partition));
    }

    /** Whether this node leads it or follows. */
    Optional<PartitionLog> replica(TopicPartition partition) {
        return Optional.ofNullable(held.get(partition));
    }

    List<PartitionLog> logs() {
        return led.values().stream().map(LedPartition::log).toList();
    }

    /** Partitions whose disk failed. */
    long offline() {
        return led.values().stream().filter(partition -> !partition.log().isOnline()).count();
    }

    /** Opens the logs that the store should have, and takes the roles that the image gives. */
    void reopen(TopicImage topic, ClusterImage image, LogConfig config) {
        hold(store.reopen(heldHere(topic, image), topic.id(), config));
        follow(topic, image, config);
    }

    /**
     * Has logs and roles follow the image: some may be new, some not this node's any more.
     *
     * @throws KafkaStorageException if the disk refuses a new log, after the others have followed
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
            // A log that came from elsewhere may have seen more leaders than a lone node's topic, and now sees another.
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
        // Also one that a former start left here.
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
     * A crash between a deletion's record and the files leaves logs that no topic has; a topic of that name may even exist anew. What was not
     * deleted for sure is only set aside: a damaged journal must not cost the data. One of several nodes may also have missed that a topic came and went.
     *
     * @param deleted ids of topics that were deleted
     * @throws IllegalStateException if a topic's log says that it is another topic's, which no crash of a lone node leaves behind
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
                LOG.warn("{}: its topic was deleted; its log goes, too", partition);
                store.delete(partition);
            } else if (namesake.isPresent() && image.nodes().isEmpty()) {
                throw new IllegalStateException("the log " + partition + " is of topic id " + log.topicId() + ", but the topic has the id "
                        + namesake.get().id() + "; correct its partition.metadata if that is damaged, or move the log's folder away");
            } else {
                LOG.error("{}: no topic has the id {} of its log, which is set aside as {}; {}", partition, log.topicId(), store.setAside(partition),
                        image.nodes().isEmpty() ? "move it back once metadata.journal is restored, or remove it"
                                : "remove it, unless the cluster's metadata was put back to an earlier state");
            }
        }
    }
}
