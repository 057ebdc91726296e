package io.millrace.broker.replica;

import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.CommitTracker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;

/**
 * A leader replica on this node, for one leader epoch: connects the log and the followers to {@link LeaderState}.
 * Thread-safe.
 */
final class LeaderReplica implements CommitTracker {

    /** Is notified when a partition has something new for followers. Must be quick and must not block. */
    @FunctionalInterface
    interface Listener {

        /** @param urgent whether a client waits until the followers have it */
        void onUpdate(PartitionId partition, boolean urgent);
    }

    private final PartitionId id;
    private final PartitionLog log;
    private final LongSupplier clock;
    private final Set<LeaderReplica> active;
    private final Set<Listener> followers = new CopyOnWriteArraySet<>();
    /** Why the log could not be read for a follower, by node id. */
    private final Map<Integer, String> readErrors = new ConcurrentHashMap<>();

    private final Runnable logListener = this::onStored;
    private final ReentrantLock lock = new ReentrantLock();
    /** Guarded by {@link #lock}. */
    private final LeaderState state;

    private boolean ended;
    private boolean isActive;
    private volatile boolean isLatestOffsetKnown;
    private volatile boolean announcesHighWatermarks;

    private LeaderReplica(
            PartitionId id, PartitionLog log, LongSupplier clock, Set<LeaderReplica> active, LeaderState state) {
        this.id = id;
        this.log = log;
        this.clock = clock;
        this.active = active;
        this.state = state;
    }

    /**
     * @param highWatermark the last high watermark that this node knew
     * @param clock milliseconds from any origin
     * @param active a concurrent set, in which the leader keeps itself for as long as it needs {@link #proposeIsrChange}
     *     or its log is offline
     */
    static LeaderReplica begin(
            int self,
            PartitionId id,
            PartitionAssignment assigned,
            PartitionLog log,
            long highWatermark,
            long maxLagMs,
            LongSupplier clock,
            Set<LeaderReplica> active) {
        // A log whose disk is missing has no offsets. The node still leads it, and resigns as soon as another node can
        // lead.
        boolean isOnline = log.isOnline();
        long known = isOnline ? Math.max(highWatermark, log.startOffset()) : 0;
        LeaderState state = new LeaderState(
                self, assigned, isOnline ? log.endOffset() : 0, log.storedOffset(), known, maxLagMs, clock.getAsLong());
        LeaderReplica leader = new LeaderReplica(id, log, clock, active, state);
        log.lead(state.leaderEpoch(), leader, state.highWatermark());
        log.addListener(leader.logListener);
        // Pick up whatever has reached the disk meanwhile.
        leader.updateState(() -> {});
        return leader;
    }

    PartitionLog log() {
        return log;
    }

    int leaderEpoch() {
        return state.leaderEpoch();
    }

    void update(PartitionAssignment next) {
        updateState(() -> state.update(next, clock.getAsLong()));
    }

    void addListener(Listener follower) {
        followers.add(follower);
    }

    /** Notifies the listeners of each new high watermark from now on, because consumers read from a follower. */
    void announceHighWatermarks() {
        announcesHighWatermarks = true;
    }

    long followerLogStartOffset(int follower) {
        lock.lock();
        try {
            return state.logStartOffset(follower);
        } finally {
            lock.unlock();
        }
    }

    Optional<String> readError(int follower) {
        return Optional.ofNullable(readErrors.get(follower));
    }

    /** Returns whether the read before this one had worked. */
    boolean setReadError(int follower, String error) {
        return readErrors.put(follower, error) == null;
    }

    void clearReadError(int follower) {
        readErrors.remove(follower);
    }

    void removeListener(Listener follower) {
        followers.remove(follower);
    }

    @Override
    public void checkMinIsr() {
        lock.lock();
        try {
            if (!state.canAcknowledge()) {
                throw Errors.NOT_ENOUGH_REPLICAS.exception(
                        log.topicPartition() + " has too few in-sync replicas for acks=all (min.insync.replicas)");
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean hasOtherCompleteReplica() {
        lock.lock();
        try {
            return state.hasOtherCompleteReplica();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isLatestOffsetKnown() {
        return isLatestOffsetKnown;
    }

    @Override
    public void appended(boolean awaited) {
        updateState(() -> state.appended(log.endOffset(), awaited, clock.getAsLong()));
        followers.forEach(follower -> follower.onUpdate(id, awaited));
    }

    @Override
    public void startMoved() {
        followers.forEach(follower -> follower.onUpdate(id, true));
    }

    /** Called when more of the log may be on stable storage. */
    private void onStored() {
        updateState(() -> {});
    }

    /** Records the progress and the log start offset of a follower whose log is a prefix of this one. */
    void fetched(FollowerFetch fetch, long start) {
        updateState(() -> {
            state.updateLogStartOffset(fetch.replica(), start);
            state.fetched(fetch, clock.getAsLong());
        });
    }

    /** @see io.millrace.broker.metadata.ReplicaRoles#onRecordsDeleted */
    CompletableFuture<Errors> deleted(long offset) {
        CompletableFuture<Errors> future = new CompletableFuture<>();
        updateState(() -> state.awaitDeleted(offset, future::complete));
        followers.forEach(follower -> follower.onUpdate(id, true));
        return future;
    }

    private void updateState(Runnable change) {
        List<Runnable> due;
        long readable;
        boolean isKnown;
        long before;
        lock.lock();
        try {
            before = state.highWatermark();
            change.run();
            if (!ended) {
                state.journaled(log.storedOffset(), clock.getAsLong());
            }
            readable = state.highWatermark();
            isKnown = state.latestOffset().isPresent();
            due = state.due();
            setActive(!ended);
        } finally {
            lock.unlock();
        }
        log.allowReads(this, readable);
        // Set this afterwards, so that a thread that sees the flag also sees the high watermark.
        isLatestOffsetKnown = isKnown;
        due.forEach(Runnable::run);
        if (announcesHighWatermarks && readable > before) {
            followers.forEach(follower -> follower.onUpdate(id, true));
        }
    }

    private void setActive(boolean wanted) {
        if (wanted != isActive) {
            isActive = wanted;
            if (wanted) {
                active.add(this);
            } else {
                active.remove(this);
            }
        }
    }

    boolean countsForHighWatermark(int follower) {
        lock.lock();
        try {
            return state.countsForHighWatermark(follower, clock.getAsLong());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the state that is sent to a follower along with the records. */
    FetchResult fetchResult(EpochEnd diverging) {
        lock.lock();
        try {
            return new FetchResult(
                    log.startOffset(),
                    state.highWatermark(),
                    state.awaited(),
                    diverging,
                    log.config().tiered());
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void await(long offset) throws InterruptedException {
        CompletableFuture<Errors> future = new CompletableFuture<>();
        if (!whenCommitted(offset, future::complete)) {
            future.complete(isCommitted(offset) ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER);
        }
        try {
            if (future.get() != Errors.NONE) {
                throw new NotLeaderOrFollowerException(log.topicPartition()
                        + ": leadership was lost, so it is unknown whether records were committed before offset "
                        + offset);
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean isCommitted(long offset) {
        lock.lock();
        try {
            return state.committed() >= offset;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean whenCommitted(long offset, Runnable callback) {
        return whenCommitted(offset, _ -> callback.run());
    }

    private boolean whenCommitted(long offset, Consumer<Errors> callback) {
        lock.lock();
        try {
            if (ended || state.committed() >= offset) {
                return false;
            }
            state.await(offset, callback);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the ISR change to request, if one is needed. {@link #onIsrChangeResponse} must follow. */
    Optional<IsrChangeRequest> proposeIsrChange() {
        if (!log.isOnline()) {
            // Without the log it is impossible to know which followers have caught up.
            return Optional.empty();
        }
        lock.lock();
        try {
            Optional<IsrChangeRequest> request = state.proposeIsrChange(clock.getAsLong());
            if (state.isCalm() && log.isOnline()) {
                setActive(false);
            }
            return request;
        } finally {
            lock.unlock();
        }
    }

    void onIsrChangeResponse(IsrChangeRequest request, Errors error) {
        updateState(() -> state.onIsrChangeResponse(request, error));
    }

    /**
     * Ends leadership and fails all waiting requests.
     *
     * @return the high watermark
     */
    long end() {
        log.removeListener(logListener);
        updateState(() -> {
            ended = true;
            state.end();
        });
        return state.highWatermark();
    }
}
