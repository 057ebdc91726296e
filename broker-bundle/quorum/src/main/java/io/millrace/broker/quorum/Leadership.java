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
final class Leadership implements Role {

    private final Uuid self;
    private final long term;
    private final Settings settings;
    private final Rules rules;
    private final RaftLog log;
    private final long since;
    private final Map<Uuid, Follower> followers = new LinkedHashMap<>();
    /** Removed members that have not learned of their removal yet. */
    private final Map<Uuid, Member> leaving = new LinkedHashMap<>();
    private long committed;
    private long stored;
    private long nextHeartbeat;
    private Member successor;
    private long handoverEnd;
    /** Set once TimeoutNow is sent. The target may then be elected at any time, so this leader has no lease. */
    private boolean isSuccessorTold;

    /** Appends a no-op entry. Committing it also commits all entries left by earlier leaders. */
    Leadership(Uuid self, long term, Settings settings, Rules rules, RaftLog log, long committed, long now) {
        this.self = self;
        this.term = term;
        this.settings = settings;
        this.rules = rules;
        this.log = log;
        this.committed = committed;
        this.nextHeartbeat = now;
        log.append(Entry.leadership(term));
        this.since = log.last();
        meet(now);
    }

    private void meet(long now) {
        for (Member member : log.members().all()) {
            if (!member.id().equals(self)) {
                followers.computeIfAbsent(member.id(), _ -> new Follower(settings, rules, log.last(), now));
            }
        }
    }

    @Override
    public long deadline() {
        return nextHeartbeat;
    }

    /** Returns the index of this leader's first entry. Once it is applied, so are all earlier committed entries. */
    long since() {
        return since;
    }

    long committed() {
        return committed;
    }

    Optional<Follower> follower(Uuid id) {
        return Optional.ofNullable(followers.get(id));
    }

    /** Returns, per voter, the highest committed index that it has acknowledged. Its log must never lose those. */
    Map<Uuid, Long> acknowledged() {
        Map<Uuid, Long> ends = new LinkedHashMap<>();
        log.members().voters().forEach(voter -> ends.put(voter.id(), Math.min(committed, stored(voter))));
        return ends;
    }

    private long stored(Member voter) {
        return voter.id().equals(self) ? stored : followers.get(voter.id()).matched();
    }

    /**
     * Check quorum: returns whether another leader may have been elected, because a majority has not responded within
     * the election timeout or a leadership transfer has timed out after TimeoutNow.
     */
    boolean isDeserted(long now) {
        return isSuccessorTold && now >= handoverEnd || !log.members().isMajority(voter -> isThere(voter, now));
    }

    private boolean isThere(Member member, long now) {
        return member.id().equals(self) || follower(member.id()).filter(follower -> follower.isHeard(now)).isPresent();
    }

    /** Returns the lowest match index among the members that respond. */
    long needed(long now) {
        return followers.values().stream().filter(follower -> follower.isHeard(now)).mapToLong(Follower::matched).min().orElse(log.last());
    }

    /** Records that the leader's own log is on stable storage up to that index. */
    void onPersisted(long end) {
        stored = end;
        advance();
    }

    void answered(Member from, Message.Appended answer, long now) {
        follower(from.id()).ifPresent(follower -> follower.answered(answer, log, now));
        advance();
    }

    void answered(Member from, Message.Received answer, long now) {
        follower(from.id()).ifPresent(follower -> follower.answered(answer, now));
    }

    private void advance() {
        long agreed = rules.agreed(log.members(), this::stored);
        // An entry of an earlier term can be overwritten by a leader of an intermediate term, even if a majority has
        // it. Only an entry of the current term advances the commit index, and it commits all entries before it.
        if (agreed > committed && log.term(agreed) == term) {
            committed = agreed;
        }
    }

    /** Returns whether the request was appended to the log. */
    boolean grant(Message.Wish wish, long now) {
        if (successor != null) {
            return false;
        }
        return switch (wish) {
            case Message.Propose proposal -> {
                log.append(new Entry(term, Entry.Kind.DATA, proposal.entry()));
                yield true;
            }
            case Message.Admit admission -> {
                Member wished = admission.member();
                boolean isCaughtUp = follower(wished.id()).filter(follower -> follower.isCaughtUp(now)).isPresent();
                yield change(log.members().admitting(wished, isCaughtUp), now);
            }
            case Message.Remove(int node) -> takeVote(node, log.members().haveNode(node) ? log.members().without(node) : Optional.empty(), now);
            case Message.Demote(int node) -> takeVote(node, log.members().demoting(node), now);
        };
    }

    private boolean takeVote(int node, Optional<Members> next, long now) {
        if (log.members().find(self).filter(leader -> leader.node() == node).isPresent()) {
            // Transfer leadership and let the next leader make the change, so that a leader is always a voter.
            handOver(now);
            return false;
        }
        return change(next, now);
    }

    /**
     * Appends a membership change. Allows one at a time, and none whose new majority needs an unresponsive member: that
     * member may never return, and nothing could be committed until it does.
     */
    private boolean change(Optional<Members> next, long now) {
        if (next.isEmpty() || !next.get().votes(self) || !rules.mayChangeMembers(committed, log.membersSince(), since)
                || !next.get().isMajority(voter -> isThere(voter, now))) {
            return false;
        }
        for (Member member : log.members().all()) {
            if (next.get().find(member.id()).isEmpty()) {
                leaving.put(member.id(), member);
            }
        }
        log.append(Entry.of(term, next.get()));
        next.get().all().forEach(member -> leaving.remove(member.id()));
        meet(now);
        return true;
    }

    /** Handles a vote request. A member that was removed while it was down campaigns until it learns of that. */
    void greet(Member candidate, long now) {
        if (log.members().find(candidate.id()).isEmpty()) {
            leaving.put(candidate.id(), candidate);
            followers.computeIfAbsent(candidate.id(), _ -> new Follower(settings, rules, log.last(), now));
        }
    }

    /** Starts a leadership transfer to the most up-to-date voter. Returns false if no other voter responds. */
    boolean handOver(long now) {
        if (successor == null) {
            successor = log.members().voters().stream().filter(voter -> !voter.id().equals(self) && isThere(voter, now))
                    .max(Comparator.comparingLong(voter -> followers.get(voter.id()).matched())).orElse(null);
            handoverEnd = now + settings.longestSilence();
        }
        return successor != null;
    }

    /** Sends the requests that are due: AppendEntries, InstallSnapshot, heartbeats and TimeoutNow. */
    void speak(long now, BiConsumer<Member, Message> send) {
        boolean isDue = now >= nextHeartbeat;
        if (isDue) {
            nextHeartbeat = now + settings.heartbeat();
        }
        for (Member member : log.members().all()) {
            if (!member.id().equals(self)) {
                boolean losesVote = !member.votes() && log.membersAt(committed).votes(member.id());
                feed(member, losesVote ? committed : log.last(), isDue, now, send);
            }
        }
        // A member gets the entry that removes or demotes it only after it is committed. A voter that wrongly believed
        // it had been removed would never stand for election.
        leaving.values().forEach(member -> feed(member, committed, isDue, now, send));
        leaving.values().removeIf(member -> isGone(member, now) && followers.remove(member.id()) != null);
        if (successor != null && now >= handoverEnd && !isSuccessorTold) {
            successor = null;
        } else if (successor != null && isDue && followers.get(successor.id()).matched() == log.last()) {
            isSuccessorTold = true;
            send.accept(successor, new Message.TakeOver(term));
        }
    }

    /**
     * Returns heartbeats for all other members. They carry nothing new, so they can be sent at any time in this term.
     */
    List<Envelope> signs() {
        return log.members().all().stream().filter(member -> !member.id().equals(self))
                .map(member -> new Envelope(member, followers.get(member.id()).sign(log, term, committed))).toList();
    }

    private void feed(Member member, long end, boolean isDue, long now, BiConsumer<Member, Message> send) {
        Message next = followers.get(member.id()).next(log, term, committed, acknowledged(), end, isDue, now);
        if (next != null) {
            send.accept(member, next);
        }
    }

    private boolean isGone(Member member, long now) {
        Follower follower = followers.get(member.id());
        return follower.knows(log.membersSince()) || !follower.isHeard(now);
    }
}
