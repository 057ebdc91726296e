package io.millrace.broker.replica;

import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.Commitment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
final class Leadership implements Commitment {

    /** Is notified when a partition has something new for followers. Must be quick and must not block. */
    @FunctionalInterface
    interface News {
        void of(PartitionId partition);
    }

    private final PartitionId id;
    private final PartitionLog log;
    private final LongSupplier clock;
    private final Set<News> followers = new CopyOnWriteArraySet<>();
    private final Runnable moved = this::stored;
    private final ReentrantLock lock = new ReentrantLock();
    /** Guarded by {@link #lock}. */
    private final LeaderState state;
    private boolean ended;
    private volatile boolean knowsEnd;

    private Leadership(PartitionId id, PartitionLog log, LongSupplier clock, LeaderState state) {
        this.id = id;
        this.log = log;
        this.clock = clock;
        this.state = state;
    }

    /**
     * @param highWatermark the last high watermark that this node knew
     * @param clock milliseconds from any origin
     */
    static Leadership begin(int self, PartitionId id, Assigned assigned, PartitionLog log, long highWatermark, long lagLimit, LongSupplier clock) {
        // A log whose disk is missing has no offsets. The node still leads it, and resigns as soon as another node can
        // lead.
        boolean isThere = log.isOnline();
        long known = isThere ? Math.max(highWatermark, log.startOffset()) : 0;
        LeaderState state = new LeaderState(self, assigned, isThere ? log.endOffset() : 0, log.storedOffset(), known, lagLimit, clock.getAsLong());
        Leadership leadership = new Leadership(id, log, clock, state);
        log.lead(state.leaderEpoch(), leadership, state.highWatermark());
        log.addListener(leadership.moved);
        // Pick up whatever has reached the disk meanwhile.
        leadership.step(() -> { });
        return leadership;
    }

    PartitionLog log() {
        return log;
    }

    int epoch() {
        return state.leaderEpoch();
    }

    void follow(Assigned next) {
        step(() -> state.follow(next, clock.getAsLong()));
    }

    void add(News follower) {
        followers.add(follower);
    }

    void remove(News follower) {
        followers.remove(follower);
    }

    @Override
    public void check() {
        lock.lock();
        try {
            if (!state.canAcknowledge()) {
                throw Errors.NOT_ENOUGH_REPLICAS.exception(log.topicPartition() + " has too few in-sync replicas for acks=all (min.insync.replicas)");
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
    public boolean knowsEnd() {
        return knowsEnd;
    }

    @Override
    public void appended(boolean awaited) {
        step(() -> state.appended(log.endOffset(), awaited, clock.getAsLong()));
        followers.forEach(follower -> follower.of(id));
    }

    /** Called when more of the log may be on stable storage. */
    private void stored() {
        step(() -> { });
    }

    /** Records the progress and the log start offset of a follower whose log is a prefix of this one. */
    void fetched(FollowerFetch fetch, long start) {
        step(() -> {
            state.starts(fetch.replica(), start);
            state.fetched(fetch, clock.getAsLong());
        });
    }

    /** @see io.millrace.broker.metadata.ReplicaRoles#onRecordsDeleted */
    CompletableFuture<Errors> deleted(long offset) {
        CompletableFuture<Errors> told = new CompletableFuture<>();
        step(() -> state.awaitDeleted(offset, told::complete));
        followers.forEach(follower -> follower.of(id));
        return told;
    }

    private void step(Runnable change) {
        List<Runnable> due;
        long readable;
        boolean isKnown;
        lock.lock();
        try {
            change.run();
            if (!ended) {
                state.journaled(log.storedOffset(), clock.getAsLong());
            }
            readable = state.highWatermark();
            isKnown = state.latestOffset().isPresent();
            due = state.due();
        } finally {
            lock.unlock();
        }
        log.allowReads(this, readable);
        // Set this afterwards, so that a thread that sees the flag also sees the high watermark.
        knowsEnd = isKnown;
        due.forEach(Runnable::run);
    }

    /** Returns the state that is sent to a follower along with the records. */
    FetchAnswer answer(EpochEnd diverging) {
        lock.lock();
        try {
            return new FetchAnswer(log.startOffset(), state.highWatermark(), state.awaited(), diverging);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void await(long offset) throws InterruptedException {
        CompletableFuture<Errors> told = new CompletableFuture<>();
        if (!whenCommitted(offset, told::complete)) {
            told.complete(isCommitted(offset) ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER);
        }
        try {
            if (told.get() != Errors.NONE) {
                throw new NotLeaderOrFollowerException(log.topicPartition() + ": leadership was lost, so it is unknown whether records were committed before offset "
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
    public boolean whenCommitted(long offset, Runnable then) {
        return whenCommitted(offset, _ -> then.run());
    }

    private boolean whenCommitted(long offset, Consumer<Errors> then) {
        lock.lock();
        try {
            if (ended || state.committed() >= offset) {
                return false;
            }
            state.await(offset, then);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the ISR change to request, if one is needed. {@link #answered} must follow. */
    Optional<IsrChangeRequest> wish() {
        if (!log.isOnline()) {
            // Without the log it is impossible to know which followers have caught up.
            return Optional.empty();
        }
        lock.lock();
        try {
            return state.wish(clock.getAsLong());
        } finally {
            lock.unlock();
        }
    }

    void answered(IsrChangeRequest wish, Errors error) {
        step(() -> state.answered(wish, error));
    }

    /**
     * Ends leadership and fails all waiting requests.
     *
     * @return the high watermark
     */
    long end() {
        log.removeListener(moved);
        step(() -> {
            ended = true;
            state.end();
        });
        return state.highWatermark();
    }
}
