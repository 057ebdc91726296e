package io.millrace.broker.cluster;

import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Who is in the quorum: the registered nodes. One of one or two nodes votes, three of up to four, five of more. Two
 * voters are worse than one, and many are slow.
 */
final class Voters {

    /** The controller asks again at its next tick if the change is still needed. */
    private static final long ASK_MILLIS = 100;

    enum Action {
        REMOVE,
        DEMOTE,
        PROMOTE
    }

    record Change(Action action, Member member) {}

    private Voters() {}

    static int wanted(int members) {
        return members < 3 ? 1 : members < 5 ? 3 : 5;
    }

    /** Takes the next step towards the members that the metadata calls for. Does not block. */
    static void reconcile(Quorum quorum, Supplier<ClusterNodes> newest) {
        // Any other node may know members whose registrations it has not applied yet, as during its start.
        if (!quorum.isLeader()) {
            return;
        }
        // In this order: a node is registered before it is admitted, so a new member is never taken for a removed one.
        List<Member> members = quorum.members();
        ClusterNodes nodes = newest.get();
        next(members, node -> nodes.node(node).isPresent(), nodes::isLive)
                .ifPresent(change -> ask(quorum, change).orTimeout(ASK_MILLIS, TimeUnit.MILLISECONDS));
    }

    private static CompletableFuture<Void> ask(Quorum quorum, Change change) {
        Member member = change.member();
        return switch (change.action()) {
            case REMOVE -> quorum.removeMember(member.node());
            case DEMOTE -> quorum.demote(member.node());
            case PROMOTE -> quorum.addMember(new Member(member.node(), member.id(), member.address(), true));
        };
    }

    static boolean areSettledWithout(int node, List<Member> members) {
        return members.stream().noneMatch(member -> member.node() == node)
                && members.stream().filter(Member::isVoter).count() <= wanted(members.size());
    }

    /** @return empty if the members are right, or no learner is there to be promoted */
    static Optional<Change> next(List<Member> members, IntPredicate registered, IntPredicate live) {
        Optional<Member> removed = members.stream().filter(member -> !registered.test(member.node())).findFirst();
        if (removed.isPresent()) {
            return Optional.of(new Change(Action.REMOVE, removed.get()));
        }
        List<Member> voters = members.stream().filter(Member::isVoter).toList();
        if (voters.size() > wanted(members.size())) {
            return voters.stream()
                    .max(Comparator.comparing((Member voter) -> !live.test(voter.node())).thenComparing(Member::node))
                    .map(voter -> new Change(Action.DEMOTE, voter));
        }
        return members.stream()
                .filter(member -> voters.size() < wanted(members.size()) && !member.isVoter() && live.test(member.node()))
                .findFirst()
                .map(learner -> new Change(Action.PROMOTE, learner));
    }
}
