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
final class Presence {

    private static final long NEVER = Long.MIN_VALUE;

    private final long term;
    private final Uuid leader;
    private final List<Envelope> signs;
    private volatile long promised = NEVER;

    /**
     * @param leader the leader that the member follows; null if there is none
     * @param heartbeats the messages that it repeats at the heartbeat interval if it is the leader
     */
    Presence(long term, Uuid leader, List<Envelope> signs) {
        this.term = term;
        this.leader = leader;
        this.signs = signs;
    }

    List<Envelope> signs() {
        return signs;
    }

    /** Returns one of the {@link #heartbeats}, stamped with its send time. */
    static Message stamped(Message sign, long now) {
        long round = Rounds.ofSign(now);
        return switch (sign) {
            case Message.Append it -> new Message.Append(it.term(), round, it.stretch(), it.committed(), it.receipt());
            case Message.Piece it -> new Message.Piece(it.term(), round, it.index(), it.indexTerm(), it.members(), it.size(), it.offset(), it.bytes());
            default -> sign;
        };
    }

    /** Responds to a request that the member will process after the write. The response acknowledges no entries. */
    Optional<Message> answer(Member from, Message message, long now) {
        if ((message instanceof Message.Append || message instanceof Message.Piece) && message.term() == term && from.id().equals(leader)) {
            promised = now;
            long round = message instanceof Message.Append append ? append.round() : ((Message.Piece) message).round();
            return Optional.of(new Message.Appended(term, round, true, 0, 0, 0));
        }
        return Optional.empty();
    }

    /**
     * Returns when the member last responded to that leader. It grants no vote to another member for the minimum
     * election timeout after that.
     */
    long heard(Member followed, long known) {
        return followed != null && followed.id().equals(leader) ? Math.max(known, promised) : known;
    }
}
