package io.millrace.broker.quorum;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** Raft's safety properties, which must hold after every event, under any fault. */
final class RaftInvariants {

    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String format, Object... values) {
            super(String.format(format, values));
        }
    }

    private record Voted(Uuid voter, long term) {}

    /** @param term the term of the leader that committed it */
    private record Committed(Entry entry, long term) {}

    private final Map<Long, Uuid> leaders = new HashMap<>();
    private final Map<Voted, Uuid> votes = new HashMap<>();
    /** Indexed by log index. Entry 1 is in the bootstrap snapshot. */
    private final List<Committed> history = new ArrayList<>(Arrays.asList(null, null));

    private final Map<Long, Long> states = new HashMap<>();
    /** The last checked index per process, so that everything is checked again after a restart. */
    private final Map<Raft, Long> checked = new HashMap<>();

    /** Checks a message as it is sent, because other members rely on it from then on. */
    void onSend(Member from, Member to, Message message) {
        if (message instanceof Message.VoteResponse vote
                && vote.isGranted()
                && vote.election() != Message.Election.PRE_VOTE) {
            checkOneVotePerTerm(from.id(), vote.term(), to.id());
        } else if (message instanceof Message.VoteRequest request && request.election() != Message.Election.PRE_VOTE) {
            checkOneVotePerTerm(from.id(), request.term(), from.id());
        }
    }

    /** Checks election safety and leader completeness after a member has processed events. */
    void afterStep(SimulatedMember member) {
        Raft raft = member.raft();
        raft.asLeader().ifPresent(_ -> {
            Uuid leader = leaders.putIfAbsent(raft.term(), member.self.id());
            if (leader == null) {
                checkLeaderCompleteness(member);
            } else if (!leader.equals(member.self.id())) {
                throw new Violation("term %d has two leaders, one is %s", raft.term(), member);
            }
        });
        checkCommitted(member);
    }

    void checkNoLeaseOutlivesItsTerm(SimulatedMember member, List<SimulatedMember> all) {
        if (member.raft().asLeader().isPresent()) {
            for (SimulatedMember former : all) {
                if (former.raft() != null
                        && former.raft().term() < member.raft().term()
                        && former.hasLease()) {
                    throw new Violation("%s still has a lease while %s leads", former, member);
                }
            }
        }
    }

    private void checkOneVotePerTerm(Uuid voter, long term, Uuid candidate) {
        Uuid before = votes.putIfAbsent(new Voted(voter, term), candidate);
        if (before != null && !before.equals(candidate)) {
            throw new Violation("%s voted twice in term %d", voter, term);
        }
    }

    private void checkLeaderCompleteness(SimulatedMember leader) {
        RaftLog log = leader.raft().log();
        for (long index = committed(); index > log.snapshot().index(); index--) {
            Committed committed = history.get((int) index);
            if (committed.term() < leader.raft().term()
                    && log.term(index) != committed.entry().term()) {
                throw new Violation("%s is the leader but lacks committed entry %d", leader, index);
            }
        }
    }

    /** Checks a member whose commit index may have advanced. */
    void checkCommitted(SimulatedMember member) {
        Raft raft = member.raft();
        RaftLog log = raft.log();
        if (log.lastIndex() < raft.commitIndex()) {
            throw new Violation("the log of %s ends before its commit index", member);
        }
        long from = Math.max(checked.getOrDefault(raft, 0L), log.snapshot().index());
        for (long index = from + 1; index <= raft.commitIndex(); index++) {
            Entry entry = log.entry(index);
            if (index == history.size()) {
                history.add(new Committed(entry, raft.term()));
            } else if (index > history.size()) {
                throw new Violation("%s committed %d before any member committed %d", member, index, history.size());
            }
            Entry committed = history.get((int) index).entry();
            if (entry.term() != committed.term() || !Arrays.equals(entry.bytes(), committed.bytes())) {
                throw new Violation("entry %d of %s is not the one that was committed", index, member);
            }
        }
        checked.put(raft, raft.commitIndex());
    }

    /** Checks state machine safety after a member has applied an entry or a snapshot. */
    void onApplied(SimulatedMember member, long index, long state) {
        Long before = states.putIfAbsent(index, state);
        if (before != null && before != state) {
            throw new Violation("the state of %s after entry %d differs from that of other members", member, index);
        }
    }

    long committed() {
        return history.size() - 1L;
    }
}
