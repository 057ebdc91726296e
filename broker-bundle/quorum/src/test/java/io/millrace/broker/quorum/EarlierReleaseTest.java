package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.quorum.Message.Candidate;
import io.millrace.broker.quorum.Message.Election;
import io.millrace.broker.quorum.MessageCodec.Letter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests an incomplete member among members of a release that does not know incomplete logs. */
class EarlierReleaseTest {

    private static final Member SELF = new Member(1, new Uuid(0, 1), "one:1", true);
    private static final Member OTHER = new Member(2, new Uuid(0, 2), "two:1", true);
    private static final Member THIRD = new Member(3, new Uuid(0, 3), "three:1", true);

    private final Raft raft = new Raft(SELF, Settings.STANDARD, new Rules(), new Random(1),
            new Ballot(1, null).incomplete(true),
            new RaftLog(new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]),
                    new Stretch(1, 1, List.of()), new Rules()),
            0, Map.of(), 0);

    /** Returns the message as sent by a release that does not write the last bytes. */
    private static Message without(int lastBytes, Message message) {
        byte[] frame = MessageCodec.encode(new Letter(SELF.id(), OTHER, message));
        return MessageCodec.decode(Frame.of(Arrays.copyOfRange(frame, Frame.HEADER, frame.length - lastBytes)).array())
                .message();
    }

    private Message answerTo(Message message) {
        raft.received(OTHER, message, 10_000);
        Effects effects = raft.effects(10_000);
        raft.stored(raft.presence(), 10_000);
        return effects.messages().getLast().message();
    }

    @Test
    void aCandidateThatWouldCountTheVoteFullyDoesNotGetIt() {
        Message request = new Message.VoteRequest(2, Election.REAL, 1, 1, Candidate.SURE, 0);
        assertThat(answerTo(without(1 + Long.BYTES, request))).isEqualTo(new Message.Vote(2, Election.REAL, false, true));
        assertThat(answerTo(request)).isEqualTo(new Message.Vote(2, Election.REAL, true, true));
    }

    @Test
    void aLeaderWithoutReceiptsRepairsUpToItsCommit() {
        answerTo(new Message.Append(2, 1, new Stretch(1, 1, List.of(Entry.leadership(2))), 3, null));
        assertThat(raft.isIncomplete()).isTrue();
        Entry lost = new Entry(2, Entry.Kind.DATA, new byte[1]);
        answerTo(new Message.Append(2, 2, new Stretch(2, 2, List.of(lost)), 3, null));
        assertThat(raft.isIncomplete()).isFalse();
    }

    @Test
    void answersWithoutTheNewFieldsAreOfCompleteMembers() {
        assertThat(without(1, new Message.Vote(2, Election.REAL, true, true)))
                .isEqualTo(new Message.Vote(2, Election.REAL, true, false));
        assertThat(without(Long.BYTES, new Message.Appended(2, 3, true, 4, 0, 5)))
                .isEqualTo(new Message.Appended(2, 3, true, 4, 0, 0));
    }
}
