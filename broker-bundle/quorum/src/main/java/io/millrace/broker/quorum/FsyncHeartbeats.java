package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The heartbeats and heartbeat responses that a member sends while it waits for an fsync. A write can take longer than
 * the election timeout. Without them the others would elect a new leader, whose disk may be just as slow, and so on
 * forever. Thread-safe.
 */
final class FsyncHeartbeats {

    private static final long NEVER = Long.MIN_VALUE;

    private final long term;
    private final Uuid leader;
    private final List<Envelope> heartbeats;
    private volatile long lastResponseAt = NEVER;

    /**
     * @param leader the leader that the member follows; null if there is none
     * @param heartbeats the messages that it repeats at the heartbeat interval if it is the leader
     */
    FsyncHeartbeats(long term, Uuid leader, List<Envelope> heartbeats) {
        this.term = term;
        this.leader = leader;
        this.heartbeats = heartbeats;
    }

    List<Envelope> heartbeats() {
        return heartbeats;
    }

    /** Returns one of the {@link #heartbeats}, stamped with its send time. */
    static Message stamp(Message heartbeat, long now) {
        long round = Rounds.forHeartbeat(now);
        return switch (heartbeat) {
            case Message.AppendEntriesRequest request ->
                new Message.AppendEntriesRequest(
                        request.term(), round, request.batch(), request.leaderCommit(), request.ackState());
            case Message.InstallSnapshotRequest request ->
                new Message.InstallSnapshotRequest(
                        request.term(),
                        round,
                        request.lastIncludedIndex(),
                        request.lastIncludedTerm(),
                        request.members(),
                        request.size(),
                        request.offset(),
                        request.bytes());
            default -> heartbeat;
        };
    }

    /** Responds to a request that the member will process after the write. The response acknowledges no entries. */
    Optional<Message> respond(Member from, Message message, long now) {
        if ((message instanceof Message.AppendEntriesRequest || message instanceof Message.InstallSnapshotRequest)
                && message.term() == term
                && from.id().equals(leader)) {
            lastResponseAt = now;
            long round = message instanceof Message.AppendEntriesRequest append
                    ? append.round()
                    : ((Message.InstallSnapshotRequest) message).round();
            return Optional.of(new Message.AppendEntriesResponse(term, round, true, 0, 0, 0));
        }
        return Optional.empty();
    }

    /**
     * Returns when the member last responded to that leader. It grants no vote to another member for the minimum
     * election timeout after that.
     */
    long lastContact(Member followed, long known) {
        return followed != null && followed.id().equals(leader) ? Math.max(known, lastResponseAt) : known;
    }
}
