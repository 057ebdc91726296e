package io.millrace.broker.replica;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.quota.TokenBucket;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Throttles replication during reassignments (KIP-73). It applies to the replicas in a topic's throttled lists unless
 * they are in the ISR. The leader also enforces the follower's rate, because all nodes know both rates. Thread-safe.
 */
final class ReplicationThrottle {

    private static final String ALL = "*";

    /** One side of replication, with the names of its settings. */
    private enum Side {
        LEADER("leader"),
        FOLLOWER("follower");

        private final String rate;
        private final String replicas;

        Side(String name) {
            this.rate = name + ".replication.throttled.rate";
            this.replicas = name + ".replication.throttled.replicas";
        }
    }

    /** @param node the node whose rate applies */
    private record Limit(Side side, int node) {}

    private final int self;
    private final Supplier<ClusterImage> image;
    /** Guarded by {@code this}. */
    private final Map<Limit, TokenBucket> buckets = new HashMap<>();

    ReplicationThrottle(int self, Supplier<ClusterImage> image) {
        this.self = self;
        this.image = image;
    }

    /** @return how many milliseconds the follower must wait for more of the partition; 0 if it is not throttled */
    synchronized long delayMs(PartitionId partition, int follower, long now) {
        return Math.max(
                bucket(partition, Side.LEADER, self, self, follower, now)
                        .map(bucket -> bucket.debtMillis(now))
                        .orElse(0L),
                bucket(partition, Side.FOLLOWER, follower, follower, follower, now)
                        .map(bucket -> bucket.debtMillis(now))
                        .orElse(0L));
    }

    /** Returns the lower of the two rates; infinity if the follower is not throttled. */
    synchronized double bytesPerSecond(PartitionId partition, int follower, long now) {
        if (buckets.isEmpty()) {
            return Double.POSITIVE_INFINITY;
        }
        return Stream.concat(
                        bucket(partition, Side.LEADER, self, self, follower, now).stream(),
                        bucket(partition, Side.FOLLOWER, follower, follower, follower, now).stream())
                .mapToDouble(TokenBucket::perSecond)
                .min()
                .orElse(Double.POSITIVE_INFINITY);
    }

    synchronized void recordSent(PartitionId partition, int follower, int bytes, long now) {
        bucket(partition, Side.LEADER, self, self, follower, now).ifPresent(bucket -> bucket.take(bytes, now));
        bucket(partition, Side.FOLLOWER, follower, follower, follower, now)
                .ifPresent(bucket -> bucket.take(bytes, now));
    }

    /** @param listed the replica that must be in the topic's throttled list */
    private Optional<TokenBucket> bucket(
            PartitionId partition, Side side, int node, int listed, int follower, long now) {
        ClusterImage current = image.get();
        TopicImage topic = current.topic(partition.topic()).orElse(null);
        String replicas = topic == null ? null : topic.config().get(side.replicas);
        if (replicas == null
                || !isListed(replicas, partition.index() + ":" + listed)
                || current.partition(topic, partition.index()).isr().contains(follower)) {
            return Optional.empty();
        }
        String rate = current.resources()
                .of(ConfigResource.Type.BROKER, Integer.toString(node))
                .get(side.rate);
        if (rate == null) {
            rate = current.resources().of(ConfigResource.Type.BROKER, "").get(side.rate);
        }
        if (rate == null) {
            rate = StaticThrottleRates.of(current, node, side.rate);
        }
        if (rate == null) {
            return Optional.empty();
        }
        double perSecond = Math.max(1, Long.parseLong(rate));
        TokenBucket bucket =
                buckets.computeIfAbsent(new Limit(side, node), _ -> new TokenBucket(perSecond, perSecond, now));
        bucket.configure(perSecond, perSecond, now);
        return Optional.of(bucket);
    }

    private static boolean isListed(String replicas, String replica) {
        for (String entry : replicas.split(",")) {
            if (entry.strip().equals(ALL) || entry.strip().equals(replica)) {
                return true;
            }
        }
        return false;
    }
}
