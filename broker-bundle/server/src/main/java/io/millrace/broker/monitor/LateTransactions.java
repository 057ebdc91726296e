package io.millrace.broker.monitor;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metrics.KafkaName;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports transactions that have been open in a partition for longer than their coordinator would allow (KIP-664). The
 * coordinator's own metrics cannot show a hanging transaction, because it does not know of it.
 *
 * @param logs those that this node leads
 */
public record LateTransactions(Supplier<List<PartitionLog>> logs, LongSupplier maxTimeoutMs) implements HealthCheck {

    /** The time that Kafka allows a coordinator for the abort. */
    private static final Duration GRACE = Duration.ofMinutes(5);

    public static LateTransactions of(ClusterMetadata metadata) {
        return new LateTransactions(metadata::logs, () -> metadata.settings().number("transaction.max.timeout.ms"));
    }

    void register(Meters meters) {
        meters.gauge(
                KafkaName.gauge(
                        "server",
                        "ReplicaManager",
                        "PartitionsWithLateTransactionsCount",
                        "Partitions led by this node with a transaction that is open 5 minutes past transaction.max.timeout.ms."),
                Tags.NONE,
                () -> partitions().size());
    }

    @Override
    public List<Finding> findings() {
        return PartitionFinding.of(
                        "with hanging transactions",
                        partitions(),
                        "a transaction has been open for longer than transaction.max.timeout.ms, and blocks"
                                + " read_committed consumers and compaction; check with 'kafka-transactions"
                                + " find-hanging', then end it with 'kafka-transactions abort'")
                .stream()
                .toList();
    }

    private List<String> partitions() {
        long idleMs = maxTimeoutMs.getAsLong() + GRACE.toMillis();
        return logs.get().stream()
                .filter(log -> log.isOnline() && log.lastStableOffset() < log.highWatermark())
                .flatMap(log -> describe(log, idleMs))
                .sorted()
                .toList();
    }

    private static Stream<String> describe(PartitionLog log, long idleMs) {
        return log.producers().lateTransaction(idleMs).stream()
                .mapToObj(offset -> log.topicPartition() + " from offset " + offset);
    }
}
