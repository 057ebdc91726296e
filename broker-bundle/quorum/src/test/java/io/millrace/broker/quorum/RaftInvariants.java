package io.millrace.broker.quorum;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** What holds after every event, whatever goes wrong. */
final class RaftInvariants {

    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String what, Object... values) {
            super(String.format(what, values));
        }
    }

    private record Voted(Uuid voter, long term) {
    }

    /** @param term of the leader that committed it */
    private record Committed(Entry entry, long term) {
    }

    private final Map<Long, Uuid> leaders = new HashMap<>();
    private final Map<Voted, Uuid> votes = new HashMap<>();
    /** The first one is in the founder's snapshot. */
    private final List<Committed> history = new ArrayList<>(Arrays.asList(null, null));
    private final Map<Long, Long> states = new HashMap<>();
    /** By process: after a start everything is looked at again. */
    private final Map<Raft, Long> checked = new HashMap<>();

    /** A message leaves a member, so that others rely on it. */
    void sent(Member from, Member to, Message message) {
        if (message instanceof Message.Vote vote && vote.isGranted() && vote.election() != Message.Election.TRIAL) {
            oneVoteATerm(from.id(), vote.term(), to.id());
        } else if (message instanceof Message.VoteRequest request && request.election() != Message.Election.TRIAL) {
            oneVoteATerm(from.id(), request.term(), from.id());
        }
    }

    /** A member has taken in events. */
    void decided(SimulatedMember member) {
        Raft raft = member.raft();
        raft.leadership().ifPresent(_ -> {
            Uuid leader = leaders.putIfAbsent(raft.term(), member.self.id());
            if (leader == null) {
                hasAllThatWasCommitted(member);
            } else if (!leader.equals(member.self.id())) {
                throw new Violation("term %d has two leaders, one is %s", raft.term(), member);
            }
        });
        committed(member);
    }

    void noLeaseOutlivesItsTerm(SimulatedMember member, List<SimulatedMember> all) {
        if (member.raft().leadership().isPresent()) {
            for (SimulatedMember former : all) {
                if (former.raft() != null && former.raft().term() < member.raft().term() && former.hasLease()) {
                    throw new Violation("%s still has a lease while %s leads", former, member);
                }
            }
        }
    }

    private void oneVoteATerm(Uuid voter, long term, Uuid candidate) {
        Uuid before = votes.putIfAbsent(new Voted(voter, term), candidate);
        if (before != null && !before.equals(candidate)) {
            throw new Violation("%s voted twice in term %d", voter, term);
        }
    }

    private void hasAllThatWasCommitted(SimulatedMember leader) {
        RaftLog log = leader.raft().log();
        for (long index = committed(); index > log.snapshot().index(); index--) {
            Committed committed = history.get((int) index);
            if (committed.term() < leader.raft().term() && log.term(index) != committed.entry().term()) {
                throw new Violation("%s leads without entry %d, which was committed", leader, index);
            }
        }
    }

    /** A member may have heard that more is committed. */
    void committed(SimulatedMember member) {
        Raft raft = member.raft();
        RaftLog log = raft.log();
        if (log.last() < raft.committed()) {
            throw new Violation("%s lacks what it knows to be committed", member);
        }
        long from = Math.max(checked.getOrDefault(raft, 0L), log.snapshot().index());
        for (long index = from + 1; index <= raft.committed(); index++) {
            Entry entry = log.entry(index);
            if (index == history.size()) {
                history.add(new Committed(entry, raft.term()));
            } else if (index > history.size()) {
                throw new Violation("%s committed %d before anybody committed %d", member, index, history.size());
            }
            Entry committed = history.get((int) index).entry();
            if (entry.term() != committed.term() || !Arrays.equals(entry.bytes(), committed.bytes())) {
                throw new Violation("entry %d of %s is not the one that was committed", index, member);
            }
        }
        checked.put(raft, raft.committed());
    }

    /** A member's machine was given the next entry, or a snapshot. */
    void applied(SimulatedMember member, long index, long state) {
        Long before = states.putIfAbsent(index, state);
        if (before != null && before != state) {
            throw new Violation("%s is in another state after entry %d than others were", member, index);
        }
    }

    long committed() {
        return history.size() - 1L;
    }
}
