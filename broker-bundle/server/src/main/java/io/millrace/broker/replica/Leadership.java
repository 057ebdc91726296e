package io.millrace.broker.replica;

import io.millrace.broker.control.IsrWish;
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

/** A partition that this node leads, with the log it has and what its followers told. Thread-safe; lets {@link LeaderState} decide. */
final class Leadership implements Commitment {

    /** Hears that there is something new for followers. Quick, does not block. */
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
     * @param highWatermark as this node knew it until now
     * @param clock         in milliseconds from any beginning
     */
    static Leadership begin(int self, PartitionId id, Assigned assigned, PartitionLog log, long highWatermark, long lagLimit, LongSupplier clock) {
        // A log whose disk is missing has no offsets. It is led all the same, to be handed over as soon as another node can have it.
        boolean isThere = log.isOnline();
        long known = isThere ? Math.max(highWatermark, log.startOffset()) : 0;
        LeaderState state = new LeaderState(self, assigned, isThere ? log.endOffset() : 0, log.storedOffset(), known, lagLimit, clock.getAsLong());
        Leadership leadership = new Leadership(id, log, clock, state);
        log.lead(state.leaderEpoch(), leadership, state.highWatermark());
        log.addListener(leadership.moved);
        // What is on the disk by now, whoever asked for it.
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
                throw Errors.NOT_ENOUGH_REPLICAS.exception(log.topicPartition() + " has too few replicas in sync to acknowledge records (min.insync.replicas)");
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

    /** The disk has more, or nothing changed. */
    private void stored() {
        step(() -> { });
    }

    /** A follower whose log is a beginning of this one has so much, from {@code start} on. */
    void fetched(FollowerFetch fetch, long start) {
        step(() -> {
            state.starts(fetch.replica(), start);
            state.fetched(fetch, clock.getAsLong());
        });
    }

    /** @see io.millrace.broker.metadata.ReplicaRoles#deleted */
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
        // After that: whoever sees it finds the end.
        knowsEnd = isKnown;
        due.forEach(Runnable::run);
    }

    /** What a follower is told beside the records. */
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
                throw new NotLeaderOrFollowerException(log.topicPartition() + ": another node may lead it by now, and it is unknown what becomes of records before offset "
                        + offset);
            }
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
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

    /** The ISR to ask for, if another one is right; {@link #answered} follows. */
    Optional<IsrWish> wish() {
        if (!log.isOnline()) {
            // Nobody can tell who has all that this log had.
            return Optional.empty();
        }
        lock.lock();
        try {
            return state.wish(clock.getAsLong());
        } finally {
            lock.unlock();
        }
    }

    void answered(IsrWish wish, Errors error) {
        step(() -> state.answered(wish, error));
    }

    /** Tells all who wait. @return up to where consumers could read */
    long end() {
        log.removeListener(moved);
        step(() -> {
            ended = true;
            state.end();
        });
        return state.highWatermark();
    }
}
