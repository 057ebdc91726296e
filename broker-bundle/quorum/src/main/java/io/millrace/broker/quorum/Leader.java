package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;

/**
 * The leader role for one term: replicates the log, advances the commit index, and performs membership changes, check
 * quorum and leadership transfer.
 */
final class Leader implements Role {

    private final Uuid self;
    private final long term;
    private final Settings settings;
    private final Rules rules;
    private final RaftLog log;
    private final long termStartIndex;
    private final Map<Uuid, ReplicaProgress> followers = new LinkedHashMap<>();
    /** Removed members that have not learned of their removal yet. */
    private final Map<Uuid, Member> leaving = new LinkedHashMap<>();

    private long commitIndex;
    private long persistedIndex;
    private long nextHeartbeat;
    private Member transferTarget;
    private long transferDeadline;
    /** Set once TimeoutNow is sent. The target may then be elected at any time, so this leader has no lease. */
    private boolean isTimeoutNowSent;

    /** Appends a no-op entry. Committing it also commits all entries left by earlier leaders. */
    Leader(Uuid self, long term, Settings settings, Rules rules, RaftLog log, long commitIndex, long now) {
        this.self = self;
        this.term = term;
        this.settings = settings;
        this.rules = rules;
        this.log = log;
        this.commitIndex = commitIndex;
        this.nextHeartbeat = now;
        log.append(Entry.noOp(term));
        this.termStartIndex = log.lastIndex();
        trackNewMembers(now);
    }

    private void trackNewMembers(long now) {
        for (Member member : log.members().all()) {
            if (!member.id().equals(self)) {
                followers.computeIfAbsent(member.id(), _ -> new ReplicaProgress(settings, rules, log.lastIndex(), now));
            }
        }
    }

    @Override
    public long deadline() {
        return nextHeartbeat;
    }

    /** Returns the index of this leader's first entry. Once it is applied, so are all earlier committed entries. */
    long termStartIndex() {
        return termStartIndex;
    }

    long commitIndex() {
        return commitIndex;
    }

    Optional<ReplicaProgress> follower(Uuid id) {
        return Optional.ofNullable(followers.get(id));
    }

    /** Returns, per voter, the highest committed index that it has acknowledged. Its log must never lose those. */
    Map<Uuid, Long> acknowledged() {
        Map<Uuid, Long> indexes = new LinkedHashMap<>();
        log.members().voters().forEach(voter -> indexes.put(voter.id(), Math.min(commitIndex, persistedIndex(voter))));
        return indexes;
    }

    private long persistedIndex(Member voter) {
        return voter.id().equals(self)
                ? persistedIndex
                : followers.get(voter.id()).matchIndex();
    }

    /**
     * Check quorum: returns whether another leader may have been elected, because a majority has not responded within
     * the election timeout or a leadership transfer has timed out after TimeoutNow.
     *
     * @param extension how much longer than the election timeout to wait for responses
     */
    boolean hasLostQuorum(long now, long extension) {
        return isTimeoutNowSent && now >= transferDeadline
                || !log.members().isMajority(voter -> isResponsive(voter, now - extension));
    }

    private boolean isResponsive(Member member, long now) {
        return member.id().equals(self)
                || follower(member.id())
                        .filter(follower -> follower.isResponsive(now))
                        .isPresent();
    }

    /** Returns the lowest match index among the members that respond. */
    long minMatchIndex(long now) {
        return followers.values().stream()
                .filter(follower -> follower.isResponsive(now))
                .mapToLong(ReplicaProgress::matchIndex)
                .min()
                .orElse(log.lastIndex());
    }

    /** Records that the leader's own log is on stable storage up to that index. */
    void onPersisted(long index) {
        persistedIndex = index;
        advanceCommitIndex();
    }

    void onResponse(Member from, Message.AppendEntriesResponse response, long now) {
        follower(from.id()).ifPresent(follower -> follower.onResponse(response, log, now));
        advanceCommitIndex();
    }

    void onResponse(Member from, Message.InstallSnapshotResponse response, long now) {
        follower(from.id()).ifPresent(follower -> follower.onResponse(response, now));
    }

    private void advanceCommitIndex() {
        long majorityIndex = rules.majorityIndex(log.members(), this::persistedIndex);
        // An entry of an earlier term can be overwritten by a leader of an intermediate term, even if a majority has
        // it. Only an entry of the current term advances the commit index, and it commits all entries before it.
        if (majorityIndex > commitIndex && log.term(majorityIndex) == term) {
            commitIndex = majorityIndex;
        }
    }

    /** Returns whether the request was appended to the log. */
    boolean handleRequest(Message.LeaderRequest request, long now) {
        if (transferTarget != null) {
            return false;
        }
        return switch (request) {
            case Message.Propose proposal -> {
                log.append(new Entry(term, Entry.Kind.DATA, proposal.entry()));
                yield true;
            }
            case Message.AddMember addition -> {
                Member requested = addition.member();
                boolean isCaughtUp = follower(requested.id())
                        .filter(follower -> follower.isCaughtUp(now))
                        .isPresent();
                yield changeMembership(log.members().adding(requested, isCaughtUp), now);
            }
            case Message.RemoveMember(int node) ->
                removeOrDemote(
                        node, log.members().containsNode(node) ? log.members().without(node) : Optional.empty(), now);
            case Message.DemoteVoter(int node) ->
                removeOrDemote(node, log.members().demoting(node), now);
        };
    }

    private boolean removeOrDemote(int node, Optional<Members> next, long now) {
        if (log.members().find(self).filter(leader -> leader.node() == node).isPresent()) {
            // Transfer leadership and let the next leader make the change, so that a leader is always a voter.
            transferLeadership(now);
            return false;
        }
        return changeMembership(next, now);
    }

    /**
     * Appends a membership change. Allows one at a time, and none whose new majority needs an unresponsive member: that
     * member may never return, and nothing could be committed until it does.
     */
    private boolean changeMembership(Optional<Members> next, long now) {
        if (next.isEmpty()
                || !next.get().isVoter(self)
                || !rules.mayChangeMembers(commitIndex, log.membersIndex(), termStartIndex)
                || !next.get().isMajority(voter -> isResponsive(voter, now))) {
            return false;
        }
        for (Member member : log.members().all()) {
            if (next.get().find(member.id()).isEmpty()) {
                leaving.put(member.id(), member);
            }
        }
        log.append(Entry.of(term, next.get()));
        next.get().all().forEach(member -> leaving.remove(member.id()));
        trackNewMembers(now);
        return true;
    }

    /** Handles a vote request. A member that was removed while it was down campaigns until it learns of that. */
    void onVoteRequest(Member candidate, long now) {
        if (log.members().find(candidate.id()).isEmpty()) {
            leaving.put(candidate.id(), candidate);
            followers.computeIfAbsent(candidate.id(), _ -> new ReplicaProgress(settings, rules, log.lastIndex(), now));
        }
    }

    /** Starts a leadership transfer to the most up-to-date voter. Returns false if no other voter responds. */
    boolean transferLeadership(long now) {
        if (transferTarget == null) {
            transferTarget = log.members().voters().stream()
                    .filter(voter -> !voter.id().equals(self) && isResponsive(voter, now))
                    .max(Comparator.comparingLong(
                            voter -> followers.get(voter.id()).matchIndex()))
                    .orElse(null);
            transferDeadline = now + settings.maxElectionTimeout();
        }
        return transferTarget != null;
    }

    /** Sends the requests that are due: AppendEntries, InstallSnapshot, heartbeats and TimeoutNow. */
    void sendRequests(long now, BiConsumer<Member, Message> send) {
        boolean isHeartbeatDue = now >= nextHeartbeat;
        if (isHeartbeatDue) {
            nextHeartbeat = now + settings.heartbeatInterval();
        }
        for (Member member : log.members().all()) {
            if (!member.id().equals(self)) {
                boolean losesVote =
                        !member.isVoter() && log.membersAt(commitIndex).isVoter(member.id());
                replicateTo(member, losesVote ? commitIndex : log.lastIndex(), isHeartbeatDue, now, send);
            }
        }
        // A member gets the entry that removes or demotes it only after it is committed. A voter that wrongly believed
        // it had been removed would never stand for election.
        leaving.values().forEach(member -> replicateTo(member, commitIndex, isHeartbeatDue, now, send));
        leaving.values().removeIf(member -> canStopTracking(member, now) && followers.remove(member.id()) != null);
        if (transferTarget != null && now >= transferDeadline && !isTimeoutNowSent) {
            transferTarget = null;
        } else if (transferTarget != null
                && isHeartbeatDue
                && followers.get(transferTarget.id()).matchIndex() == log.lastIndex()) {
            isTimeoutNowSent = true;
            send.accept(transferTarget, new Message.TimeoutNow(term));
        }
    }

    /**
     * Returns heartbeats for all other members. They carry nothing new, so they can be sent at any time in this term.
     */
    List<Envelope> heartbeats() {
        return log.members().all().stream()
                .filter(member -> !member.id().equals(self))
                .map(member -> new Envelope(member, followers.get(member.id()).heartbeat(log, term, commitIndex)))
                .toList();
    }

    private void replicateTo(
            Member member, long index, boolean isHeartbeatDue, long now, BiConsumer<Member, Message> send) {
        Message next = followers
                .get(member.id())
                .nextRequest(log, term, commitIndex, acknowledged(), index, isHeartbeatDue, now);
        if (next != null) {
            send.accept(member, next);
        }
    }

    private boolean canStopTracking(Member member, long now) {
        ReplicaProgress follower = followers.get(member.id());
        return follower.knowsCommitted(log.membersIndex()) || !follower.isResponsive(now);
    }
}
