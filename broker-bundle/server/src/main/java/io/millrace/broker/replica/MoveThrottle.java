package io.millrace.broker.replica;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ReplicaMove;
import io.millrace.broker.quota.TokenBucket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Throttles the copies that the balancer has started, and no other replication. The rate limits what this node sends,
 * and what each follower receives: the leaders that copy to one follower each use an equal part of it.
 *
 * <p>What producers append during a copy does not count. Otherwise a partition that grows faster than the rate would
 * never finish moving. Thread-safe.
 */
final class MoveThrottle {

    private record Copy(PartitionId partition, int follower) {}

    /** @param credit the bytes that were appended during the copy and are not yet set against sent bytes */
    private record Growth(long logBytes, long credit) {}

    private final int self;
    private final Supplier<ClusterImage> images;
    private final LongSupplier bytesPerSecond;

    /** Guarded by {@code this}, as are the following fields. */
    private ClusterImage indexed;

    private final Set<Copy> copies = new HashSet<>();
    private final Map<Integer, Set<Integer>> leadersByFollower = new HashMap<>();
    private final Map<Copy, Growth> growth = new HashMap<>();
    /** By follower. This node's own id stands for all that it sends. */
    private final Map<Integer, TokenBucket> buckets = new HashMap<>();

    MoveThrottle(int self, Supplier<ClusterImage> images, LongSupplier bytesPerSecond) {
        this.self = self;
        this.images = images;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** @return how many milliseconds the follower must wait for more of the partition; 0 if it is not throttled */
    synchronized long delayMs(PartitionId partition, int follower, long now) {
        return isThrottled(partition, follower)
                ? Math.max(
                        bucket(self, now).debtMillis(now), bucket(follower, now).debtMillis(now))
                : 0;
    }

    /** Returns the follower's part of the rate; infinity if it is not throttled. */
    synchronized double bytesPerSecond(PartitionId partition, int follower, long now) {
        return isThrottled(partition, follower) ? bucket(follower, now).perSecond() : Double.POSITIVE_INFINITY;
    }

    synchronized void recordSent(PartitionId partition, int follower, int bytes, LongSupplier logBytes, long now) {
        if (!isThrottled(partition, follower)) {
            return;
        }
        Copy copy = new Copy(partition, follower);
        long size = logBytes.getAsLong();
        Growth before = growth.getOrDefault(copy, new Growth(size, 0));
        long credit = before.credit + Math.max(0, size - before.logBytes);
        long free = Math.min(credit, bytes);
        growth.put(copy, new Growth(size, credit - free));
        bucket(self, now).take((double) bytes - free, now);
        bucket(follower, now).take((double) bytes - free, now);
    }

    private boolean isThrottled(PartitionId partition, int follower) {
        ClusterImage image = images.get();
        if (image != indexed) {
            index(image);
        }
        return !copies.isEmpty() && copies.contains(new Copy(partition, follower));
    }

    private void index(ClusterImage image) {
        indexed = image;
        copies.clear();
        leadersByFollower.clear();
        for (ReplicaMove move : ReplicaMove.all(image)) {
            move.state(image).ifPresent(state -> {
                for (int follower : state.adding()) {
                    if (!state.isr().contains(follower)) {
                        copies.add(new Copy(new PartitionId(move.topic(), move.index()), follower));
                        leadersByFollower
                                .computeIfAbsent(follower, _ -> new HashSet<>())
                                .add(state.leader());
                    }
                }
            });
        }
        growth.keySet().retainAll(copies);
    }

    private TokenBucket bucket(int node, long now) {
        double rate = (double) bytesPerSecond.getAsLong()
                / (node == self ? 1 : leadersByFollower.get(node).size());
        TokenBucket bucket = buckets.computeIfAbsent(node, _ -> new TokenBucket(rate, rate, now));
        bucket.configure(rate, rate, now);
        return bucket;
    }
}
