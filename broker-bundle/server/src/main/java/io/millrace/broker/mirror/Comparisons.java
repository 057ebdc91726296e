package io.millrace.broker.mirror;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.mirror.MirrorPartition.SetAside;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.memory.MemoryPool;

/** Runs the {@link LogComparison}s of a mirror, a few at a time. Cancelling a future ends its work. Thread-safe. */
final class Comparisons {

    private static final int MAX_THREADS = 4;

    /** What to compare. */
    record Pair(TargetLog target, SourceConnection.Leader source, long producerIdMask) {}

    private final Mirror mirror;
    private final ClusterMetadata metadata;
    private final Supplier<Map<String, String>> localClient;
    private final Bandwidth bandwidth;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int threads;

    Comparisons(
            Mirror mirror, ClusterMetadata metadata, Supplier<Map<String, String>> localClient, Bandwidth bandwidth) {
        this.mirror = mirror;
        this.metadata = metadata;
        this.localClient = localClient;
        this.bandwidth = bandwidth;
    }

    CompletableFuture<LogComparison.Verdict> check(Pair pair) {
        return submit(pair, LogComparison::check);
    }

    /** Completes when the records that the source lacks are committed elsewhere. The log is not changed. */
    CompletableFuture<SetAside> setAside(Pair pair) {
        long end = pair.target.endOffset();
        return submit(pair, comparison -> {
            LogComparison.Alignment alignment = comparison.align();
            try (SetAsideWriter writer = new SetAsideWriter(
                    metadata, localClient.get(), pair.target.log().topicPartition())) {
                long records = comparison.forEachLost(alignment, writer);
                writer.flush();
                return new SetAside(alignment.truncateTo(), end, records);
            }
        });
    }

    private synchronized <T> CompletableFuture<T> submit(Pair pair, Function<LogComparison, T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        waiting.add(() -> run(pair, work, result));
        if (threads < MAX_THREADS) {
            threads++;
            new Worker().start("mirror " + mirror.name() + " comparison", () -> {
                for (Runnable next = poll(); next != null; next = poll()) {
                    next.run();
                }
            });
        }
        return result;
    }

    private synchronized Runnable poll() {
        threads -= waiting.isEmpty() ? 1 : 0;
        return waiting.poll();
    }

    private <T> void run(Pair pair, Function<LogComparison, T> work, CompletableFuture<T> result) {
        if (result.isDone()) {
            return;
        }
        TargetLog target = pair.target;
        try (SourceConnection connection =
                new SourceConnection(mirror, pair.source.node(), MemoryPool.NONE, result::isDone)) {
            SourceLog source = new SourceLog(
                    connection,
                    target.log().topicPartition(),
                    pair.source,
                    pair.producerIdMask,
                    bandwidth,
                    new Worker());
            result.complete(work.apply(new LogComparison(
                    target,
                    target.endOffset(),
                    target.openTransactions(),
                    source,
                    target.log().config().compacted(),
                    LogComparison.Limits.DEFAULT)));
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }
}
