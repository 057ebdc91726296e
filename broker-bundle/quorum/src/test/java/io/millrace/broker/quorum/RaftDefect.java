package io.millrace.broker.quorum;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;

/** Deliberate defects, which prove that the simulation would detect them. */
enum RaftDefect {
    NONE,
    /** A member grants its vote to every candidate. */
    VOTES_TWICE,
    /** A member forgets its vote after a power loss. */
    VOTE_NOT_STORED,
    /** A member acknowledges entries before they are on stable storage. */
    SENT_BEFORE_FSYNC,
    /** A candidate gets votes even if its log is not up to date. */
    ANY_LOG_WINS,
    /** One voter fewer than a majority commits an entry. */
    MINORITY_COMMITS,
    /** Learners count towards the commit index. */
    LEARNERS_COUNT,
    /** A follower keeps entries that conflict with the leader's. */
    CONFLICTS_STAY,
    /** A follower truncates its log on every request, so a delayed request removes later entries. */
    ALWAYS_TRUNCATES,
    /** A membership change starts before the previous one is committed. */
    CHANGES_OVERLAP,
    /** A member sends no heartbeats during an fsync, so the others elect a new leader. */
    NO_FSYNC_HEARTBEATS,
    /** A node that lost its disk returns with its former member id, undetected. */
    MEMBER_ID_REUSED,
    /** A member truncates a damaged record and remains a full voter. */
    TRUNCATION_NOT_MARKED,
    /** A member restored from a backup remains a full voter, although its leader knows of the loss. */
    RESTORE_NOT_DETECTED,
    /** Votes of incomplete members never count, so no leader is elected after all members were damaged. */
    INCOMPLETE_NEVER_COUNT,
    /** An incomplete member counts again as soon as it accepts anything from a leader. */
    REPAIRED_TOO_EARLY,
    /** An incomplete member trusts the voters listed in the rest of its log. */
    MEMBERS_FORGOTTEN,
    /** A leader keeps the match index of a follower that rejects entries which it had acknowledged. */
    MATCH_INDEX_NEVER_RESET,
    /** A leader's lease runs for the maximum election timeout from the arrival of a response. */
    LEASE_FROM_ARRIVAL;

    /** Defects that cause harm only when several faults occur in a particular order. */
    static final Set<RaftDefect> RARE = EnumSet.of(
            SENT_BEFORE_FSYNC,
            LEARNERS_COUNT,
            CHANGES_OVERLAP,
            NO_FSYNC_HEARTBEATS,
            MEMBER_ID_REUSED,
            TRUNCATION_NOT_MARKED,
            RESTORE_NOT_DETECTED,
            REPAIRED_TOO_EARLY,
            MEMBERS_FORGOTTEN);

    Rules rules() {
        RaftDefect defect = this;
        return new Rules() {
            @Override
            boolean mayVote(ElectionState electionState, Uuid candidate) {
                return defect == VOTES_TWICE || super.mayVote(electionState, candidate);
            }

            @Override
            boolean isUpToDate(long lastIndex, long lastTerm, RaftLog log) {
                return defect == ANY_LOG_WINS || super.isUpToDate(lastIndex, lastTerm, log);
            }

            @Override
            boolean isElected(Members members, Predicate<Member> granted, Predicate<Member> isIncomplete) {
                return defect == INCOMPLETE_NEVER_COUNT
                        ? members.isMajority(granted.and(isIncomplete.negate()))
                        : super.isElected(members, granted, isIncomplete);
            }

            @Override
            boolean knowsMembers(Position end, ElectionState electionState) {
                return defect == MEMBERS_FORGOTTEN || super.knowsMembers(end, electionState);
            }

            @Override
            boolean hasLost(long acknowledged, long lastIndex) {
                return defect != RESTORE_NOT_DETECTED
                        && defect != MEMBER_ID_REUSED
                        && super.hasLost(acknowledged, lastIndex);
            }

            @Override
            boolean isRepaired(Message.AppendEntriesRequest request, long repairId, RaftLog log) {
                return defect == REPAIRED_TOO_EARLY || super.isRepaired(request, repairId, log);
            }

            @Override
            long matchIndexAfterRejection(long matchIndex, long possibleMatch) {
                return defect == MATCH_INDEX_NEVER_RESET
                        ? matchIndex
                        : super.matchIndexAfterRejection(matchIndex, possibleMatch);
            }

            @Override
            long leaseEnd(long sentAt, long respondedAt, Settings settings) {
                return defect == LEASE_FROM_ARRIVAL
                        ? respondedAt + settings.maxElectionTimeout()
                        : super.leaseEnd(sentAt, respondedAt, settings);
            }

            @Override
            long majorityIndex(Members members, ToLongFunction<Member> end) {
                if (defect != LEARNERS_COUNT && defect != MINORITY_COMMITS) {
                    return super.majorityIndex(members, end);
                }
                long[] ends = members.all().stream()
                        .filter(member -> member.isVoter() || defect == LEARNERS_COUNT)
                        .mapToLong(end)
                        .sorted()
                        .toArray();
                return ends[Math.min(ends.length - 1, (ends.length - 1) / 2 + (defect == MINORITY_COMMITS ? 1 : 0))];
            }

            @Override
            boolean conflicts(long term, long leaderTerm) {
                return defect == ALWAYS_TRUNCATES || defect != CONFLICTS_STAY && super.conflicts(term, leaderTerm);
            }

            @Override
            boolean mayChangeMembers(long commitIndex, long membersIndex, long termStartIndex) {
                return defect == CHANGES_OVERLAP || super.mayChangeMembers(commitIndex, membersIndex, termStartIndex);
            }
        };
    }
}
