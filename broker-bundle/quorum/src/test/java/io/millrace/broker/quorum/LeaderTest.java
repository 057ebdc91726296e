package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class LeaderTest {

    private static final Member SELF = new Member(1, new Uuid(0, 1), "one:1", true);
    private static final Member OTHER = new Member(2, new Uuid(0, 2), "two:1", true);
    private static final Member THIRD = new Member(3, new Uuid(0, 3), "three:1", true);

    /** Figure 8 of the Raft paper: a leader of term 3 may have a different entry 2, and win the next election. */
    @Test
    void theCommitIndexAdvancesOnlyWithAnEntryOfTheCurrentTerm() {
        EntryBatch existing = new EntryBatch(1, 1, List.of(new Entry(2, Entry.Kind.DATA, new byte[1])));
        RaftLog log = new RaftLog(
                new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]), existing, new Rules());
        Leader leader = new Leader(SELF.id(), 4, Settings.DEFAULT, new Rules(), log, 1, 0);
        leader.onPersisted(3);

        leader.onResponse(OTHER, new Message.AppendEntriesResponse(4, 1, true, 2, 0, 0), 1);
        assertThat(leader.commitIndex()).isEqualTo(1);

        leader.onResponse(OTHER, new Message.AppendEntriesResponse(4, 2, true, 3, 0, 0), 2);
        assertThat(leader.commitIndex()).isEqualTo(3);
    }

    private static Raft restarted(Map<Uuid, Long> known) {
        EntryBatch existing = new EntryBatch(1, 1, List.of(Entry.noOp(2)));
        RaftLog log = new RaftLog(
                new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]), existing, new Rules());
        return new Raft(
                SELF, Settings.DEFAULT, new Rules(), new Random(1), new ElectionState(2, null), log, 1, known, 0);
    }

    @Test
    void aVoterLearnsFromACandidateThatItsLogIsStale() {
        Raft raft = restarted(Map.of());
        raft.receive(
                OTHER, new Message.VoteRequest(3, Message.Election.VOTE, 5, 2, Message.CandidateLog.TRUSTED, 3), 1_000);
        Effects effects = raft.effects(1_000);
        assertThat(effects.electionState().isIncomplete()).isTrue();
        assertThat(effects.messages())
                .extracting(Effects.Envelope::message)
                .containsExactly(new Message.VoteResponse(3, Message.Election.VOTE, true, true));
    }

    @Test
    void aCandidateThatLostAcknowledgedEntriesGetsNoVote() {
        Raft raft = restarted(Map.of(OTHER.id(), 3L));
        raft.receive(
                OTHER, new Message.VoteRequest(3, Message.Election.VOTE, 2, 2, Message.CandidateLog.TRUSTED, 0), 1_000);
        assertThat(raft.effects(1_000).messages())
                .extracting(Effects.Envelope::message)
                .containsExactly(new Message.VoteResponse(3, Message.Election.VOTE, false, false));
    }

    @Test
    void entriesCommittedBeforeARestartAreNotOverwritten() {
        Raft raft = restarted(Map.of(SELF.id(), 2L));
        Message append = new Message.AppendEntriesRequest(3, 1, new EntryBatch(1, 1, List.of(Entry.noOp(3))), 1, null);
        assertThatThrownBy(() -> raft.receive(OTHER, append, 1)).hasMessageContaining("millrace cluster recover");
        assertThat(raft.log().lastTerm()).isEqualTo(2);
    }

    /** The lease of the leader that it responded to before the restart depends on this. */
    @Test
    void aMemberGrantsNoVoteForOneElectionTimeoutAfterItStarts() {
        RaftLog log = new RaftLog(
                new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]),
                new EntryBatch(1, 1, List.of()),
                new Rules());
        Raft raft = new Raft(
                SELF, Settings.DEFAULT, new Rules(), new Random(1), new ElectionState(1, null), log, 1, Map.of(), 0);
        Message request = new Message.VoteRequest(2, Message.Election.VOTE, 1, 1, Message.CandidateLog.TRUSTED, 0);

        raft.receive(OTHER, request, 299);
        assertThat(raft.effects(299).messages()).isEmpty();

        raft.receive(OTHER, request, 300);
        assertThat(raft.effects(300).messages())
                .extracting(Effects.Envelope::message)
                .containsExactly(new Message.VoteResponse(2, Message.Election.VOTE, true, false));
    }
}
