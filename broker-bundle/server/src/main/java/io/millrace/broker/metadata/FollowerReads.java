package io.millrace.broker.metadata;

import io.millrace.broker.log.PartitionLog;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets consumers read from a follower in their own rack (KIP-392). The leader chooses the follower, and the follower
 * checks by the same rules that it may serve them. Thread-safe.
 */
public final class FollowerReads {

    private final int self;
    private final LocalReplicas replicas;
    private final BooleanSupplier hasLease;

    FollowerReads(int self, LocalReplicas replicas, BooleanSupplier hasLease) {
        this.self = self;
        this.replicas = replicas;
        this.hasLease = hasLease;
    }

    /** Returns the follower from which a consumer should read; empty if that is this node, the leader. */
    public OptionalInt preferred(ClusterImage image, PartitionLog log, String rack, long offset) {
        TopicImage topic = image.topic(log.topicId()).orElse(null);
        // Only the leader may report that an offset is out of range.
        if (topic == null
                || isInRack(image, self, rack)
                || !log.isOnline()
                || offset < log.local().startOffset()
                || offset > log.highWatermark()) {
            return OptionalInt.empty();
        }
        int index = log.topicPartition().partition();
        PartitionState state = image.partition(topic, index);
        List<Integer> near = state.isr().stream()
                .filter(node ->
                        mayServe(image, state, node, rack) && replicas.roles().followerRetains(log, node, offset))
                .toList();
        return near.isEmpty() ? OptionalInt.empty() : OptionalInt.of(near.get(index % near.size()));
    }

    /**
     * Returns this node's replica with the current leader epoch, if it is a follower that may serve a consumer in that
     * rack. Without a lease it could not know that it has fallen behind.
     */
    public Optional<LedPartition> readable(ClusterImage image, TopicPartition partition, String rack) {
        return replicas.replica(partition)
                .flatMap(log -> image.topic(log.topicId())
                        .map(topic -> image.partition(topic, partition.partition()))
                        .filter(state -> mayServe(image, state, self, rack))
                        .map(state -> new LedPartition(log, state.leaderEpoch()))
                        .filter(this::isStillReadable));
    }

    /** Must be checked again after a read, because a new leader may have made this node truncate its log. */
    public boolean isStillReadable(LedPartition followed) {
        return hasLease.getAsBoolean() && replicas.roles().serveConsumers(followed.log(), followed.leaderEpoch());
    }

    private static boolean mayServe(ClusterImage image, PartitionState state, int node, String rack) {
        return MetadataVersion.isBalancing(image)
                && state.hasLeader()
                && node != state.leader()
                && isInRack(image, node, rack)
                && state.isr().contains(node)
                && !state.removing().contains(node)
                && NodeMode.of(image, node) == NodeMode.ACTIVE;
    }

    private static boolean isInRack(ClusterImage image, int node, String rack) {
        return image.nodes()
                .node(node)
                .map(NodeImage::rack)
                .filter(rack::equals)
                .isPresent();
    }
}
