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
    SENT_BEFORE_STORED,
    /** A candidate gets votes even if its log is not up to date. */
    ANY_LOG_WINS,
    /** One voter fewer than a majority commits an entry. */
    MINORITY_COMMITS,
    /** Learners count towards the commit index. */
    LEARNERS_COUNT,
    /** A follower keeps entries that conflict with the leader's. */
    CONFLICTS_STAY,
    /** A follower truncates its log on every request, so a delayed request removes later entries. */
    ALWAYS_CUT,
    /** A membership change starts before the previous one is committed. */
    CHANGES_OVERLAP,
    /** A member sends no heartbeats during an fsync, so the others elect a new leader. */
    SILENT_WRITES,
    /** A node that lost its disk returns with its former member id, undetected. */
    LOSS_NOT_TOLD,
    /** A member truncates a damaged record and remains a full voter. */
    CUT_NOT_MARKED,
    /** A member restored from a backup remains a full voter, although its leader knows of the loss. */
    LOSS_NOT_NOTICED,
    /** Votes of incomplete members never count, so no leader is elected after all members were damaged. */
    INCOMPLETE_NEVER_COUNT,
    /** An incomplete member counts again as soon as it accepts anything from a leader. */
    REPAIRED_TOO_EARLY,
    /** An incomplete member trusts the voters listed in the rest of its log. */
    MEMBERS_FORGOTTEN,
    /** A leader keeps the match index of a follower that rejects entries which it had acknowledged. */
    MATCH_NEVER_FALLS,
    /** A leader's lease runs for the maximum election timeout from the arrival of a response. */
    LEASE_FROM_ARRIVAL;

    /** Defects that cause harm only when several faults occur in a particular order. */
    static final Set<RaftDefect> RARE = EnumSet.of(SENT_BEFORE_STORED, LEARNERS_COUNT, CHANGES_OVERLAP, SILENT_WRITES, LOSS_NOT_TOLD,
            CUT_NOT_MARKED, LOSS_NOT_NOTICED, REPAIRED_TOO_EARLY, MEMBERS_FORGOTTEN);

    Rules rules() {
        RaftDefect defect = this;
        return new Rules() {
            @Override
            boolean mayVote(Ballot ballot, Uuid candidate) {
                return defect == VOTES_TWICE || super.mayVote(ballot, candidate);
            }

            @Override
            boolean isUpToDate(long last, long lastTerm, RaftLog log) {
                return defect == ANY_LOG_WINS || super.isUpToDate(last, lastTerm, log);
            }

            @Override
            boolean isElected(Members members, Predicate<Member> consents, Predicate<Member> isIncomplete) {
                return defect == INCOMPLETE_NEVER_COUNT ? members.isMajority(consents.and(isIncomplete.negate())) : super.isElected(members, consents, isIncomplete);
            }

            @Override
            boolean knowsMembers(Position end, Ballot ballot) {
                return defect == MEMBERS_FORGOTTEN || super.knowsMembers(end, ballot);
            }

            @Override
            boolean hasLost(long acknowledged, long last) {
                return defect != LOSS_NOT_NOTICED && defect != LOSS_NOT_TOLD && super.hasLost(acknowledged, last);
            }

            @Override
            boolean isRepaired(Message.Append append, long repair, RaftLog log) {
                return defect == REPAIRED_TOO_EARLY || super.isRepaired(append, repair, log);
            }

            @Override
            long matchedAfterRefusal(long matched, long agreement) {
                return defect == MATCH_NEVER_FALLS ? matched : super.matchedAfterRefusal(matched, agreement);
            }

            @Override
            long leaseEnd(long sent, long answered, Settings settings) {
                return defect == LEASE_FROM_ARRIVAL ? answered + settings.longestSilence() : super.leaseEnd(sent, answered, settings);
            }

            @Override
            long agreed(Members members, ToLongFunction<Member> end) {
                if (defect != LEARNERS_COUNT && defect != MINORITY_COMMITS) {
                    return super.agreed(members, end);
                }
                long[] ends = members.all().stream().filter(member -> member.votes() || defect == LEARNERS_COUNT).mapToLong(end).sorted().toArray();
                return ends[Math.min(ends.length - 1, (ends.length - 1) / 2 + (defect == MINORITY_COMMITS ? 1 : 0))];
            }

            @Override
            boolean conflict(long term, long leadersTerm) {
                return defect == ALWAYS_CUT || defect != CONFLICTS_STAY && super.conflict(term, leadersTerm);
            }

            @Override
            boolean mayChangeMembers(long committed, long membersSince, long leadershipSince) {
                return defect == CHANGES_OVERLAP || super.mayChangeMembers(committed, membersSince, leadershipSince);
            }
        };
    }
}
