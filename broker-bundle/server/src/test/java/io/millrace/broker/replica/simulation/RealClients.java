package io.millrace.broker.replica.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Producers, transactions and DeleteRecords on the real logs of any node that claims to lead. */
final class RealClients {

    private static final long IDEMPOTENT_PRODUCER = 1;
    private static final List<Long> TRANSACTIONAL_PRODUCERS = List.of(2L, 3L);
    static final List<Long> PRODUCERS = List.of(1L, 2L, 3L);

    private final SimulatedCluster cluster;
    private final RealLogs logs;
    private final Random random;
    private long nextId;
    private boolean stopped;

    RealClients(SimulatedCluster cluster, RealLogs logs) {
        this.cluster = cluster;
        this.logs = logs;
        this.random = cluster.random;
    }

    void start() {
        int partition = random.nextInt(cluster.partitions());
        int leader = cluster.state(partition).leader();
        Machine machine = cluster.machines.get(
                leader >= 0 && random.nextInt(5) > 0 ? leader : random.nextInt(cluster.machines.size()));
        machine.run(_ ->
                logs.of(machine).replica(partition).filter(RealReplica::serves).ifPresent(this::act));
        if (!stopped) {
            cluster.scheduler.schedule(1 + random.nextInt(100), this::start);
        }
    }

    void stop() {
        stopped = true;
    }

    private void act(RealReplica leader) {
        AppendedBatch last = leader.history.last(leader.log);
        int choice = random.nextInt(100);
        // Markers always have a timestamp.
        if (choice < 30 && logs.settings.hasTimestamps()) {
            transact(leader, last, TRANSACTIONAL_PRODUCERS.get(random.nextInt(TRANSACTIONAL_PRODUCERS.size())));
        } else if (choice < 45) {
            append(leader, last, data(AppendedBatch.Kind.IDEMPOTENT, IDEMPOTENT_PRODUCER, leader, last), true);
        } else if (choice < 50) {
            retry(leader, last);
        } else if (choice < 52 && leader.log.config().deleted()) {
            // Most of a tiered log stays, so that there is a history to check.
            long offset = random.nextLong(leader.log.lastStableOffset() + 1)
                    / (logs.tier != null && random.nextInt(6) > 0 ? 8 : 1);
            cluster.trace(leader.machine.id, "deletes before offset %d of %s", offset, leader.log.topicPartition());
            leader.history.deleteBefore(offset);
            if (leader.log.config().tiered()) {
                logs.tier.deleteBefore(leader, offset);
            } else {
                leader.log.deleteBefore(offset);
            }
        } else {
            append(
                    leader,
                    last,
                    data(AppendedBatch.Kind.PLAIN, RecordBatch.NO_PRODUCER_ID, leader, last),
                    random.nextInt(3) > 0);
        }
    }

    private void transact(RealReplica leader, AppendedBatch last, long producer) {
        AppendedBatch open = AppendedBatch.openBatch(last, producer).orElse(null);
        if (open != null && open.transaction.outcome == null && random.nextInt(3) > 0) {
            boolean isAcknowledged = leader.history
                    .lastAcknowledged()
                    .filter(batch -> batch.follows(open))
                    .isPresent();
            open.transaction.outcome =
                    isAcknowledged && random.nextInt(3) > 0 ? AppendedBatch.Kind.COMMIT : AppendedBatch.Kind.ABORT;
        }
        if (open != null && open.transaction.outcome != null) {
            append(
                    leader,
                    last,
                    new AppendedBatch.Content(open.transaction.outcome, producer, -1, List.of(), logs.clock.millis()),
                    true);
        } else {
            append(leader, last, data(AppendedBatch.Kind.TRANSACTIONAL, producer, leader, last), true);
        }
    }

    private AppendedBatch.Content data(AppendedBatch.Kind kind, long producer, RealReplica leader, AppendedBatch last) {
        int sequence = AppendedBatch.latest(last, content -> content.producer() == producer && !content.isMarker())
                .filter(batch -> batch.nextOffset > leader.log.startOffset() && !mayLackLastBatches(leader))
                .map(batch -> batch.content.sequence() + batch.content.entries().size())
                // A producer whose batches are deleted may be forgotten. A client then starts a new sequence.
                .orElseGet(() -> leader.log.producers().active().stream()
                        .filter(known -> known.producerId() == producer)
                        .mapToInt(known -> known.lastSequence() + 1)
                        .sum());
        List<AppendedBatch.Entry> entries = new ArrayList<>();
        int count = 1 + random.nextInt(4);
        while (entries.size() < count || wouldLookLikeRetry(last, producer, sequence, entries.size())) {
            int size = random.nextInt(6) == 0 ? -1 : random.nextInt(random.nextInt(8) == 0 ? 500 : 40);
            entries.add(new AppendedBatch.Entry(random.nextInt(random.nextInt(4) == 0 ? 100 : 8), ++nextId, size));
        }
        long timestamp = logs.settings.hasTimestamps() ? logs.clock.millis() : RecordBatch.NO_TIMESTAMP;
        return new AppendedBatch.Content(kind, producer, sequence, entries, timestamp);
    }

    /** Compaction may have removed a producer's batches for later ones that an unclean election has lost. */
    private static boolean mayLackLastBatches(RealReplica leader) {
        return leader.log.config().compacted() && leader.history.uncleanElections() > 0;
    }

    /** Unlike a real client, these restart a sequence in the same epoch, and a replica may remember its earlier use. */
    private static boolean wouldLookLikeRetry(AppendedBatch last, long producer, int sequence, int count) {
        return producer != RecordBatch.NO_PRODUCER_ID
                && AppendedBatch.latest(
                                last,
                                sent -> sent.producer() == producer
                                        && sent.sequence() == sequence
                                        && sent.entries().size() == count)
                        .isPresent();
    }

    private void append(RealReplica leader, AppendedBatch last, AppendedBatch.Content content, boolean acksAll) {
        // Noted first, because the node may crash after it has written the batch.
        AppendedBatch batch =
                new AppendedBatch(last, leader.leaderEpoch(), leader.log.endOffset(), content, logs.clock.millis());
        if (acksAll && !leader.hasMinIsr()) {
            return;
        }
        cluster.trace(
                leader.machine.id,
                "appends to %s: %s %s, acks=all: %b",
                leader.log.topicPartition(),
                batch,
                content,
                acksAll);
        leader.history.appended(batch);
        leader.append(batch, acksAll);
    }

    /** A producer's last batch must be recognized after any failover, recovery and compaction. */
    private void retry(RealReplica leader, AppendedBatch last) {
        AppendedBatch.latest(last, content -> content.producer() == IDEMPOTENT_PRODUCER)
                .filter(batch -> batch.baseOffset >= leader.log.startOffset() && leader.hasMinIsr())
                .filter(_ -> !mayLackLastBatches(leader))
                .ifPresent(batch -> leader.append(batch, true));
    }
}
