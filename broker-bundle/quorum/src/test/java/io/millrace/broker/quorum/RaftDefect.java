package io.millrace.broker.quorum;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;

/** What can be wrong on purpose, so that it is known that the simulation would find it. */
enum RaftDefect {
    NONE,
    /** A member gives its vote to everybody who asks. */
    VOTES_TWICE,
    /** A member does not remember after a power loss whom it gave its vote. */
    VOTE_NOT_STORED,
    /** A member says that it has entries before they are on stable storage. */
    SENT_BEFORE_STORED,
    /** Whoever asks for a vote gets it, whatever its log lacks. */
    ANY_LOG_WINS,
    /** One voter fewer than a majority is enough. */
    MINORITY_COMMITS,
    /** What learners have counts, too. */
    LEARNERS_COUNT,
    /** A follower keeps what it has, though the leader has something else. */
    CONFLICTS_STAY,
    /** A follower cuts its log at every message, so that an old one removes what came after it. */
    ALWAYS_CUT,
    /** Members change while the former change is not committed. */
    CHANGES_OVERLAP,
    /** Who waits for its disk says nothing, so that others elect somebody else. */
    SILENT_WRITES,
    /** A node that lost its disk comes back as the member that it was, and nobody notices. */
    LOSS_NOT_TOLD,
    /** A member cuts a damaged record off its log and goes on as a full voter. */
    CUT_NOT_MARKED,
    /** A member that was restored from a backup goes on as a full voter, though its leader knows better. */
    LOSS_NOT_NOTICED,
    /** Incomplete members never count, so that nobody is elected after all were damaged. */
    INCOMPLETE_NEVER_COUNT,
    /** An incomplete member counts again as soon as it accepts anything from a leader. */
    REPAIRED_TOO_EARLY,
    /** An incomplete member trusts the voters that the rest of its log names. */
    MEMBERS_FORGOTTEN,
    /** A leader believes its memory more than a follower that refuses what it had acknowledged. */
    MATCH_NEVER_FALLS,
    /** A leader trusts an answer for the longest election timeout from its arrival. */
    LEASE_FROM_ARRIVAL;

    /** They do harm only when several things go wrong in one order. */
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
