package io.millrace.broker.replica.simulation;

import io.millrace.broker.log.LocalTier;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.TieredTopics;
import io.millrace.broker.tier.Manifest;
import io.millrace.broker.tier.PartitionKeys;
import io.millrace.broker.tier.Uploader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/** The remote tier of a simulated cluster: its bucket and audits, and the operator who enables it. */
final class SimulatedTier {

    /** What the seeds of a test must reach, or its invariants would prove little. */
    enum Event {
        BOOTSTRAP,
        BOOTSTRAP_AFTER_DELETION,
        BOOTSTRAP_WAITS,
        MANIFEST_CUT_BACK,
        ORPHAN_DELETED
    }

    private record Deletion(NodeProcess process, CompletableFuture<?> done) {}

    final TierDefect defect;
    final SimulatedBucket bucket;
    final Set<Event> events = EnumSet.noneOf(Event.class);
    private final SimulatedCluster cluster;
    private final RealLogs logs;
    private final Random random;
    private final List<TierAudit> audits;
    private final List<Deletion> deletions = new ArrayList<>();
    private long skippedMs;

    SimulatedTier(SimulatedCluster cluster, RealLogs logs, TierDefect defect) {
        this.cluster = cluster;
        this.logs = logs;
        this.random = cluster.random;
        this.defect = defect;
        this.audits = IntStream.range(0, cluster.partitions())
                .mapToObj(partition -> new TierAudit(cluster, logs, this, partition))
                .toList();
        this.bucket = new SimulatedBucket(cluster, defect, key -> audits.forEach(audit -> audit.onChange(key)));
    }

    PartitionKeys keys(int partition) {
        return new PartitionKeys(
                "cluster", SimulatedCluster.topic(cluster.quorum.latest()).id(), partition);
    }

    TierAudit audit(int partition) {
        return audits.get(partition);
    }

    void note(Event event) {
        events.add(event);
    }

    long now() {
        return logs.clock.millis() + skippedMs;
    }

    void start() {
        bucket.injectFaults();
        cluster.scheduler.schedule(random.nextInt(4) == 0 ? random.nextInt(6_000) : 0, this::enable);
        if (random.nextBoolean()) {
            new UncleanElections(cluster, logs).start();
        }
    }

    private void enable() {
        if (!TieredTopics.any(cluster.quorum.latest())) {
            cluster.submit((_, topic) -> List.of(TieredTopics.topicRecord(topic.id(), 0)));
            cluster.scheduler.schedule(100, this::enable);
        }
    }

    /** Does what the DeleteRecords handler does. */
    void deleteBefore(RealReplica leader, long offset) {
        int partition = leader.log.topicPartition().partition();
        // Later records may be lost with the power, and their offsets used again.
        long certain = Math.min(
                offset,
                leader.history.lastAcknowledged().map(batch -> batch.nextOffset).orElse(0L));
        deletions.add(new Deletion(
                leader.machine.process,
                uploader(leader.machine, partition)
                        .deleteBefore(offset)
                        .thenCompose(_ -> leader.awaitDeleted(offset))
                        .thenAccept(error -> audit(partition).deleted(error == Errors.NONE ? certain : 0))));
    }

    private Uploader uploader(Machine machine, int partition) {
        return logs.of(machine).tiers.uploader(partition).orElseThrow();
    }

    /** Whether everything is uploaded that can be, and no DeleteRecords request waits. */
    boolean isConverged(int partition, Machine leader) {
        if (!TieredTopics.any(cluster.quorum.latest())
                || logs.of(leader).tiers.uploader(partition).isEmpty()) {
            return false;
        }
        PartitionLog log = logs.of(leader).log(partition).orElseThrow();
        LocalTier local = LocalTier.of(log);
        Manifest manifest = audit(partition).manifest();
        return manifest.leaderEpoch() == cluster.state(partition).leaderEpoch()
                && deletions.stream()
                        .allMatch(deletion ->
                                deletion.done.isDone() || deletion.process != deletion.process.machine.process)
                && local.from(Math.max(manifest.endOffset(), log.startOffset())).stream()
                        .allMatch(extent -> extent.endOffset() > Math.min(local.closedEnd(), local.stableEnd()));
    }

    /** Lets the time pass for which late writes are expected and truncated segments are kept. */
    void checkFinalState() {
        audits.forEach(TierAudit::checkFinalState);
        // A former leader's upload that spans the skipped time would be later than the sweeper allows for.
        cluster.runUntil(
                () -> bucket.isIdle()
                        && cluster.machines.stream()
                                .map(machine -> logs.of(machine).tiers)
                                .allMatch(tiers -> tiers == null || tiers.isIdle()),
                "no request is under way");
        for (Duration skip : List.of(Duration.ofHours(2), Duration.ofDays(8))) {
            skippedMs += skip.toMillis();
            long until = cluster.scheduler.now() + 500;
            cluster.runUntil(() -> cluster.scheduler.now() >= until, "time has passed");
        }
        for (TierAudit audit : audits) {
            cluster.runUntil(audit::hasNoOrphans, "the store has no orphaned objects");
        }
    }
}
