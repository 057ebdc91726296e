package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.log.follow.RemoteStates;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/** Loads the state with which a follower's log starts, so that it copies only its leader's local log. Thread-safe. */
public final class RemoteStateLoader implements RemoteStates {

    /** A new node may bootstrap thousands of replicas. */
    private static final int MAX_CONCURRENT_LOADS = 16;

    private static final long RETRY_BACKOFF_MS = 1_000;

    private final TieredStorage storage;
    private final Semaphore loads = new Semaphore(MAX_CONCURRENT_LOADS, true);

    public RemoteStateLoader(TieredStorage storage) {
        this.storage = storage;
    }

    @Override
    public CompletableFuture<LogState> load(Uuid topicId, int partition, int leaderEpoch, long leaderStart) {
        CompletableFuture<LogState> state = new CompletableFuture<>();
        Thread.ofVirtual().name("replica bootstrap").start(() -> {
            loads.acquireUninterruptibly();
            try {
                state.complete(read(storage.store(), storage.keys(topicId, partition), leaderEpoch, leaderStart));
            } catch (IOException | RuntimeException e) {
                CompletableFuture.delayedExecutor(RETRY_BACKOFF_MS, TimeUnit.MILLISECONDS)
                        .execute(() -> state.completeExceptionally(e));
            } finally {
                loads.release();
            }
        });
        return state;
    }

    /**
     * Blocks. The leader changes the manifest before its local start offset, so the manifest is at least as new.
     *
     * @see RemoteStates#load
     */
    public static LogState read(ObjectStore store, PartitionKeys keys, int leaderEpoch, long leaderStart)
            throws IOException {
        Manifest manifest = Manifest.load(store, keys)
                .orElseThrow(() -> new IOException(store.url() + " has no object " + keys.manifest()))
                .manifest();
        Optional<RemoteSegment> last =
                leaderStart > manifest.startOffset() ? manifest.segmentAt(leaderStart - 1) : Optional.empty();
        if (last.isEmpty()) {
            // The records before it are deleted. A new replica of a local topic does not know their producers either.
            return LogState.empty(leaderStart);
        }
        // The leader may start inside a segment, as after a repair. The rest is skipped only once it has confirmed it.
        if (last.get().endOffset() > leaderStart && manifest.leaderEpoch() < leaderEpoch) {
            throw new IOException(
                    "the leader of epoch " + leaderEpoch + " has not written " + keys.manifest() + " yet");
        }
        RemoteIndex index = RemoteIndex.load(store, keys, last.get());
        return new LogState(
                last.get().endOffset(),
                index.producers(),
                index.epochs().stream().collect(Collectors.toMap(EpochStart::epoch, EpochStart::startOffset)));
    }
}
