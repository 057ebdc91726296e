package io.millrace.broker.transaction;

import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.coordinator.Shards;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Partitions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.TransactionCoordinatorFencedException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the markers that end transactions in partitions. */
final class Markers {

    private static final Logger LOG = LoggerFactory.getLogger(Markers.class);

    private final Partitions partitions;
    private final Shards<?> groups;
    private final TransactionRpcClient others;
    private final Clock clock;

    Markers(Partitions partitions, Shards<?> groups, TransactionRpcClient others, Clock clock) {
        this.partitions = partitions;
        this.groups = groups;
        this.others = others;
        this.clock = clock;
    }

    /** The partition that the group's offsets are in. */
    TopicPartition groupPartition(String group) {
        return groups.partition(group);
    }

    /** Wherever the partitions are led. As {@link #writeHere} otherwise. */
    Map<TopicPartition, Errors> write(Collection<TopicPartition> targets, long producerId, short producerEpoch, boolean commit, int coordinatorEpoch,
            int transactionVersion) throws InterruptedException {
        Map<Integer, List<TopicPartition>> elsewhere = new HashMap<>();
        List<TopicPartition> here = new ArrayList<>();
        for (TopicPartition partition : targets) {
            int leader = partitions.leaderNode(partition).orElse(PartitionState.NO_LEADER);
            if (leader == PartitionState.NO_LEADER || partitions.leader(partition).isPresent()) {
                here.add(partition);
            } else {
                elsewhere.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
            }
        }
        Map<TopicPartition, Errors> results = new HashMap<>();
        elsewhere.forEach((node, those) -> results.putAll(others.writeMarkers(node, those, producerId, producerEpoch, commit, coordinatorEpoch, transactionVersion)));
        // That node's metadata may be behind. If the topic was deleted, this node learns of it, too.
        results.replaceAll((_, error) -> error == Errors.UNKNOWN_TOPIC_OR_PARTITION ? Errors.NOT_LEADER_OR_FOLLOWER : error);
        results.putAll(writeHere(here, producerId, producerEpoch, commit, coordinatorEpoch, transactionVersion));
        return results;
    }

    /**
     * Returns when all are durable.
     *
     * @param transactionVersion 2 if the epoch is one that the transaction's end brought about
     * @return what went wrong, by partition; NONE otherwise
     */
    Map<TopicPartition, Errors> writeHere(Collection<TopicPartition> targets, long producerId, short producerEpoch, boolean commit, int coordinatorEpoch,
            int transactionVersion) throws InterruptedException {
        Origin origin = transactionVersion >= 2 ? Origin.COORDINATOR_OF_NEW_EPOCHS : Origin.COORDINATOR;
        Map<TopicPartition, Errors> results = new HashMap<>();
        Map<LedPartition, Long> written = new HashMap<>();
        for (TopicPartition partition : targets) {
            Errors result = Errors.NONE;
            try {
                LedPartition led = partitions.leader(partition).orElse(null);
                if (led == null) {
                    result = partitions.leaderNode(partition).isPresent() ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.UNKNOWN_TOPIC_OR_PARTITION;
                } else if (partitions.isMirror(partition.topic())) {
                    LOG.debug("{}: dropping the marker of producer {}, because only the mirror's source ends transactions here", partition, producerId);
                } else if (groups.contains(partition)) {
                    Shard<?> shard = groups.of(partition.partition());
                    shard.end(producerId, producerEpoch, commit, coordinatorEpoch, origin);
                    written.put(led, shard.decided().until());
                } else if (!partitions.isImporting(partition.topic())) {
                    // No transaction has records in a topic that is being imported, and the marker would take the offset of a record.
                    written.put(led, led.log().append(Shard.marker(producerId, producerEpoch, commit, coordinatorEpoch, clock.millis()), origin,
                            led.leaderEpoch(), true).lastOffset() + 1);
                }
            } catch (InvalidProducerEpochException | TransactionCoordinatorFencedException late) {
                LOG.warn("{}: transaction marker of producer {} epoch {} was fenced: {}", partition, producerId, producerEpoch, late.getMessage());
                result = Errors.forException(late);
            } catch (ApiException refused) {
                LOG.warn("{}: transaction marker of producer {} epoch {} was rejected: {}", partition, producerId, producerEpoch, refused.toString());
                result = Errors.forException(refused);
            }
            results.put(partition, result);
        }
        written.keySet().forEach(led -> led.log().requestDurable());
        for (Map.Entry<LedPartition, Long> one : written.entrySet()) {
            try {
                one.getKey().awaitDurable(one.getValue());
            } catch (ApiException lost) {
                results.put(one.getKey().log().topicPartition(), Errors.forException(lost));
            }
        }
        return results;
    }

    /** Whether a partition with this result needs no marker any more. */
    static boolean isDone(Errors result) {
        // A deleted topic has no transaction to end.
        return result == Errors.NONE || result == Errors.UNKNOWN_TOPIC_OR_PARTITION || isRejected(result);
    }

    /** Whether the partition has seen a later producer or coordinator, so that it will never take the marker. */
    static boolean isRejected(Errors result) {
        return result == Errors.INVALID_PRODUCER_EPOCH || result == Errors.TRANSACTION_COORDINATOR_FENCED;
    }
}
