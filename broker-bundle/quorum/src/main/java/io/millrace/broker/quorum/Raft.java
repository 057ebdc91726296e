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
 * The Raft consensus algorithm for one member, following Ongaro's thesis "Consensus: Bridging Theory and Practice":
 * pre-vote (9.6), check quorum (6.2), single-server membership changes (4.1) and leadership transfer (3.10).
 *
 * <p>Unlike in the thesis, a disk may lose entries. A member that detects such a loss, or learns of it from another, is
 * <em>incomplete</em> until a leader has repaired its log. Until then its vote counts only in unanimous elections; see
 * {@link Rules#isElected}.
 *
 * <p>This class has no thread and no clock. One thread at a time calls it and passes monotonic time in milliseconds.
 * After any number of events, {@link #effects} returns what to write and send. The caller must call
 * {@link #onPersisted} once the writes are on stable storage, before it sends anything.
 */
final class Raft {

    private static final int MOST_DOUBLINGS = 3;
    /**
     * How long the only voter waits for its learners, in maximum election timeouts: when its log is incomplete, and
     * after a learner has rejected its pre-vote.
     */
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
    /** The number of elections started since there last was a leader. */
    private int campaigns;
    /** Until this time, a former leader's lease may rely on this member not voting. */
    private long promisedUntil;
    private long learnersAwaitedUntil;
    /** See {@link Message.AppendEntriesResponse}. */
    private long repair;
    /** Whether the log will be complete again once it is persisted. */
    private boolean isRepaired;

    /**
     * @param commitIndex an index known to be committed, such as the last applied one; raised to the snapshot's index
     * @param knownAcks any earlier result of {@link #acknowledged}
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
        // The previous process may have responded to a leader just before it stopped.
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

    /** Returns whether the log may lack entries that this member acknowledged. */
    boolean isIncomplete() {
        return ballot.isIncomplete();
    }

    /**
     * Returns, per voter, the highest committed index that it is known to have acknowledged. If that voter's log is
     * shorter, it is a stale copy.
     */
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

    /** The election state is written before the log, so it may only describe entries that are already durable. */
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

    /** Returns the commit index: every member has, or will have, the same entries up to it. */
    long committed() {
        return committed;
    }

    /** Returns the current leader, which may be this member. */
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

    /** Returns the latest time at which {@link #tick} must be called. */
    long deadline() {
        return role.deadline();
    }

    /** Handles an expired timer: check quorum on a leader, the election timeout on other members. */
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

    /**
     * Returns when a new randomized election timeout expires. The range grows after each failed election; with slow
     * disks, candidates would otherwise split the vote forever.
     */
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
            case Message.Missing missing -> handleMissingEntries(missing, now);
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
                    // The sender is a stale leader. This response carries the new term to it.
                    send(from, new Message.Appended(term(), 0, false, 0, 0, 0));
                }
            }
        }
    }

    private void inTerm(Member from, Message message, long now) {
        switch (message) {
            case Message.Vote vote -> counted(from, vote, now);
            case Message.Append append -> handleAppendEntries(from, append, now);
            case Message.Piece piece -> handleInstallSnapshot(from, piece, now);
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

    /** Leader stickiness: a partitioned or removed member must not depose a live leader. */
    private boolean hasLeaderBut(Member requester, long now) {
        return switch (role) {
            case Leadership _ -> true;
            case Campaign _ -> false;
            case Following following -> following.leader() != null && !following.leader().id().equals(requester.id())
                    && now - following.heard() < settings.shortestSilence();
        };
    }

    /**
     * Extends the log with the entries that follow it in another member's log. This is as safe as a delayed
     * AppendEntries from a former leader, and acknowledges nothing.
     */
    private void handleMissingEntries(Message.Missing missing, long now) {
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
        // The votes so far were granted for a different log, which may have listed different voters.
        role = new Following(null, now, patience(now), null);
    }

    private void handleAppendEntries(Member leader, Message.Append append, long now) {
        campaigns = 0;
        role = new Following(leader, now, patience(now), null);
        Stretch stretch = append.stretch();
        if (!isIncomplete() && append.receipt() != null && rules.hasLost(append.receipt().matched(), log.last())) {
            // A stale copy of the directory may have lost its vote in this term, and any membership change.
            keep(ballot.voting(term(), leader.id()).having(new Position(term(), append.receipt().matched())));
            beginRepair();
        }
        if (append.receipt() != null) {
            note(append.receipt().voters());
        }
        if (log.accept(stretch, Math.max(committed, acknowledgedBy(self)))) {
            isRepaired |= isIncomplete() && rules.isRepaired(append, repair, log);
            // Entries after this batch are not known to match the leader's.
            committed = Math.max(committed, Math.min(append.committed(), stretch.end()));
            send(leader, new Message.Appended(term(), append.round(), true, stretch.end(), 0, repair));
        } else {
            long agreement = log.agreement(stretch.previous(), stretch.previousTerm());
            send(leader, new Message.Appended(term(), append.round(), false, agreement, log.term(agreement), repair));
        }
    }

    private void handleInstallSnapshot(Member leader, Message.Piece piece, long now) {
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

    /** Returns whether this member is the leader and has appended the request; if not, the caller must retry. */
    boolean grant(Message.Wish wish, long now) {
        return role instanceof Leadership leadership && leadership.grant(wish, now);
    }

    /** Compacts the log, given the state machine's state at an applied index. */
    void compact(long applied, byte[] state, long now) {
        log.compact(applied, state, leadership().map(leading -> leading.needed(now)).orElse(applied), settings);
    }

    private void send(Member to, Message message) {
        messages.add(new Envelope(to, message));
    }

    /** Returns and clears the pending writes and messages. */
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

    /** Returns the heartbeats to send during a write. Must be called before the write starts. */
    Presence presence() {
        return switch (role) {
            case Following following -> new Presence(term(), following.leader() == null ? null : following.leader().id(), List.of());
            case Campaign _ -> new Presence(term(), null, List.of());
            case Leadership leading -> new Presence(term(), null, leading.signs());
        };
    }

    /**
     * Records that the last {@link #effects} are on stable storage. Restarts the election timeout, because no message
     * was processed during the write and no member could respond.
     *
     * @param heartbeats the heartbeats that were exchanged during the write
     */
    void stored(Presence presence, long now) {
        noteWrittenLog();
        switch (role) {
            case Following following -> role = new Following(following.leader(), presence.heard(following.leader(), following.heard()), Math.max(following.deadline(), patience(now)),
                    following.arrival());
            case Campaign campaign -> role = new Campaign(campaign.term(), campaign.election(), campaign.consents(), patience(now));
            case Leadership leading -> {
                leading.onPersisted(log.last());
                committed = leading.committed();
            }
        }
    }
}
