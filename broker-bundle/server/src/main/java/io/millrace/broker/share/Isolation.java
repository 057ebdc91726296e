package io.millrace.broker.share;

import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Makes a record's last attempt the only record that one member holds, in all partitions and on all nodes. While a last
 * attempt is due, the member gets no other records, and the other nodes are asked to {@linkplain MemberPauses pause} it.
 * It gets the record once it holds nothing anywhere. If two nodes have a last attempt, the lower id goes first.
 * Thread-safe.
 */
final class Isolation {

    /** How often a member that has to wait is checked. */
    static final long CHECK_MS = 20;

    private static final long RENEW_MS = MemberPauses.LEASE_MS / 5;

    /** What the member may get now. */
    enum Turn {
        /** Any records except last attempts. */
        SHARED,
        /** One last attempt. */
        ALONE,
        WAIT
    }

    private final ShareSession session;
    private final ShareContext context;
    /** Guards the fields below, and makes a turn and its acquisition one step for the other nodes. */
    private final ReentrantLock lock = new ReentrantLock();

    /** The partition with the last attempt that the member waits for or holds; null if there is none. */
    private ActivePartition partition;
    /** When the member last asked for it, in ticks. */
    private long askedAt;

    private boolean pausing;
    /** Until then the other nodes have paused the member, which holds none of their records. In ticks. */
    private long drainedUntil = Long.MIN_VALUE;

    Isolation(ShareSession session, ShareContext context) {
        this.session = session;
        this.context = context;
    }

    /** Runs a step that decides on, or depends on, the records that the member holds. */
    boolean exclusively(BooleanSupplier step) {
        lock.lock();
        try {
            return step.getAsBoolean();
        } finally {
            lock.unlock();
        }
    }

    /** Must be called, and acted on, within {@link #exclusively}. */
    Turn turn(List<ActivePartition> ready) {
        if (holdsLastAttempt()) {
            return Turn.WAIT;
        }
        partition = ready.stream()
                .filter(ActivePartition::isLastAttemptDue)
                .findFirst()
                .orElse(null);
        int pausedBy = context.pauses().pausedBy(session.group.id, session.member);
        if (partition == null) {
            return pausedBy == MemberPauses.NOBODY ? Turn.SHARED : Turn.WAIT;
        }
        askedAt = context.now().ticks();
        boolean onlyNode = context.pauses().otherNodes().isEmpty();
        if (!onlyNode && !pausing) {
            pausing = true;
            Thread.ofVirtual()
                    .name("last attempts of share group " + session.group.id)
                    .start(this::pauseElsewhere);
        }
        return (onlyNode || askedAt < drainedUntil)
                        && pausedBy > context.metadata().self().id()
                        && !session.holdsRecords()
                ? Turn.ALONE
                : Turn.WAIT;
    }

    /** Returns the partition of an {@link Turn#ALONE} turn. */
    ActivePartition partition() {
        return partition;
    }

    private boolean holdsLastAttempt() {
        return partition != null
                && !partition.isClosed()
                && partition.query(state -> state.holdsLastAttempt(session.member));
    }

    private void pauseElsewhere() {
        MemberPauses.Pause pause = context.pauses().newPause(session.group.id, session.member);
        long renewAt = Long.MIN_VALUE;
        try {
            while (exclusively(this::keepsPausing)) {
                long now = context.now().ticks();
                // Only a member that is fetching needs to learn quickly that it has drained.
                if (now >= renewAt || exclusively(() -> now >= drainedUntil && now - askedAt <= 2 * CHECK_MS)) {
                    boolean drained = context.pauses().request(pause, MemberPauses.LEASE_MS);
                    renewAt = now + RENEW_MS;
                    exclusively(() -> {
                        drainedUntil = drained ? now + MemberPauses.LEASE_MS / 2 : Long.MIN_VALUE;
                        return drained;
                    });
                }
                Thread.sleep(CHECK_MS);
            }
            context.pauses().request(pause, 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean keepsPausing() {
        pausing = !session.isClosed()
                && partition != null
                && (holdsLastAttempt()
                        || (partition.isLastAttemptDue()
                                && context.now().ticks() - askedAt
                                        < session.group.settings().queue().lockMs()));
        if (!pausing) {
            drainedUntil = Long.MIN_VALUE;
        }
        return pausing;
    }
}
