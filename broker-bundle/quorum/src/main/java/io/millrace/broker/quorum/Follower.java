package io.millrace.broker.quorum;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The leader's replication state for one other member (Raft's nextIndex and matchIndex). One batch of entries is in
 * flight at a time. Heartbeats in between carry the index that the member should have reached, which detects lost
 * messages.
 */
final class Follower {

    private static final byte[] NOTHING = {};
    /** A slow disk always lags by a write or two. */
    private static final long WRITES_BEHIND = 8;

    private final Settings settings;
    private final Rules rules;
    private final long since;
    private long next;
    private long matched;
    private boolean isBusy;
    /** The round of the last request, and the first round whose rejection is not stale. */
    private long round;
    private long newsSince;
    private long told;
    /** The snapshot being sent with InstallSnapshot, if the member needs entries that were compacted. */
    private Snapshot snapshot;
    private int sent;
    private long heard = -1;
    private long caughtUp = -1;
    /** The leader's last index at some time. A member that reaches it counts as caught up at that time. */
    private long goal;
    private long goalTime;
    /** See {@link Message.AckState}. */
    private long repair;
    private long repairEnd;

    Follower(Settings settings, Rules rules, long next, long now) {
        this.settings = settings;
        this.rules = rules;
        this.next = next;
        this.since = now;
        this.goal = next;
        this.goalTime = now;
    }

    /** Returns the highest index of the leader's log that the member has on stable storage. */
    long matched() {
        return matched;
    }

    /** Returns the time of the last response on the leader's clock; -1 if there was none. */
    long heard() {
        return heard;
    }

    /** Returns when the member was last caught up, on the leader's clock; -1 if never. */
    long caughtUp() {
        return caughtUp;
    }

    boolean isHeard(long now) {
        return now - Math.max(heard, since) <= settings.longestSilence();
    }

    boolean isCaughtUp(long now) {
        return caughtUp >= 0 && now - caughtUp <= WRITES_BEHIND * settings.longestSilence();
    }

    /** Returns whether the member has that entry and was sent a commit index that covers it. */
    boolean knows(long index) {
        return matched >= index && told >= index;
    }

    /**
     * Returns the next AppendEntries or InstallSnapshot request, or null if there is nothing to send.
     *
     * @param end the last index to replicate
     * @param isHeartbeatDue whether to send a request even if nothing is new
     */
    Message next(RaftLog log, long term, long committed, Map<Uuid, Long> voters, long end, boolean isDue, long now) {
        if (snapshot == null && log.term(next - 1) < 0) {
            snapshot = log.snapshot();
            sent = 0;
            isBusy = false;
        }
        if (snapshot != null) {
            return !isBusy || isDue ? piece(term, now) : null;
        }
        boolean hasMore = !isBusy && next <= end;
        if (!hasMore && !isDue && told >= committed) {
            return null;
        }
        Stretch stretch = log.after(next - 1, hasMore ? end : next - 1, settings.pieceSize());
        next = stretch.end() + 1;
        isBusy |= hasMore;
        told = committed;
        round = Rounds.after(round, now);
        return new Message.Append(term, round, stretch, committed, receipt(voters));
    }

    private Message.Receipt receipt(Map<Uuid, Long> voters) {
        return new Message.Receipt(matched, repair, repairEnd, voters);
    }

    /** Returns a plain heartbeat, which is safe to send at any time in this term. */
    Message sign(RaftLog log, long term, long committed) {
        if (snapshot != null) {
            return new Message.Piece(term, 0, snapshot.index(), snapshot.term(), snapshot.members(), snapshot.bytes().length, sent, NOTHING);
        }
        long previous = log.term(matched) < 0 ? log.snapshot().index() : matched;
        return new Message.Append(term, 0, new Stretch(previous, log.term(previous), List.of()), committed, receipt(Map.of()));
    }

    private Message piece(long term, long now) {
        round = Rounds.after(round, now);
        byte[] bytes = isBusy ? NOTHING : Arrays.copyOfRange(snapshot.bytes(), sent, Math.min(snapshot.bytes().length, sent + settings.pieceSize()));
        Message piece = new Message.Piece(term, round, snapshot.index(), snapshot.term(), snapshot.members(), snapshot.bytes().length, sent, bytes);
        sent += bytes.length;
        isBusy = true;
        return piece;
    }

    void answered(Message.Appended answer, RaftLog log, long now) {
        heard = now;
        if (answer.repair() != 0 && answer.repair() != repair) {
            repair = answer.repair();
            repairEnd = log.last();
        }
        if (answer.hasAll()) {
            matched = Math.max(matched, Math.min(answer.index(), log.last()));
            // The response to a plain heartbeat must not restart the snapshot transfer. Otherwise each such response
            // would trigger the first chunk again, for as long as the member is writing.
            if (matched >= (snapshot == null ? next - 1 : snapshot.index())) {
                next = matched + 1;
                snapshot = null;
                isBusy = false;
            }
            if (matched >= goal) {
                caughtUp = matched == log.last() ? now : goalTime;
                goal = log.last();
                goalTime = now;
            }
        } else if (answer.round() >= newsSince && snapshot == null) {
            long agreement = Math.min(next - 1, log.agreement(answer.index(), answer.indexTerm()));
            matched = rules.matchedAfterRefusal(matched, agreement);
            next = Math.max(matched, agreement) + 1;
            isBusy = false;
            newsSince = round + 1;
        }
    }

    void answered(Message.Received answer, long now) {
        heard = now;
        if (snapshot == null || answer.index() != snapshot.index() || answer.received() > snapshot.bytes().length) {
            return;
        }
        if (answer.received() >= sent) {
            sent = answer.received();
            isBusy = false;
        } else if (answer.round() >= newsSince) {
            sent = answer.received();
            isBusy = false;
            newsSince = round + 1;
        }
    }
}
