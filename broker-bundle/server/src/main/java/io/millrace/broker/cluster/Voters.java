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
 * Keeps the quorum's members in line with the registered nodes. A cluster of one or two nodes has one voter, of three
 * or four nodes three voters, and a larger one five. Two voters are less available than one, and many are slow.
 */
final class Voters {

    /** The controller retries at its next tick if the change is still needed. */
    private static final long REQUEST_TIMEOUT_MILLIS = 100;

    enum Action {
        REMOVE,
        DEMOTE,
        PROMOTE
    }

    record Change(Action action, Member member) {}

    private Voters() {}

    static int targetCount(int members) {
        return members < 3 ? 1 : members < 5 ? 3 : 5;
    }

    /** Requests the next membership change that the metadata calls for. Does not block. */
    static void reconcile(Quorum quorum, Supplier<ClusterNodes> latest) {
        // Only the leader may decide. Another node may know members whose registrations it has not applied yet, for
        // example during startup.
        if (!quorum.isLeader()) {
            return;
        }
        // Read the members first: a node registers before it is added, so a new member is never mistaken for a removed
        // one.
        List<Member> members = quorum.members();
        ClusterNodes nodes = latest.get();
        next(members, node -> nodes.node(node).isPresent(), nodes::isLive)
                .ifPresent(change -> request(quorum, change).orTimeout(REQUEST_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    }

    private static CompletableFuture<Void> request(Quorum quorum, Change change) {
        Member member = change.member();
        return switch (change.action()) {
            case REMOVE -> quorum.removeMember(member.node());
            case DEMOTE -> quorum.demote(member.node());
            case PROMOTE -> quorum.addMember(new Member(member.node(), member.id(), member.address(), true));
        };
    }

    static boolean areSettledWithout(int node, List<Member> members) {
        return members.stream().noneMatch(member -> member.node() == node)
                && members.stream().filter(Member::isVoter).count() <= targetCount(members.size());
    }

    /** Returns the next change; empty if none is needed, or no live learner can be promoted. */
    static Optional<Change> next(List<Member> members, IntPredicate registered, IntPredicate live) {
        Optional<Member> removed = members.stream()
                .filter(member -> !registered.test(member.node()))
                .findFirst();
        if (removed.isPresent()) {
            return Optional.of(new Change(Action.REMOVE, removed.get()));
        }
        List<Member> voters = members.stream().filter(Member::isVoter).toList();
        if (voters.size() > targetCount(members.size())) {
            return voters.stream()
                    .max(Comparator.comparing((Member voter) -> !live.test(voter.node()))
                            .thenComparing(Member::node))
                    .map(voter -> new Change(Action.DEMOTE, voter));
        }
        return members.stream()
                .filter(member ->
                        voters.size() < targetCount(members.size()) && !member.isVoter() && live.test(member.node()))
                .findFirst()
                .map(learner -> new Change(Action.PROMOTE, learner));
    }
}
