package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;

/** One member while it leads in one term: who has how much of the log, what of it is committed, which members there are. */
final class Leadership implements Role {

    private final Uuid self;
    private final long term;
    private final Settings settings;
    private final Rules rules;
    private final RaftLog log;
    private final long since;
    private final Map<Uuid, Follower> followers = new LinkedHashMap<>();
    /** Those who are no members any more and do not know it yet. */
    private final Map<Uuid, Member> leaving = new LinkedHashMap<>();
    private long committed;
    private long stored;
    private long nextHeartbeat;
    private Member successor;
    private long handoverEnd;
    /** The successor may be elected at any time from then on, so this leader has no lease any more. */
    private boolean isSuccessorTold;

    /** Begins with an entry of its own, which commits all that former leaders left. */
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

    /** Index of its first entry: when that is applied, everything is that was committed before. */
    long since() {
        return since;
    }

    long committed() {
        return committed;
    }

    Optional<Follower> follower(Uuid id) {
        return Optional.ofNullable(followers.get(id));
    }

    /** Up to where each voter has acknowledged committed entries, which no log may ever lose. */
    Map<Uuid, Long> acknowledged() {
        Map<Uuid, Long> ends = new LinkedHashMap<>();
        log.members().voters().forEach(voter -> ends.put(voter.id(), Math.min(committed, stored(voter))));
        return ends;
    }

    private long stored(Member voter) {
        return voter.id().equals(self) ? stored : followers.get(voter.id()).matched();
    }

    /** Whether others could have elected somebody else meanwhile. */
    boolean isDeserted(long now) {
        return isSuccessorTold && now >= handoverEnd || !log.members().isMajority(voter -> isThere(voter, now));
    }

    private boolean isThere(Member member, long now) {
        return member.id().equals(self) || follower(member.id()).filter(follower -> follower.isHeard(now)).isPresent();
    }

    /** Up to where all who answer have the log. */
    long needed(long now) {
        return followers.values().stream().filter(follower -> follower.isHeard(now)).mapToLong(Follower::matched).min().orElse(log.last());
    }

    /** This member has its own log on stable storage. */
    void stored(long end) {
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
        // An entry of an older term can still be replaced by a leader of a term between, even if a majority has it; one of this term settles all before it.
        if (agreed > committed && log.term(agreed) == term) {
            committed = agreed;
        }
    }

    /** @return whether it was taken into the log, or is so already */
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
            // Its successor does it, so that there is never a leader that is no voter.
            handOver(now);
            return false;
        }
        return change(next, now);
    }

    /** One at a time, and none that would have to wait for somebody who may never come back: meanwhile nothing could be committed. */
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

    /** Somebody wants to be elected. One that was removed while it was away does so until it is told. */
    void greet(Member candidate, long now) {
        if (log.members().find(candidate.id()).isEmpty()) {
            leaving.put(candidate.id(), candidate);
            followers.computeIfAbsent(candidate.id(), _ -> new Follower(settings, rules, log.last(), now));
        }
    }

    /** @return false if there is no other voter that could lead */
    boolean handOver(long now) {
        if (successor == null) {
            successor = log.members().voters().stream().filter(voter -> !voter.id().equals(self) && isThere(voter, now))
                    .max(Comparator.comparingLong(voter -> followers.get(voter.id()).matched())).orElse(null);
            handoverEnd = now + settings.longestSilence();
        }
        return successor != null;
    }

    /** What there is to tell the others at that time. */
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
        // They get the entry that removes or demotes them only when it is in force: a voter that wrongly thought it was none would not stand for election.
        leaving.values().forEach(member -> feed(member, committed, isDue, now, send));
        leaving.values().removeIf(member -> isGone(member, now) && followers.remove(member.id()) != null);
        if (successor != null && now >= handoverEnd && !isSuccessorTold) {
            successor = null;
        } else if (successor != null && isDue && followers.get(successor.id()).matched() == log.last()) {
            isSuccessorTold = true;
            send.accept(successor, new Message.TakeOver(term));
        }
    }

    /** That this member is there, and leads. They say nothing new, so that they can be sent at any time in this term. */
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
