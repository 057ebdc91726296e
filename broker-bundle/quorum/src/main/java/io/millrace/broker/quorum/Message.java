package io.millrace.broker.quorum;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/** What members tell each other. The term is the sender's, and one that is newer than the receiver's ends whatever the receiver is. */
sealed interface Message {

    long term();

    /** How serious a candidate is. */
    enum Election {
        /** Would I be elected in that term? Disturbs nobody, so that whoever was cut off and comes back does not, either. */
        TRIAL,
        REAL,
        /** The leader itself asked for it. */
        HANDOVER
    }

    /** What a candidate knows of itself. */
    enum Candidate {
        /** It would count the vote of an incomplete member as a full one. */
        EARLIER_RELEASE,
        SURE,
        /** Its log is incomplete, or no other voter would notice if it were: it wants what is {@link Missing}. */
        UNSURE
    }

    /**
     * @param last        index of the candidate's last entry
     * @param receiverHad up to where the candidate knows that the receiver has acknowledged committed entries
     */
    record VoteRequest(long term, Election election, long last, long lastTerm, Candidate candidate, long receiverHad) implements Message {
    }

    /**
     * @param term         of a trial's consent the one that was asked about; else the voter's own
     * @param isIncomplete whether the voter may have lost entries, so that its vote counts only in a unanimous election
     */
    record Vote(long term, Election election, boolean isGranted, boolean isIncomplete) implements Message {
    }

    /** Entries that follow the end of a candidate's log, from a member that refuses it for lacking them. */
    record Missing(long term, Stretch stretch) implements Message {
    }

    /**
     * What a leader knows of the follower's log.
     *
     * @param matched   up to where the follower acknowledged it
     * @param repair    the last {@link Appended#repair} that the leader got; 0 if none
     * @param repairEnd where the leader's log ended then, which covers all that the follower can have lost
     * @param voters    up to where each has acknowledged committed entries
     */
    record Receipt(long matched, long repair, long repairEnd, Map<Uuid, Long> voters) {
    }

    /** A follower's reply to its leader. */
    sealed interface Answer extends Message {

        /** Of the message that is answered; 0 if unknown. */
        long round();
    }

    /**
     * Entries, or just a sign of life.
     *
     * @param round   rises with every message to that follower, which returns it with the answer; see {@link Rounds}
     * @param receipt null from a leader of an earlier release
     */
    record Append(long term, long round, Stretch stretch, long committed, Receipt receipt) implements Message {
    }

    /**
     * @param hasAll whether the follower has the leader's log up to {@code index} on stable storage; else that is where the logs may agree
     * @param indexTerm term of that entry in the follower's log
     * @param repair a random number as long as the follower's log is incomplete, else 0
     */
    record Appended(long term, long round, boolean hasAll, long index, long indexTerm, long repair) implements Answer {
    }

    /**
     * Of the leader's snapshot, for whom the log does not reach back far enough.
     *
     * @param size   of the whole snapshot
     * @param offset of these bytes in it
     */
    record Piece(long term, long round, long index, long indexTerm, Members members, int size, int offset, byte[] bytes) implements Message {
    }

    /** @param received how much of the snapshot is there, without gaps */
    record Received(long term, long round, long index, int received) implements Answer {
    }

    /** The receiver is to be elected at once. */
    record TakeOver(long term) implements Message {
    }

    /** Asks the leader, which does it or drops it: whoever wishes something asks again until it is so. */
    sealed interface Wish extends Message {
        @Override
        default long term() {
            return 0;
        }
    }

    /** @param entry with its tag */
    record Propose(byte[] entry) implements Wish {
    }

    record Admit(Member member) implements Wish {
    }

    record Remove(int node) implements Wish {
    }

    /** The node's member is to be a learner. */
    record Demote(int node) implements Wish {
    }
}
