package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.quorum.Message.CandidateLog;
import io.millrace.broker.quorum.Message.Election;
import io.millrace.broker.quorum.MessageCodec.Packet;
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

    private final Raft raft = new Raft(
            SELF,
            Settings.DEFAULT,
            new Rules(),
            new Random(1),
            new ElectionState(1, null).withIncomplete(true),
            new RaftLog(
                    new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]),
                    new EntryBatch(1, 1, List.of()),
                    new Rules()),
            0,
            Map.of(),
            0);

    /** Returns the message as sent by a release that does not write the last bytes. */
    private static Message without(int lastBytes, Message message) {
        byte[] frame = MessageCodec.encode(new Packet(SELF.id(), OTHER, message));
        return MessageCodec.decode(Frame.of(Arrays.copyOfRange(frame, Frame.HEADER_SIZE, frame.length - lastBytes))
                        .array())
                .message();
    }

    private Message responseTo(Message message) {
        raft.receive(OTHER, message, 10_000);
        Effects effects = raft.effects(10_000);
        raft.onPersisted(raft.fsyncHeartbeats(), 10_000);
        return effects.messages().getLast().message();
    }

    @Test
    void anIncompleteMemberDeniesItsVoteToACandidateOfAnEarlierRelease() {
        Message request = new Message.VoteRequest(2, Election.VOTE, 1, 1, CandidateLog.TRUSTED, 0);
        assertThat(responseTo(without(1 + Long.BYTES, request)))
                .isEqualTo(new Message.VoteResponse(2, Election.VOTE, false, true));
        assertThat(responseTo(request)).isEqualTo(new Message.VoteResponse(2, Election.VOTE, true, true));
    }

    @Test
    void aLeaderWithoutAckStateRepairsUpToItsCommitIndex() {
        responseTo(new Message.AppendEntriesRequest(2, 1, new EntryBatch(1, 1, List.of(Entry.noOp(2))), 3, null));
        assertThat(raft.isIncomplete()).isTrue();
        Entry lost = new Entry(2, Entry.Kind.DATA, new byte[1]);
        responseTo(new Message.AppendEntriesRequest(2, 2, new EntryBatch(2, 2, List.of(lost)), 3, null));
        assertThat(raft.isIncomplete()).isFalse();
    }

    @Test
    void responsesWithoutTheNewFieldsCountAsComplete() {
        assertThat(without(1, new Message.VoteResponse(2, Election.VOTE, true, true)))
                .isEqualTo(new Message.VoteResponse(2, Election.VOTE, true, false));
        assertThat(without(Long.BYTES, new Message.AppendEntriesResponse(2, 3, true, 4, 0, 5)))
                .isEqualTo(new Message.AppendEntriesResponse(2, 3, true, 4, 0, 0));
    }
}
