package io.millrace.broker.tier;

import static io.millrace.broker.tier.TierPolicy.NEVER;

import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.LocalTier;
import io.millrace.broker.log.LocalTier.Extent;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.TierLimits;
import io.millrace.broker.metadata.TieredTopics.State;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a partition's records to the store while this node leads it in one epoch: first the objects, then the manifest,
 * and only then the local deletion. Has no thread or clock. One thread at a time calls {@link #step}, which holds no
 * lock while it waits for the store; everything else is thread-safe.
 */
public final class Uploader implements TieredPartition {

    private static final Logger LOG = LoggerFactory.getLogger(Uploader.class);
    /** How often the size of a growing log is compared with its limits. */
    private static final long GROWTH_CHECK_MS = 1_000;
    /** How often a log is checked that is waiting for its records to become stable. */
    private static final long STABILITY_CHECK_MS = 100;

    private static final long BEHIND_MS = TimeUnit.MINUTES.toMillis(10);
    private static final long LIST_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);

    /** What an uploader needs from its node. */
    public interface Host {
        ObjectStore store() throws IOException;

        /** Blocks until the store is known to honor conditional writes. */
        default void checkStore() throws IOException {}

        /** In milliseconds since the epoch. */
        long now();

        /** Returns the time before which {@code retention.ms} and {@code retention.bytes} delete nothing. */
        default long retentionBeginsAt() {
            return 0;
        }

        /** Returns the leader epoch that began with the last truncation that an operator asked for, or 0. */
        default int truncationEpoch(TopicPartition partition) {
            return 0;
        }

        /** Returns a number that no other upload has. */
        long unique();

        /** Commits {@link State#hasManifest}. Blocks. Throws unless the topic is tiered in that generation. */
        void recordManifest(PartitionKeys keys, int generation);

        /** Runs a segment's upload, on this thread or another. */
        default void execute(Runnable upload) {
            upload.run();
        }

        /** Called before a part of a segment is sent. May block. */
        default void throttle(int bytes) {}

        /** @param bytes of the segment whose objects are stored; -1 if its upload failed */
        default void uploaded(long bytes) {}

        /** The uploader has become due. Called by any thread. */
        default void wake(Uploader uploader) {}
    }

    private record Deletion(long offset, CompletableFuture<Long> done) {}

    private record Upload(String name, CompletableFuture<SegmentUpload.Result> result) {}

    /** The closed segments up to the offset have been waiting since that time. */
    private record Backlog(long endOffset, long since) {}

    /** What the last step has seen. */
    private record Seen(State state, LogConfig config, long closedEnd, long endOffset, long time) {}

    private final PartitionLog log;
    private final Leadership leadership;
    private final PartitionKeys keys;
    private final Supplier<State> state;
    private final Host host;
    private final Sweeper sweeper;
    private final ManifestWriter writer;
    private final Queue<Deletion> deletions = new ConcurrentLinkedQueue<>();
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private final Retry stepRetry = new Retry();
    private final Retry uploadRetry = new Retry();
    private final Retry sweepRetry = new Retry();

    private volatile Manifest loaded;
    private volatile Upload upload;
    private volatile Backlog backlog;
    private volatile Seen seen;
    private volatile long dueAt;
    private volatile boolean verifies;
    private volatile String missing;
    private long listAt;

    /** @param state what the newest metadata says of the partition; quick */
    public Uploader(PartitionLog local, int leaderEpoch, PartitionKeys keys, Supplier<State> state, Host host) {
        this.log = local;
        this.leadership = new Leadership(local, leaderEpoch);
        this.keys = keys;
        this.state = state;
        this.host = host;
        this.sweeper = new Sweeper(keys);
        this.writer = new ManifestWriter(keys, leadership, host, sweeper, this::publish);
    }

    /** Returns whether a step has anything to do. Quick. */
    @SuppressWarnings("ReferenceEquality") // Comparing all settings would not be quick.
    public boolean isDue(long now) {
        if (leadership.hasEnded() || !deletions.isEmpty()) {
            return !leadership.hasEnded();
        }
        State current = state.get();
        if (!current.usesStore() || now < stepRetry.retryAt() || !log.isOnline()) {
            return false;
        }
        Seen last = seen;
        Upload running = upload;
        return last == null
                || verifies
                || now >= dueAt
                || (running != null && running.result.isDone())
                || !current.equals(last.state)
                || log.config() != last.config
                || LocalTier.of(log).closedEnd() != last.closedEnd
                || (log.endOffset() != last.endOffset && now >= last.time + GROWTH_CHECK_MS);
    }

    /** Has the next step check that the store still has the manifest and its objects. Only a reader would notice. */
    void verify() {
        verifies = true;
    }

    /** Does what is due. Blocks for the store and the disk. A failure is retried by a later step. */
    public void step() {
        List<Deletion> requested = List.copyOf(deletions);
        try {
            advance(requested);
            stepRetry.succeeded();
        } catch (IOException | RuntimeException e) {
            failed(stepRetry, e);
            dueAt = 0;
            ApiException error = e instanceof NotLeaderOrFollowerException resigned
                    ? resigned
                    : new KafkaStorageException(log.topicPartition() + ": cannot update the remote tier: " + e, e);
            requested.forEach(deletion -> deletion.done.completeExceptionally(error));
        } finally {
            deletions.removeIf(deletion -> deletion.done.isDone());
        }
    }

    private void advance(List<Deletion> requested) throws IOException {
        leadership.require();
        LocalTier local = LocalTier.of(log);
        Seen now = new Seen(state.get(), log.config(), local.closedEnd(), log.endOffset(), host.now());
        TierLimits limits = TierLimits.of(now.config);
        boolean enabled = now.state.enabled() && now.config.tiered();
        seen = now;
        boolean isVerifying = verifies;
        if (isVerifying) {
            verifies = false;
            writer.verify();
        }
        dueAt = enabled ? local.rollAfter(limits.rollMs(), now.time) : NEVER;
        if (!enabled) {
            backlog = null;
            uploadRetry.succeeded();
            requested.forEach(deletion -> deletion.done.complete(leadership.deleteBefore(deletion.offset)));
        }
        // The log gets a change of its settings just after the metadata does.
        if (!now.state.usesStore() || now.state.enabled() != now.config.tiered()) {
            return;
        }
        if (!writer.owns(now.state.generation()) && writer.takeOver(now.state, limits.deleteDelayMs())) {
            // Its objects may have gone with the old manifest.
            upload = null;
        }
        finishUpload(limits);
        if (enabled) {
            expire(policy(local, limits), requested);
            TierPolicy policy = policy(local, limits);
            // First, because a full disk or a lost quorum fails the local deletion.
            startUpload(policy, local, now.closedEnd);
            trim(policy, now.state, requested);
        }
        sweep(limits);
        if (isVerifying && writer.owns(now.state.generation()) && (missing != null || now.time >= listAt)) {
            missing = writer.findMissing().orElse(null);
            listAt = now.time + LIST_INTERVAL_MS;
        }
    }

    private TierPolicy policy(LocalTier local, TierLimits limits) {
        Manifest manifest = writer.manifest();
        List<Extent> pending = local.from(Math.max(manifest.endOffset(), log.startOffset()));
        return new TierPolicy(limits, manifest, pending, local.stableEnd(), host.now());
    }

    /** Moves the manifest's start offset. */
    private void expire(TierPolicy policy, List<Deletion> requested) throws IOException {
        TierPolicy.Start expired = policy.now() < host.retentionBeginsAt()
                ? new TierPolicy.Start(policy.manifest().startOffset(), host.retentionBeginsAt())
                : policy.logStart();
        long start = requested.stream().mapToLong(Deletion::offset).reduce(expired.offset(), Math::max);
        if (start > policy.manifest().startOffset()) {
            writer.startAt(start, policy.limits().deleteDelayMs());
            dueAt = 0;
        }
        dueBy(expired.reviewAt());
    }

    /** Moves the local start offset, to the manifest's or by local retention. */
    private void trim(TierPolicy policy, State current, List<Deletion> requested) {
        long start = policy.manifest().startOffset();
        // A new leader's high watermark may be behind its predecessor's.
        if (start <= Math.max(log.highWatermark(), log.startOffset())) {
            leadership.deleteBefore(start);
        } else {
            dueBy(policy.now());
        }
        requested.forEach(deletion -> deletion.done.complete(start));
        TierPolicy.Start retained = policy.localStart(Math.max(start, log.startOffset()));
        if (retained.offset() > start) {
            if (!current.hasManifest()) {
                host.recordManifest(keys, current.generation());
            }
            leadership.deleteBefore(retained.offset());
        }
        dueBy(retained.reviewAt());
    }

    private void startUpload(TierPolicy policy, LocalTier local, long closedEnd) throws IOException {
        Extent first = policy.pending().isEmpty() ? null : policy.pending().getFirst();
        long uploadAt = first == null || first.endOffset() > closedEnd ? NEVER : policy.uploadAt();
        if (uploadAt > policy.now()) {
            backlog = null;
            uploadRetry.succeeded();
            dueBy(uploadAt);
            return;
        }
        Backlog waiting = backlog;
        if (waiting == null || first.baseOffset() >= waiting.endOffset) {
            backlog = new Backlog(policy.limits().copyLagMs() == 0 ? closedEnd : first.endOffset(), policy.now());
        }
        if (upload != null) {
            return;
        }
        if (first.endOffset() > policy.stableEnd() || policy.now() < uploadRetry.retryAt()) {
            dueBy(uploadRetry.retryAt());
            return;
        }
        ObjectStore store = host.store();
        String name = RemoteSegment.name(first.baseOffset(), first.endOffset(), leadership.epoch(), host.unique());
        Upload started = new Upload(name, new CompletableFuture<>());
        upload = started;
        host.execute(() -> {
            try {
                leadership.require();
                started.result.complete(SegmentUpload.run(store, keys, name, local, first, bytes -> {
                    leadership.require();
                    host.throttle(bytes);
                }));
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                started.result.completeExceptionally(e);
            }
            host.uploaded(
                    started.result.isCompletedExceptionally()
                            ? -1
                            : started.result.resultNow().segment().bytes());
            host.wake(this);
        });
    }

    /** Keeps the upload if the manifest cannot be written. The next step finds out whether it was. */
    private void finishUpload(TierLimits limits) throws IOException {
        Upload finished = upload;
        if (finished == null || !finished.result.isDone()) {
            return;
        }
        if (finished.result.isCompletedExceptionally()) {
            failed(uploadRetry, finished.result.exceptionNow());
        } else {
            uploadRetry.succeeded();
            SegmentUpload.Result result = finished.result.resultNow();
            Manifest manifest = writer.manifest();
            if (manifest.accepts(result.segment(), log.startOffset())) {
                writer.append(result.segment(), result.epochs());
            } else {
                sweeper.suspectOrphans(host.now(), limits.deleteDelayMs());
            }
        }
        upload = null;
    }

    /** Fails by itself, so that a store which refuses deletions does not delay uploads. */
    private void sweep(TierLimits limits) {
        if (host.now() >= Math.max(sweeper.dueAt(), sweepRetry.retryAt())) {
            try {
                Upload running = upload;
                writer.sweep(running == null ? null : running.name, limits.deleteDelayMs());
                sweepRetry.succeeded();
            } catch (IOException | RuntimeException e) {
                failed(sweepRetry, e);
            }
        }
        dueBy(Math.max(sweeper.dueAt(), sweepRetry.retryAt()));
    }

    private void dueBy(long time) {
        dueAt = Math.min(dueAt, Math.max(time, host.now() + STABILITY_CHECK_MS));
    }

    private void failed(Retry retry, Throwable cause) {
        long now = host.now();
        if (loaded != null) {
            sweeper.suspectOrphans(now, TierLimits.of(log.config()).deleteDelayMs());
        }
        if (retry.failed(cause, now) && !leadership.hasEnded()) {
            LOG.warn("{}: tiered storage failed, and will retry: {}", log.topicPartition(), cause.toString());
        }
        LOG.debug("{}: tiered storage failed", log.topicPartition(), cause);
    }

    private void publish(Manifest manifest) {
        boolean first = loaded == null;
        loaded = manifest;
        listeners.forEach(Runnable::run);
        if (first) {
            log.notifyListeners();
        }
    }

    /** Ends the leadership. Call before the log follows another leader. Does not wait for the store. */
    public void close() {
        leadership.end();
        deletions.forEach(deletion -> deletion.done.completeExceptionally(leadership.lost()));
    }

    PartitionLog log() {
        return log;
    }

    int leaderEpoch() {
        return leadership.epoch();
    }

    @Override
    public PartitionKeys keys() {
        return keys;
    }

    @Override
    public boolean isEnabled() {
        return state.get().enabled();
    }

    @Override
    public Optional<Manifest> manifest() {
        // Read first: a later local start offset may be the result of local retention.
        long localStart = log.startOffset();
        State current = state.get();
        Manifest known = loaded;
        if (known != null && current.enabled() && known.generation() == current.generation()) {
            return Optional.of(known);
        }
        return current.hasManifest() ? Optional.empty() : Optional.of(Manifest.empty(localStart));
    }

    @Override
    public Optional<String> problem() {
        return stepRetry.problem().or(uploadRetry::problem).or(sweepRetry::problem);
    }

    /** Returns whether closed segments have been waiting for their upload for too long. */
    boolean isBehind(long now) {
        Backlog waiting = backlog;
        return waiting != null && now - waiting.since > BEHIND_MS;
    }

    Optional<TruncatedSegments> truncated() {
        return sweeper.truncated();
    }

    Optional<String> missingObject() {
        return Optional.ofNullable(missing).filter(_ -> isEnabled());
    }

    Optional<TierPolicy.Gap> gap() {
        long localStart = log.startOffset();
        return manifest()
                .filter(_ -> state.get().hasManifest())
                .flatMap(known -> TierPolicy.firstGap(known, localStart));
    }

    @Override
    public Usage usage() {
        Manifest known = manifest().orElse(Manifest.empty(0));
        List<Extent> pending = List.of();
        if (log.isOnline() && isEnabled()) {
            LocalTier local = LocalTier.of(log);
            long closedEnd = local.closedEnd();
            long from = Math.max(known.endOffset(), log.startOffset());
            pending = from >= closedEnd
                    ? pending
                    : local.from(from).stream()
                            .filter(extent -> extent.endOffset() <= closedEnd)
                            .toList();
        }
        return new Usage(log.size(), known.bytes(), known.segments().size(), TierPolicy.bytes(pending), pending.size());
    }

    @Override
    public CompletableFuture<Long> deleteBefore(long offset) {
        Deletion deletion = new Deletion(offset, new CompletableFuture<>());
        deletions.add(deletion);
        if (leadership.hasEnded()) {
            deletion.done.completeExceptionally(leadership.lost());
        }
        host.wake(this);
        return deletion.done;
    }

    @Override
    public void addListener(Runnable changed) {
        listeners.add(changed);
    }

    @Override
    public void removeListener(Runnable changed) {
        listeners.remove(changed);
    }
}
