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
final class ReplicaProgress {

    private static final byte[] EMPTY = {};
    /** A slow disk always lags by a write or two. */
    private static final long MAX_LAG_WRITES = 8;

    private final Settings settings;
    private final Rules rules;
    private final long createdAt;
    private long nextIndex;
    private long matchIndex;
    private boolean isInFlight;
    /** The round of the last request, and the first round whose rejection is not stale. */
    private long round;

    private long firstFreshRound;
    private long sentCommitIndex;
    /** The snapshot being sent with InstallSnapshot, if the member needs entries that were compacted. */
    private Snapshot snapshot;

    private int snapshotOffset;
    private long lastContact = -1;
    private long lastCaughtUp = -1;
    /** The leader's last index at some time. A member that reaches it counts as caught up at that time. */
    private long catchUpIndex;

    private long catchUpTime;
    /** See {@link Message.AckState}. */
    private long repairId;

    private long repairEndIndex;

    ReplicaProgress(Settings settings, Rules rules, long nextIndex, long now) {
        this.settings = settings;
        this.rules = rules;
        this.nextIndex = nextIndex;
        this.createdAt = now;
        this.catchUpIndex = nextIndex;
        this.catchUpTime = now;
    }

    /** Returns the highest index of the leader's log that the member has on stable storage. */
    long matchIndex() {
        return matchIndex;
    }

    /** Returns the time of the last response on the leader's clock; -1 if there was none. */
    long lastContact() {
        return lastContact;
    }

    /** Returns when the member was last caught up, on the leader's clock; -1 if never. */
    long lastCaughtUp() {
        return lastCaughtUp;
    }

    boolean isResponsive(long now) {
        return now - Math.max(lastContact, createdAt) <= settings.maxElectionTimeout();
    }

    boolean isCaughtUp(long now) {
        return lastCaughtUp >= 0 && now - lastCaughtUp <= MAX_LAG_WRITES * settings.maxElectionTimeout();
    }

    /** Returns whether the member has that entry and was sent a commit index that covers it. */
    boolean knowsCommitted(long index) {
        return matchIndex >= index && sentCommitIndex >= index;
    }

    /**
     * Returns the next AppendEntries or InstallSnapshot request, or null if there is nothing to send.
     *
     * @param end the last index to replicate
     * @param isHeartbeatDue whether to send a request even if nothing is new
     */
    Message nextRequest(
            RaftLog log,
            long term,
            long commitIndex,
            Map<Uuid, Long> voters,
            long end,
            boolean isHeartbeatDue,
            long now) {
        if (snapshot == null && log.term(nextIndex - 1) < 0) {
            snapshot = log.snapshot();
            snapshotOffset = 0;
            isInFlight = false;
        }
        if (snapshot != null) {
            return !isInFlight || isHeartbeatDue ? nextSnapshotChunk(term, now) : null;
        }
        boolean hasMore = !isInFlight && nextIndex <= end;
        if (!hasMore && !isHeartbeatDue && sentCommitIndex >= commitIndex) {
            return null;
        }
        EntryBatch batch = log.entriesAfter(nextIndex - 1, hasMore ? end : nextIndex - 1, settings.chunkSize());
        nextIndex = batch.lastIndex() + 1;
        isInFlight |= hasMore;
        sentCommitIndex = commitIndex;
        round = Rounds.after(round, now);
        return new Message.AppendEntriesRequest(term, round, batch, commitIndex, ackState(voters));
    }

    private Message.AckState ackState(Map<Uuid, Long> voters) {
        return new Message.AckState(matchIndex, repairId, repairEndIndex, voters);
    }

    /** Returns a plain heartbeat, which is safe to send at any time in this term. */
    Message heartbeat(RaftLog log, long term, long commitIndex) {
        if (snapshot != null) {
            return new Message.InstallSnapshotRequest(
                    term,
                    0,
                    snapshot.index(),
                    snapshot.term(),
                    snapshot.members(),
                    snapshot.bytes().length,
                    snapshotOffset,
                    EMPTY);
        }
        long prevLogIndex = log.term(matchIndex) < 0 ? log.snapshot().index() : matchIndex;
        return new Message.AppendEntriesRequest(
                term,
                0,
                new EntryBatch(prevLogIndex, log.term(prevLogIndex), List.of()),
                commitIndex,
                ackState(Map.of()));
    }

    private Message nextSnapshotChunk(long term, long now) {
        round = Rounds.after(round, now);
        byte[] bytes = isInFlight
                ? EMPTY
                : Arrays.copyOfRange(
                        snapshot.bytes(),
                        snapshotOffset,
                        Math.min(snapshot.bytes().length, snapshotOffset + settings.chunkSize()));
        Message request = new Message.InstallSnapshotRequest(
                term,
                round,
                snapshot.index(),
                snapshot.term(),
                snapshot.members(),
                snapshot.bytes().length,
                snapshotOffset,
                bytes);
        snapshotOffset += bytes.length;
        isInFlight = true;
        return request;
    }

    void onResponse(Message.AppendEntriesResponse response, RaftLog log, long now) {
        lastContact = now;
        if (response.repairId() != 0 && response.repairId() != repairId) {
            repairId = response.repairId();
            repairEndIndex = log.lastIndex();
        }
        if (response.success()) {
            matchIndex = Math.max(matchIndex, Math.min(response.index(), log.lastIndex()));
            // The response to a plain heartbeat must not restart the snapshot transfer. Otherwise each such response
            // would trigger the first chunk again, for as long as the member is writing.
            if (matchIndex >= (snapshot == null ? nextIndex - 1 : snapshot.index())) {
                nextIndex = matchIndex + 1;
                snapshot = null;
                isInFlight = false;
            }
            if (matchIndex >= catchUpIndex) {
                lastCaughtUp = matchIndex == log.lastIndex() ? now : catchUpTime;
                catchUpIndex = log.lastIndex();
                catchUpTime = now;
            }
        } else if (response.round() >= firstFreshRound && snapshot == null) {
            long possibleMatch = Math.min(nextIndex - 1, log.findPossibleMatch(response.index(), response.indexTerm()));
            matchIndex = rules.matchIndexAfterRejection(matchIndex, possibleMatch);
            nextIndex = Math.max(matchIndex, possibleMatch) + 1;
            isInFlight = false;
            firstFreshRound = round + 1;
        }
    }

    void onResponse(Message.InstallSnapshotResponse response, long now) {
        lastContact = now;
        if (snapshot == null
                || response.index() != snapshot.index()
                || response.bytesReceived() > snapshot.bytes().length) {
            return;
        }
        if (response.bytesReceived() >= snapshotOffset) {
            snapshotOffset = response.bytesReceived();
            isInFlight = false;
        } else if (response.round() >= firstFreshRound) {
            snapshotOffset = response.bytesReceived();
            isInFlight = false;
            firstFreshRound = round + 1;
        }
    }
}
