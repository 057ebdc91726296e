package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import io.millrace.broker.quorum.Message.CandidateLog;
import io.millrace.broker.quorum.Message.Election;
import io.millrace.broker.quorum.Role.Candidate;
import io.millrace.broker.quorum.Role.Follower;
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

    private static final int MAX_TIMEOUT_DOUBLINGS = 3;
    /**
     * How long the only voter waits for its learners, in maximum election timeouts: when its log is incomplete, and
     * after a learner has rejected its pre-vote.
     */
    private static final int WAIT_IF_INCOMPLETE = 16;

    private static final int WAIT_AFTER_REJECTION = 3;

    private final Member self;
    private final Settings settings;
    private final Rules rules;
    private final RandomGenerator random;
    private final RaftLog log;
    private final PeerDelays delays;
    private final List<Envelope> messages = new ArrayList<>();
    private final Map<Uuid, Long> acknowledged = new HashMap<>();
    private ElectionState electionState;
    private boolean isElectionStateDirty;
    private long commitIndex;
    private Role role;
    /** The number of elections started since there last was a leader. */
    private int electionAttempts;
    /** Until this time, a former leader's lease may rely on this member not voting. */
    private long promisedUntil;

    private long learnerWaitDeadline;
    /** See {@link Message.AppendEntriesResponse}. */
    private long repairId;
    /** Whether the log will be complete again once it is persisted. */
    private boolean isRepaired;

    /**
     * @param commitIndex an index known to be committed, such as the last applied one; raised to the snapshot's index
     * @param knownAcks any earlier result of {@link #acknowledged}
     */
    Raft(
            Member self,
            Settings settings,
            Rules rules,
            RandomGenerator random,
            ElectionState electionState,
            RaftLog log,
            long commitIndex,
            Map<Uuid, Long> knownAcks,
            long now) {
        this.self = self;
        this.settings = settings;
        this.rules = rules;
        this.random = random;
        this.electionState = electionState;
        this.log = log;
        this.delays = new PeerDelays(2L * settings.heartbeatInterval());
        this.commitIndex = Math.max(commitIndex, log.snapshot().index());
        acknowledged.putAll(knownAcks);
        if (electionState.isIncomplete()
                || log.end().isBefore(electionState.membership())
                || rules.hasLost(acknowledgedBy(self), log.lastIndex())) {
            beginRepair();
        }
        // The previous process may have responded to a leader just before it stopped.
        this.promisedUntil = now + settings.minElectionTimeout();
        this.learnerWaitDeadline = now
                + (isIncomplete()
                        ? (long) WAIT_IF_INCOMPLETE * settings.maxElectionTimeout()
                        : settings.minElectionTimeout());
        boolean isOnlyVoter = log.members().isMajority(voter -> voter.id().equals(self.id()));
        this.role = new Follower(null, now, isOnlyVoter ? now : electionDeadline(now), null);
    }

    RaftLog log() {
        return log;
    }

    long term() {
        return electionState.term();
    }

    /** Returns whether the log may lack entries that this member acknowledged. */
    boolean isIncomplete() {
        return electionState.isIncomplete();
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

    private void mergeAcknowledged(Map<Uuid, Long> voters) {
        voters.forEach((voter, index) -> {
            if (!voter.equals(self.id())) {
                acknowledged.merge(voter, index, Math::max);
            }
        });
    }

    private void beginRepair() {
        acknowledged.remove(self.id());
        setElectionState(electionState.withIncomplete(true));
        repairId = random.nextLong() | 1;
        isRepaired = false;
    }

    /** The election state is written before the log, so it may only describe entries that are already durable. */
    private void recordPersistedLog() {
        if (isRepaired) {
            isRepaired = false;
            repairId = 0;
            setElectionState(electionState.withIncomplete(false));
        }
        if (!isIncomplete()) {
            acknowledged.merge(self.id(), commitIndex, Math::max);
        }
        asLeader().ifPresent(leader -> mergeAcknowledged(leader.acknowledged()));
        acknowledged
                .keySet()
                .removeIf(id -> !id.equals(self.id()) && log.members().find(id).isEmpty());
        boolean othersVote =
                log.members().voters().stream().anyMatch(voter -> !voter.id().equals(self.id()));
        Position membership =
                othersVote ? new Position(log.term(log.membersIndex()), log.membersIndex()) : Position.NONE;
        if (!isIncomplete() || electionState.membership().isBefore(membership)) {
            setElectionState(electionState.withMembership(membership));
        }
    }

    /** Returns the commit index: every member has, or will have, the same entries up to it. */
    long commitIndex() {
        return commitIndex;
    }

    /** Returns the current leader, which may be this member. */
    Optional<Member> leader() {
        return switch (role) {
            case Follower follower -> Optional.ofNullable(follower.leader());
            case Candidate _ -> Optional.empty();
            case Leader _ -> Optional.of(self);
        };
    }

    Optional<Leader> asLeader() {
        return role instanceof Leader leader ? Optional.of(leader) : Optional.empty();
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
        if (role instanceof Leader leader) {
            checkQuorum(leader, now);
        } else if (log.members().isVoter(self.id())) {
            startElection(Election.PRE_VOTE, now);
        } else {
            role = new Follower(null, now, electionDeadline(now), null);
        }
    }

    private void checkQuorum(Leader leader, long now) {
        if (leader.hasLostQuorum(now, delays.extension(now))) {
            role = new Follower(null, now, electionDeadline(now), null);
        }
    }

    /**
     * Returns when a new randomized election timeout expires. The range grows after each failed election; with slow
     * disks, candidates would otherwise split the vote forever.
     */
    private long electionDeadline(long now) {
        return now
                + delays.extension(now)
                + random.nextInt(
                        settings.minElectionTimeout(),
                        (settings.maxElectionTimeout() << Math.clamp(electionAttempts - 1, 0, MAX_TIMEOUT_DOUBLINGS))
                                + 1);
    }

    private void startElection(Election election, long now) {
        if (election != Election.PRE_VOTE) {
            electionAttempts++;
            setElectionState(electionState.withVote(term() + 1, self.id()));
        }
        Candidate candidate = new Candidate(
                election == Election.PRE_VOTE ? term() + 1 : term(),
                election,
                new HashMap<>(Map.of(self.id(), isIncomplete())),
                electionDeadline(now));
        role = candidate;
        boolean isLogSuspect =
                election == Election.PRE_VOTE && (isIncomplete() || rules.consultsLearners(log.members()));
        for (Member member : isLogSuspect ? log.members().all() : log.members().voters()) {
            if (!member.id().equals(self.id())) {
                send(
                        member,
                        new Message.VoteRequest(
                                candidate.term(),
                                election,
                                log.lastIndex(),
                                log.lastTerm(),
                                isLogSuspect ? CandidateLog.SUSPECT : CandidateLog.TRUSTED,
                                acknowledgedBy(member)));
            }
        }
        checkElectionResult(candidate, now);
    }

    private void checkElectionResult(Candidate candidate, long now) {
        if (!rules.knowsMembers(log.end(), electionState)
                || !rules.isElected(
                        log.members(),
                        candidate::hasVoteFrom,
                        voter -> candidate.votes().get(voter.id()))) {
            return;
        }
        if (candidate.election() != Election.PRE_VOTE) {
            electionAttempts = 0;
            isRepaired = isIncomplete();
            role = new Leader(self.id(), term(), settings, rules, log, commitIndex, now);
        } else if (!rules.consultsLearners(log.members())
                || now >= learnerWaitDeadline
                || log.members().all().stream().allMatch(candidate::hasVoteFrom)) {
            startElection(Election.VOTE, now);
        }
    }

    private void setElectionState(ElectionState next) {
        isElectionStateDirty |= !next.equals(electionState);
        electionState = next;
    }

    void receive(Member from, Message message, long now) {
        delays.onMessage(from.id(), now);
        handle(from, message, now);
        if (role instanceof Leader
                || leader().filter(leader -> leader.id().equals(from.id())).isPresent()) {
            delays.expect(from.id(), now);
        }
    }

    private void handle(Member from, Message message, long now) {
        if (message instanceof Message.VoteResponse vote && !vote.isGranted()) {
            learnerWaitDeadline =
                    Math.max(learnerWaitDeadline, now + (long) WAIT_AFTER_REJECTION * settings.maxElectionTimeout());
        }
        switch (message) {
            case Message.MissingEntries missing -> handleMissingEntries(missing, now);
            case Message.LeaderRequest request -> handleLeaderRequest(request, now);
            case Message.VoteRequest request -> handleVoteRequest(from, request, now);
            case Message.VoteResponse vote
            when vote.election() == Election.PRE_VOTE && vote.isGranted() -> handleVoteResponse(from, vote, now);
            default -> {
                if (message.term() > term()) {
                    becomeFollower(message.term(), now);
                }
                if (message.term() == term()) {
                    handleInCurrentTerm(from, message, now);
                } else if (message instanceof Message.AppendEntriesRequest
                        || message instanceof Message.InstallSnapshotRequest) {
                    // The sender is a stale leader. This response carries the new term to it.
                    send(from, new Message.AppendEntriesResponse(term(), 0, false, 0, 0, 0));
                }
            }
        }
    }

    private void handleInCurrentTerm(Member from, Message message, long now) {
        switch (message) {
            case Message.VoteResponse vote -> handleVoteResponse(from, vote, now);
            case Message.AppendEntriesRequest request -> handleAppendEntries(from, request, now);
            case Message.InstallSnapshotRequest chunk -> handleInstallSnapshot(from, chunk, now);
            case Message.AppendEntriesResponse response ->
                asLeader().ifPresent(leader -> leader.onResponse(from, response, now));
            case Message.InstallSnapshotResponse response ->
                asLeader().ifPresent(leader -> leader.onResponse(from, response, now));
            case Message.TimeoutNow _
            when log.members().isVoter(self.id()) && role instanceof Follower -> startElection(Election.TRANSFER, now);
            case Message.TimeoutNow _, Message.VoteRequest _, Message.MissingEntries _, Message.LeaderRequest _ -> {}
        }
        asLeader().ifPresent(leader -> commitIndex = leader.commitIndex());
    }

    private void becomeFollower(long term, long now) {
        if (role instanceof Follower follower && follower.leader() != null) {
            promisedUntil = Math.max(promisedUntil, follower.lastContact() + settings.minElectionTimeout());
        }
        setElectionState(electionState.withVote(term, null));
        role = new Follower(null, now, electionDeadline(now), null);
    }

    private void handleVoteResponse(Member from, Message.VoteResponse vote, long now) {
        if (role instanceof Candidate candidate) {
            candidate.recordVote(from.id(), vote);
            checkElectionResult(candidate, now);
        }
    }

    private void handleVoteRequest(Member from, Message.VoteRequest request, long now) {
        boolean isPreVote = request.election() == Election.PRE_VOTE;
        if (!isIncomplete() && rules.hasLost(request.receiverAckedIndex(), log.lastIndex())) {
            setElectionState(electionState.withMembership(new Position(log.lastTerm(), request.receiverAckedIndex())));
            beginRepair();
        }
        if (request.election() != Election.TRANSFER && (now < promisedUntil || hasLiveLeaderOtherThan(from, now))) {
            asLeader().ifPresent(leader -> leader.onVoteRequest(from, now));
            if (isPreVote) {
                send(from, new Message.VoteResponse(term(), Election.PRE_VOTE, false, isIncomplete()));
            }
            return;
        }
        boolean isUpToDate = rules.isUpToDate(request.lastLogIndex(), request.lastLogTerm(), log)
                && rules.knowsMembers(new Position(request.lastLogTerm(), request.lastLogIndex()), electionState)
                && !rules.hasLost(acknowledgedBy(from), request.lastLogIndex())
                && !(isIncomplete() && request.candidateLog() == CandidateLog.EARLIER_RELEASE);
        if (isPreVote) {
            if (request.candidateLog() == CandidateLog.SUSPECT
                    && request.lastLogIndex() < log.lastIndex()
                    && log.term(request.lastLogIndex()) == request.lastLogTerm()) {
                send(
                        from,
                        new Message.MissingEntries(
                                term(),
                                log.entriesAfter(request.lastLogIndex(), log.lastIndex(), settings.chunkSize())));
            }
            boolean isGranted = request.term() > term() && isUpToDate;
            send(
                    from,
                    new Message.VoteResponse(
                            isGranted ? request.term() : term(), Election.PRE_VOTE, isGranted, isIncomplete()));
            return;
        }
        if (request.term() > term()) {
            becomeFollower(request.term(), now);
        }
        boolean isGranted = request.term() == term() && isUpToDate && rules.mayVote(electionState, from.id());
        if (isGranted) {
            setElectionState(electionState.withVote(term(), from.id()));
            role = new Follower(null, now, electionDeadline(now), null);
        }
        send(from, new Message.VoteResponse(term(), request.election(), isGranted, isIncomplete()));
    }

    /** Leader stickiness: a partitioned or removed member must not depose a live leader. */
    private boolean hasLiveLeaderOtherThan(Member requester, long now) {
        return switch (role) {
            case Leader _ -> true;
            case Candidate _ -> false;
            case Follower follower ->
                follower.leader() != null
                        && !follower.leader().id().equals(requester.id())
                        && now - follower.lastContact() < settings.minElectionTimeout() + delays.extension(now);
        };
    }

    /**
     * Extends the log with the entries that follow it in another member's log. This is as safe as a delayed
     * AppendEntries from a former leader, and acknowledges nothing.
     */
    private void handleMissingEntries(Message.MissingEntries missing, long now) {
        EntryBatch batch = missing.batch();
        if (leader().isPresent() || !log.end().equals(new Position(batch.prevLogTerm(), batch.prevLogIndex()))) {
            return;
        }
        if (missing.term() > term()) {
            becomeFollower(missing.term(), now);
        }
        if (!isIncomplete() && rules.consultsLearners(log.members())) {
            beginRepair();
        }
        log.accept(batch, commitIndex);
        // The votes so far were granted for a different log, which may have listed different voters.
        role = new Follower(null, now, electionDeadline(now), null);
    }

    private void handleAppendEntries(Member leader, Message.AppendEntriesRequest request, long now) {
        electionAttempts = 0;
        role = new Follower(leader, now, electionDeadline(now), null);
        EntryBatch batch = request.batch();
        if (!isIncomplete()
                && request.ackState() != null
                && rules.hasLost(request.ackState().matchIndex(), log.lastIndex())) {
            // A stale copy of the directory may have lost its vote in this term, and any membership change.
            setElectionState(electionState
                    .withVote(term(), leader.id())
                    .withMembership(new Position(term(), request.ackState().matchIndex())));
            beginRepair();
        }
        if (request.ackState() != null) {
            mergeAcknowledged(request.ackState().voters());
        }
        if (log.accept(batch, Math.max(commitIndex, acknowledgedBy(self)))) {
            isRepaired |= isIncomplete() && rules.isRepaired(request, repairId, log);
            // Entries after this batch are not known to match the leader's.
            commitIndex = Math.max(commitIndex, Math.min(request.leaderCommit(), batch.lastIndex()));
            send(
                    leader,
                    new Message.AppendEntriesResponse(term(), request.round(), true, batch.lastIndex(), 0, repairId));
        } else {
            long possibleMatch = log.findPossibleMatch(batch.prevLogIndex(), batch.prevLogTerm());
            send(
                    leader,
                    new Message.AppendEntriesResponse(
                            term(), request.round(), false, possibleMatch, log.term(possibleMatch), repairId));
        }
    }

    private void handleInstallSnapshot(Member leader, Message.InstallSnapshotRequest chunk, long now) {
        IncomingSnapshot incoming = role instanceof Follower follower
                        && follower.incomingSnapshot() != null
                        && follower.incomingSnapshot().matches(chunk)
                ? follower.incomingSnapshot()
                : new IncomingSnapshot(chunk);
        role = new Follower(leader, now, electionDeadline(now), incoming);
        if (chunk.lastIncludedIndex() > commitIndex) {
            incoming.add(chunk);
            if (incoming.bytesReceived() < chunk.size()) {
                send(
                        leader,
                        new Message.InstallSnapshotResponse(
                                term(), chunk.round(), chunk.lastIncludedIndex(), incoming.bytesReceived()));
                return;
            }
            log.install(new Snapshot(
                    chunk.lastIncludedIndex(), chunk.lastIncludedTerm(), chunk.members(), incoming.bytes()));
            commitIndex = chunk.lastIncludedIndex();
        }
        role = new Follower(leader, now, electionDeadline(now), null);
        send(leader, new Message.AppendEntriesResponse(term(), chunk.round(), true, commitIndex, 0, repairId));
    }

    /** Returns whether this member is the leader and has appended the request; if not, the caller must retry. */
    boolean handleLeaderRequest(Message.LeaderRequest request, long now) {
        return role instanceof Leader leader && leader.handleRequest(request, now);
    }

    /** Compacts the log, given the state machine's state at an applied index. */
    void compact(long applied, byte[] state, long now) {
        log.compact(
                applied,
                state,
                asLeader().map(leader -> leader.minMatchIndex(now)).orElse(applied),
                settings);
    }

    private void send(Member to, Message message) {
        messages.add(new Envelope(to, message));
    }

    /** Returns and clears the pending writes and messages. */
    Effects effects(long now) {
        asLeader().ifPresent(leader -> leader.sendRequests(now, this::send));
        if (log.isWritten()) {
            recordPersistedLog();
        }
        Snapshot snapshot = log.needsRewrite() ? log.snapshot() : null;
        Effects effects = new Effects(
                isElectionStateDirty ? electionState : null, snapshot, log.takeUnwritten(), List.copyOf(messages));
        isElectionStateDirty = false;
        messages.clear();
        return effects;
    }

    /** Returns the heartbeats to send during a write. Must be called before the write starts. */
    FsyncHeartbeats fsyncHeartbeats() {
        return switch (role) {
            case Follower follower ->
                new FsyncHeartbeats(
                        term(),
                        follower.leader() == null ? null : follower.leader().id(),
                        List.of());
            case Candidate _ -> new FsyncHeartbeats(term(), null, List.of());
            case Leader leader -> new FsyncHeartbeats(term(), null, leader.heartbeats());
        };
    }

    /**
     * Records that the last {@link #effects} are on stable storage. Restarts the election timeout, because no message
     * was processed during the write and no member could respond.
     *
     * @param heartbeats the heartbeats that were exchanged during the write
     */
    void onPersisted(FsyncHeartbeats heartbeats, long now) {
        recordPersistedLog();
        switch (role) {
            case Follower follower ->
                role = new Follower(
                        follower.leader(),
                        heartbeats.lastContact(follower.leader(), follower.lastContact()),
                        Math.max(follower.deadline(), electionDeadline(now)),
                        follower.incomingSnapshot());
            case Candidate candidate ->
                role = new Candidate(candidate.term(), candidate.election(), candidate.votes(), electionDeadline(now));
            case Leader leader -> {
                leader.onPersisted(log.lastIndex());
                commitIndex = leader.commitIndex();
            }
        }
    }
}
