package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * What a member says while it waits for its disk: that it is there. A write can take longer than others are patient. They would elect somebody else, whose disk may be no
 * quicker, and so on for ever. Thread-safe.
 */
final class Presence {

    private static final long NEVER = Long.MIN_VALUE;

    private final long term;
    private final Uuid leader;
    private final List<Envelope> signs;
    private volatile long promised = NEVER;

    /**
     * @param leader whom the member follows; null if there is none
     * @param signs  what it says as a leader, as often as one has to
     */
    Presence(long term, Uuid leader, List<Envelope> signs) {
        this.term = term;
        this.leader = leader;
        this.signs = signs;
    }

    List<Envelope> signs() {
        return signs;
    }

    /** One of the {@link #signs}, to be sent at that time. */
    static Message stamped(Message sign, long now) {
        long round = Rounds.ofSign(now);
        return switch (sign) {
            case Message.Append it -> new Message.Append(it.term(), round, it.stretch(), it.committed(), it.receipt());
            case Message.Piece it -> new Message.Piece(it.term(), round, it.index(), it.indexTerm(), it.members(), it.size(), it.offset(), it.bytes());
            default -> sign;
        };
    }

    /** To a message that the member itself will hear later. Says nothing of its log. */
    Optional<Message> answer(Member from, Message message, long now) {
        if ((message instanceof Message.Append || message instanceof Message.Piece) && message.term() == term && from.id().equals(leader)) {
            promised = now;
            long round = message instanceof Message.Append append ? append.round() : ((Message.Piece) message).round();
            return Optional.of(new Message.Appended(term, round, true, 0, 0, 0));
        }
        return Optional.empty();
    }

    /** When the leader was told last that the member hears it. Until a while later nobody else gets its vote. */
    long heard(Member followed, long known) {
        return followed != null && followed.id().equals(leader) ? Math.max(known, promised) : known;
    }
}
