package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class LeadershipTest {

    private static final Member SELF = new Member(1, new Uuid(0, 1), "one:1", true);
    private static final Member OTHER = new Member(2, new Uuid(0, 2), "two:1", true);
    private static final Member THIRD = new Member(3, new Uuid(0, 3), "three:1", true);

    /** Figure 8 of the Raft paper: a leader of term 3 may have a different entry 2, and win the next election. */
    @Test
    void entriesOfOlderTermsAreCommittedWithOneOfTheOwnTermOnly() {
        Stretch left = new Stretch(1, 1, List.of(new Entry(2, Entry.Kind.DATA, new byte[1])));
        RaftLog log = new RaftLog(new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]), left, new Rules());
        Leadership leadership = new Leadership(SELF.id(), 4, Settings.STANDARD, new Rules(), log, 1, 0);
        leadership.onPersisted(3);

        leadership.answered(OTHER, new Message.Appended(4, 1, true, 2, 0, 0), 1);
        assertThat(leadership.committed()).isEqualTo(1);

        leadership.answered(OTHER, new Message.Appended(4, 2, true, 3, 0, 0), 2);
        assertThat(leadership.committed()).isEqualTo(3);
    }

    private static Raft restarted(Map<Uuid, Long> known) {
        Stretch left = new Stretch(1, 1, List.of(Entry.leadership(2)));
        RaftLog log = new RaftLog(new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]), left, new Rules());
        return new Raft(SELF, Settings.STANDARD, new Rules(), new Random(1), new Ballot(2, null), log, 1, known, 0);
    }

    @Test
    void aVoterLearnsFromACandidateThatItIsAnOlderCopy() {
        Raft raft = restarted(Map.of());
        raft.received(OTHER, new Message.VoteRequest(3, Message.Election.REAL, 5, 2, Message.Candidate.SURE, 3), 1_000);
        Effects effects = raft.effects(1_000);
        assertThat(effects.ballot().isIncomplete()).isTrue();
        assertThat(effects.messages()).extracting(Effects.Envelope::message).containsExactly(new Message.Vote(3, Message.Election.REAL, true, true));
    }

    @Test
    void aCandidateThatHadMoreGetsNoVote() {
        Raft raft = restarted(Map.of(OTHER.id(), 3L));
        raft.received(OTHER, new Message.VoteRequest(3, Message.Election.REAL, 2, 2, Message.Candidate.SURE, 0), 1_000);
        assertThat(raft.effects(1_000).messages()).extracting(Effects.Envelope::message).containsExactly(new Message.Vote(3, Message.Election.REAL, false, false));
    }

    @Test
    void whatWasCommittedBeforeARestartIsNotOverwritten() {
        Raft raft = restarted(Map.of(SELF.id(), 2L));
        Message append = new Message.Append(3, 1, new Stretch(1, 1, List.of(Entry.leadership(3))), 1, null);
        assertThatThrownBy(() -> raft.received(OTHER, append, 1)).hasMessageContaining("millrace cluster recover");
        assertThat(raft.log().lastTerm()).isEqualTo(2);
    }

    /** The lease of the leader that it responded to before the restart depends on this. */
    @Test
    void aMemberThatHasJustStartedVotesForNobody() {
        RaftLog log = new RaftLog(new Snapshot(1, 1, new Members(List.of(SELF, OTHER, THIRD)), new byte[0]), new Stretch(1, 1, List.of()), new Rules());
        Raft raft = new Raft(SELF, Settings.STANDARD, new Rules(), new Random(1), new Ballot(1, null), log, 1, Map.of(), 0);
        Message request = new Message.VoteRequest(2, Message.Election.REAL, 1, 1, Message.Candidate.SURE, 0);

        raft.received(OTHER, request, 299);
        assertThat(raft.effects(299).messages()).isEmpty();

        raft.received(OTHER, request, 300);
        assertThat(raft.effects(300).messages()).extracting(Effects.Envelope::message).containsExactly(new Message.Vote(2, Message.Election.REAL, true, false));
    }
}
