package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import io.millrace.broker.quorum.Message.Candidate;
import io.millrace.broker.quorum.Message.Election;
import io.millrace.broker.quorum.Role.Campaign;
import io.millrace.broker.quorum.Role.Following;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;

/**
 * One member's part in the agreement on the log, after Ongaro's thesis "Consensus: Bridging Theory and Practice": elections with a trial before them (9.6),
 * leaders that step down when they hear no majority (6.2), one change of members at a time (4.1), hand-over of leadership (3.10).
 *
 * <p>Unlike in the thesis, a disk may lose entries. A member that knows or is told of that is <em>incomplete</em> until a leader has refilled its log, and
 * counts only in unanimous elections meanwhile; see {@link Rules#isElected}.
 *
 * <p>Has no thread and no clock: one thread at a time calls it, with the time in milliseconds from any beginning. After any number of events,
 * {@link #effects} says what is to be written and sent, and {@link #stored} is to be called when it is on stable storage, before anything is sent.
 */
final class Raft {

    private static final int MOST_DOUBLINGS = 3;
    /** How many of the longest election timeouts the only voter waits for its learners: if it is incomplete, and after one has refused it. */
    private static final int WAIT_IF_INCOMPLETE = 16;
    private static final int WAIT_AFTER_REFUSAL = 3;

    private final Member self;
    private final Settings settings;
    private final Rules rules;
    private final RandomGenerator random;
    private final RaftLog log;
    private final List<Envelope> messages = new ArrayList<>();
    private final Map<Uuid, Long> acknowledged = new HashMap<>();
    private Ballot ballot;
    private boolean isBallotNew;
    private long committed;
    private Role role;
    /** Since a leader was there. */
    private int campaigns;
    /** Until then a former leader may count on this member not to vote. */
    private long promisedUntil;
    private long learnersAwaitedUntil;
    /** As in {@link Message.Appended}. */
    private long repair;
    /** The log is complete again as soon as it is written. */
    private boolean isRepaired;

    /**
     * @param committed what is known to be, such as what was applied before; at least what is in the snapshot
     * @param known     what {@link #acknowledged} said at any time before
     */
    Raft(Member self, Settings settings, Rules rules, RandomGenerator random, Ballot ballot, RaftLog log, long committed, Map<Uuid, Long> known, long now) {
        this.self = self;
        this.settings = settings;
        this.rules = rules;
        this.random = random;
        this.ballot = ballot;
        this.log = log;
        this.committed = Math.max(committed, log.snapshot().index());
        acknowledged.putAll(known);
        if (ballot.isIncomplete() || log.end().isBefore(ballot.membership()) || rules.hasLost(acknowledgedBy(self), log.last())) {
            beginRepair();
        }
        // The process before this one may have answered a leader a moment ago.
        this.promisedUntil = now + settings.shortestSilence();
        this.learnersAwaitedUntil = now + (isIncomplete() ? (long) WAIT_IF_INCOMPLETE * settings.longestSilence() : settings.shortestSilence());
        boolean isAlone = log.members().isMajority(voter -> voter.id().equals(self.id()));
        this.role = new Following(null, now, isAlone ? now : patience(now), null);
    }

    RaftLog log() {
        return log;
    }

    long term() {
        return ballot.term();
    }

    /** Whether the log may lack entries that this member acknowledged. */
    boolean isIncomplete() {
        return ballot.isIncomplete();
    }

    /** Up to where each voter is known to have acknowledged committed entries. A shorter log of that voter is an older copy. */
    Map<Uuid, Long> acknowledged() {
        return Collections.unmodifiableMap(acknowledged);
    }

    private long acknowledgedBy(Member member) {
        return acknowledged.getOrDefault(member.id(), 0L);
    }

    private void note(Map<Uuid, Long> voters) {
        voters.forEach((voter, index) -> {
            if (!voter.equals(self.id())) {
                acknowledged.merge(voter, index, Math::max);
            }
        });
    }

    private void beginRepair() {
        acknowledged.remove(self.id());
        keep(ballot.incomplete(true));
        repair = random.nextLong() | 1;
        isRepaired = false;
    }

    /** The ballot is written before the log, so it may only say of the log what is on stable storage already. */
    private void noteWrittenLog() {
        if (isRepaired) {
            isRepaired = false;
            repair = 0;
            keep(ballot.incomplete(false));
        }
        if (!isIncomplete()) {
            acknowledged.merge(self.id(), committed, Math::max);
        }
        leadership().ifPresent(leading -> note(leading.acknowledged()));
        acknowledged.keySet().removeIf(id -> !id.equals(self.id()) && log.members().find(id).isEmpty());
        boolean othersVote = log.members().voters().stream().anyMatch(voter -> !voter.id().equals(self.id()));
        Position membership = othersVote ? new Position(log.term(log.membersSince()), log.membersSince()) : Position.NONE;
        if (!isIncomplete() || ballot.membership().isBefore(membership)) {
            keep(ballot.having(membership));
        }
    }

    /** Up to where every member has or will have the same entries as this one. */
    long committed() {
        return committed;
    }

    /** Whom this member follows, or itself. */
    Optional<Member> leader() {
        return switch (role) {
            case Following following -> Optional.ofNullable(following.leader());
            case Campaign _ -> Optional.empty();
            case Leadership _ -> Optional.of(self);
        };
    }

    Optional<Leadership> leadership() {
        return role instanceof Leadership leadership ? Optional.of(leadership) : Optional.empty();
    }

    /** When {@link #tick} is to be called at the latest. */
    long deadline() {
        return role.deadline();
    }

    void tick(long now) {
        if (now < role.deadline()) {
            return;
        }
        if (role instanceof Leadership leadership) {
            if (leadership.isDeserted(now)) {
                role = new Following(null, now, patience(now), null);
            }
        } else if (log.members().votes(self.id())) {
            campaign(Election.TRIAL, now);
        } else {
            role = new Following(null, now, patience(now), null);
        }
    }

    /** Longer after each election that nobody won: where disks are slow, candidates would get into each other's way for ever. */
    private long patience(long now) {
        return now + random.nextInt(settings.shortestSilence(), (settings.longestSilence() << Math.clamp(campaigns - 1, 0, MOST_DOUBLINGS)) + 1);
    }

    private void campaign(Election election, long now) {
        if (election != Election.TRIAL) {
            campaigns++;
            keep(ballot.voting(term() + 1, self.id()));
        }
        Campaign campaign = new Campaign(election == Election.TRIAL ? term() + 1 : term(), election, new HashMap<>(Map.of(self.id(), isIncomplete())), patience(now));
        role = campaign;
        boolean isUnsure = election == Election.TRIAL && (isIncomplete() || rules.asksLearners(log.members()));
        for (Member asked : isUnsure ? log.members().all() : log.members().voters()) {
            if (!asked.id().equals(self.id())) {
                send(asked, new Message.VoteRequest(campaign.term(), election, log.last(), log.lastTerm(), isUnsure ? Candidate.UNSURE : Candidate.SURE,
                        acknowledgedBy(asked)));
            }
        }
        count(campaign, now);
    }

    private void count(Campaign campaign, long now) {
        if (!rules.knowsMembers(log.end(), ballot) || !rules.isElected(log.members(), campaign::hasConsent, voter -> campaign.consents().get(voter.id()))) {
            return;
        }
        if (campaign.election() != Election.TRIAL) {
            campaigns = 0;
            isRepaired = isIncomplete();
            role = new Leadership(self.id(), term(), settings, rules, log, committed, now);
        } else if (!rules.asksLearners(log.members()) || now >= learnersAwaitedUntil || log.members().all().stream().allMatch(campaign::hasConsent)) {
            campaign(Election.REAL, now);
        }
    }

    private void keep(Ballot next) {
        isBallotNew |= !next.equals(ballot);
        ballot = next;
    }

    void received(Member from, Message message, long now) {
        if (message instanceof Message.Vote vote && !vote.isGranted()) {
            learnersAwaitedUntil = Math.max(learnersAwaitedUntil, now + (long) WAIT_AFTER_REFUSAL * settings.longestSilence());
        }
        switch (message) {
            case Message.Missing missing -> take(missing, now);
            case Message.Wish wish -> grant(wish, now);
            case Message.VoteRequest request -> answer(from, request, now);
            case Message.Vote vote when vote.election() == Election.TRIAL && vote.isGranted() -> counted(from, vote, now);
            default -> {
                if (message.term() > term()) {
                    follow(message.term(), now);
                }
                if (message.term() == term()) {
                    inTerm(from, message, now);
                } else if (message instanceof Message.Append || message instanceof Message.Piece) {
                    // From a leader of the past, which learns of the new term with this.
                    send(from, new Message.Appended(term(), 0, false, 0, 0, 0));
                }
            }
        }
    }

    private void inTerm(Member from, Message message, long now) {
        switch (message) {
            case Message.Vote vote -> counted(from, vote, now);
            case Message.Append append -> take(from, append, now);
            case Message.Piece piece -> take(from, piece, now);
            case Message.Appended answer -> leadership().ifPresent(leading -> leading.answered(from, answer, now));
            case Message.Received answer -> leadership().ifPresent(leading -> leading.answered(from, answer, now));
            case Message.TakeOver _ when log.members().votes(self.id()) && role instanceof Following -> campaign(Election.HANDOVER, now);
            case Message.TakeOver _, Message.VoteRequest _, Message.Missing _, Message.Wish _ -> { }
        }
        leadership().ifPresent(leading -> committed = leading.committed());
    }

    private void follow(long term, long now) {
        if (role instanceof Following following && following.leader() != null) {
            promisedUntil = Math.max(promisedUntil, following.heard() + settings.shortestSilence());
        }
        keep(ballot.voting(term, null));
        role = new Following(null, now, patience(now), null);
    }

    private void counted(Member from, Message.Vote vote, long now) {
        if (role instanceof Campaign campaign) {
            campaign.count(from.id(), vote);
            count(campaign, now);
        }
    }

    private void answer(Member from, Message.VoteRequest request, long now) {
        boolean isTrial = request.election() == Election.TRIAL;
        if (!isIncomplete() && rules.hasLost(request.receiverHad(), log.last())) {
            keep(ballot.having(new Position(log.lastTerm(), request.receiverHad())));
            beginRepair();
        }
        if (request.election() != Election.HANDOVER && (now < promisedUntil || hasLeaderBut(from, now))) {
            leadership().ifPresent(leading -> leading.greet(from, now));
            if (isTrial) {
                send(from, new Message.Vote(term(), Election.TRIAL, false, isIncomplete()));
            }
            return;
        }
        boolean isUpToDate = rules.isUpToDate(request.last(), request.lastTerm(), log) && rules.knowsMembers(new Position(request.lastTerm(), request.last()), ballot)
                && !rules.hasLost(acknowledgedBy(from), request.last()) && !(isIncomplete() && request.candidate() == Candidate.EARLIER_RELEASE);
        if (isTrial) {
            if (request.candidate() == Candidate.UNSURE && request.last() < log.last() && log.term(request.last()) == request.lastTerm()) {
                send(from, new Message.Missing(term(), log.after(request.last(), log.last(), settings.pieceSize())));
            }
            boolean isGranted = request.term() > term() && isUpToDate;
            send(from, new Message.Vote(isGranted ? request.term() : term(), Election.TRIAL, isGranted, isIncomplete()));
            return;
        }
        if (request.term() > term()) {
            follow(request.term(), now);
        }
        boolean isGranted = request.term() == term() && isUpToDate && rules.mayVote(ballot, from.id());
        if (isGranted) {
            keep(ballot.voting(term(), from.id()));
            role = new Following(null, now, patience(now), null);
        }
        send(from, new Message.Vote(term(), request.election(), isGranted, isIncomplete()));
    }

    /** Nobody who was cut off, or removed, ends the term of a leader that is there. */
    private boolean hasLeaderBut(Member candidate, long now) {
        return switch (role) {
            case Leadership _ -> true;
            case Campaign _ -> false;
            case Following following -> following.leader() != null && !following.leader().id().equals(candidate.id())
                    && now - following.heard() < settings.shortestSilence();
        };
    }

    /** Extending a log by what follows it in another one is as safe as a late message of a former leader, and acknowledges nothing. */
    private void take(Message.Missing missing, long now) {
        Stretch stretch = missing.stretch();
        if (leader().isPresent() || !log.end().equals(new Position(stretch.previousTerm(), stretch.previous()))) {
            return;
        }
        if (missing.term() > term()) {
            follow(missing.term(), now);
        }
        if (!isIncomplete() && rules.asksLearners(log.members())) {
            beginRepair();
        }
        log.accept(stretch, committed);
        // The consents so far were given for another log, which may have named other voters.
        role = new Following(null, now, patience(now), null);
    }

    private void take(Member leader, Message.Append append, long now) {
        campaigns = 0;
        role = new Following(leader, now, patience(now), null);
        Stretch stretch = append.stretch();
        if (!isIncomplete() && append.receipt() != null && rules.hasLost(append.receipt().matched(), log.last())) {
            // An older copy of the directory may have forgotten its vote in this term, and any change of members.
            keep(ballot.voting(term(), leader.id()).having(new Position(term(), append.receipt().matched())));
            beginRepair();
        }
        if (append.receipt() != null) {
            note(append.receipt().voters());
        }
        if (log.accept(stretch, Math.max(committed, acknowledgedBy(self)))) {
            isRepaired |= isIncomplete() && rules.isRepaired(append, repair, log);
            // What may follow here is not known to be the leader's.
            committed = Math.max(committed, Math.min(append.committed(), stretch.end()));
            send(leader, new Message.Appended(term(), append.round(), true, stretch.end(), 0, repair));
        } else {
            long agreement = log.agreement(stretch.previous(), stretch.previousTerm());
            send(leader, new Message.Appended(term(), append.round(), false, agreement, log.term(agreement), repair));
        }
    }

    private void take(Member leader, Message.Piece piece, long now) {
        Arrival arrival = role instanceof Following following && following.arrival() != null && following.arrival().isOf(piece) ? following.arrival()
                : new Arrival(piece);
        role = new Following(leader, now, patience(now), arrival);
        if (piece.index() > committed) {
            arrival.add(piece);
            if (arrival.received() < piece.size()) {
                send(leader, new Message.Received(term(), piece.round(), piece.index(), arrival.received()));
                return;
            }
            log.install(new Snapshot(piece.index(), piece.indexTerm(), piece.members(), arrival.bytes()));
            committed = piece.index();
        }
        role = new Following(leader, now, patience(now), null);
        send(leader, new Message.Appended(term(), piece.round(), true, committed, 0, repair));
    }

    /** @return whether this member leads and has taken it into the log; else it is to be asked for again */
    boolean grant(Message.Wish wish, long now) {
        return role instanceof Leadership leadership && leadership.grant(wish, now);
    }

    /** The machine's state after an entry that was applied, so that the log up to there is not needed. */
    void compact(long applied, byte[] state, long now) {
        log.compact(applied, state, leadership().map(leading -> leading.needed(now)).orElse(applied), settings);
    }

    private void send(Member to, Message message) {
        messages.add(new Envelope(to, message));
    }

    /** What is to be done, once. */
    Effects effects(long now) {
        leadership().ifPresent(leading -> leading.speak(now, this::send));
        if (log.isWritten()) {
            noteWrittenLog();
        }
        Snapshot snapshot = log.isBegunAnew() ? log.snapshot() : null;
        Effects effects = new Effects(isBallotNew ? ballot : null, snapshot, log.unwritten(), List.copyOf(messages));
        isBallotNew = false;
        messages.clear();
        return effects;
    }

    /** To be asked for before something is written. */
    Presence presence() {
        return switch (role) {
            case Following following -> new Presence(term(), following.leader() == null ? null : following.leader().id(), List.of());
            case Campaign _ -> new Presence(term(), null, List.of());
            case Leadership leading -> new Presence(term(), null, leading.signs());
        };
    }

    /** What {@link #effects} said last is on stable storage. @param presence what was said meanwhile, since when nothing else was heard and nobody else could answer */
    void stored(Presence presence, long now) {
        noteWrittenLog();
        switch (role) {
            case Following following -> role = new Following(following.leader(), presence.heard(following.leader(), following.heard()), Math.max(following.deadline(), patience(now)),
                    following.arrival());
            case Campaign campaign -> role = new Campaign(campaign.term(), campaign.election(), campaign.consents(), patience(now));
            case Leadership leading -> {
                leading.stored(log.last());
                committed = leading.committed();
            }
        }
    }
}
