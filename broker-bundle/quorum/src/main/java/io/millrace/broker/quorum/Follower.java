package io.millrace.broker.quorum;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * What a leader knows of another member, and has sent it. Entries leave when the former ones were confirmed; signs of life between them name the entry that
 * should be there by now, and so find out what was lost.
 */
final class Follower {

    private static final byte[] NOTHING = {};
    /** A slow disk is always a write or two behind. */
    private static final long WRITES_BEHIND = 8;

    private final Settings settings;
    private final Rules rules;
    private final long since;
    private long next;
    private long matched;
    private boolean isBusy;
    /** Of the last message; and the first one whose refusal is news. */
    private long round;
    private long newsSince;
    private long told;
    /** What it is being given, if the log does not reach back far enough. */
    private Snapshot snapshot;
    private int sent;
    private long heard = -1;
    private long caughtUp = -1;
    /** The end of the leader's log at some time: who reaches it was caught up then, however much came since. */
    private long goal;
    private long goalTime;
    /** As in {@link Message.Receipt}. */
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

    /** Up to where it has the leader's log on stable storage. */
    long matched() {
        return matched;
    }

    /** In the leader's time; -1 if never. */
    long heard() {
        return heard;
    }

    /** In the leader's time; -1 if never. */
    long caughtUp() {
        return caughtUp;
    }

    boolean isHeard(long now) {
        return now - Math.max(heard, since) <= settings.longestSilence();
    }

    boolean isCaughtUp(long now) {
        return caughtUp >= 0 && now - caughtUp <= WRITES_BEHIND * settings.longestSilence();
    }

    /** Whether it has that entry and was told that it is committed. */
    boolean knows(long index) {
        return matched >= index && told >= index;
    }

    /**
     * @param end   of what it is to have
     * @param isDue whether it is to hear something in any case
     * @return null if there is nothing to say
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

    /** Nothing but a sign of life, which can be sent at any time in this term. */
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
            // A mere sign of life must not begin the snapshot anew: its first piece would be answered by the next sign, for as long as the member writes.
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
