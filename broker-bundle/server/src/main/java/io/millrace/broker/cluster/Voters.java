package io.millrace.broker.cluster;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps the quorum's members in line with the registered nodes. A cluster of one or two nodes has one voter, of three
 * or four nodes three voters, and a larger one five. Two voters are less available than one, and many are slow.
 *
 * <p>The voters are spread over the racks. A node that is being decommissioned gives up its vote, and a dead node does
 * so if a live learner can take it.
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

    static Set<Integer> of(Quorum quorum) {
        return quorum.members().stream()
                .filter(Member::isVoter)
                .map(Member::node)
                .collect(Collectors.toSet());
    }

    /** Requests the next membership change that the metadata calls for. Does not block. */
    static void reconcile(Quorum quorum, Supplier<ClusterImage> latest, Set<Integer> dead) {
        // Only the leader may decide. Another node may know members whose registrations it has not applied yet, for
        // example during startup.
        if (!quorum.isLeader()) {
            return;
        }
        // Read the members first: a node registers before it is added, so a new member is never mistaken for a removed
        // one.
        List<Member> members = quorum.members();
        next(members, latest.get(), dead)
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
    static Optional<Change> next(List<Member> members, ClusterImage image, Set<Integer> dead) {
        Optional<Member> removed = members.stream()
                .filter(member -> image.nodes().node(member.node()).isEmpty())
                .findFirst();
        if (removed.isPresent()) {
            return Optional.of(new Change(Action.REMOVE, removed.get()));
        }
        List<Member> wanted = wanted(members, image, dead);
        List<Member> voters = members.stream().filter(Member::isVoter).toList();
        // A successor is promoted before its predecessor is demoted, so that a swap never lowers the fault tolerance.
        Optional<Member> successor =
                wanted.stream().filter(member -> !member.isVoter()).findFirst();
        if (successor.isPresent() && voters.size() <= wanted.size()) {
            return Optional.of(new Change(Action.PROMOTE, successor.get()));
        }
        return voters.stream()
                .filter(voter -> !wanted.contains(voter))
                .max(Comparator.comparing((Member voter) -> !image.nodes().isLive(voter.node()))
                        .thenComparing(Member::node))
                .map(voter -> new Change(Action.DEMOTE, voter));
    }

    /** Chooses the voters one by one. Where the racks allow it, the present voters stay. */
    private static List<Member> wanted(List<Member> members, ClusterImage image, Set<Integer> dead) {
        Predicate<Member> isLeaving = member -> NodeMode.of(image, member.node()) == NodeMode.DECOMMISSIONING;
        Predicate<Member> isOffline = member -> !image.nodes().isLive(member.node());

        int count = targetCount(members, image);
        List<Member> candidates = new ArrayList<>(members);
        candidates.removeIf(
                member -> !member.isVoter() && isOffline.or(isLeaving).test(member));
        Map<Object, Integer> votesByRack = new HashMap<>();
        Comparator<Member> preference = Comparator.comparing(isLeaving::test)
                .thenComparing(member -> dead.contains(member.node()))
                .thenComparing(member -> votesByRack.getOrDefault(rack(member, image), 0))
                .thenComparing(member -> !member.isVoter())
                .thenComparing(isOffline::test)
                .thenComparing(Member::node);
        List<Member> wanted = new ArrayList<>();
        while (wanted.size() < count && !candidates.isEmpty()) {
            Member best = Collections.min(candidates, preference);
            candidates.remove(best);
            wanted.add(best);
            votesByRack.merge(rack(best, image), 1, Integer::sum);
        }
        return wanted;
    }

    /** Three voters in three racks survive the loss of any rack. Five do not if three of them must share one. */
    static int targetCount(List<Member> members, ClusterImage image) {
        Collection<Long> rackSizes = members.stream()
                .filter(member -> NodeMode.of(image, member.node()) != NodeMode.DECOMMISSIONING)
                .collect(Collectors.groupingBy(member -> rack(member, image), Collectors.counting()))
                .values();
        int count =
                targetCount((int) rackSizes.stream().mapToLong(Long::longValue).sum());
        long spreadable =
                rackSizes.stream().mapToLong(size -> Math.min(size, 2)).sum();
        return rackSizes.size() >= 3 && spreadable < count ? 3 : count;
    }

    /** A node without a rack is a rack of its own. */
    private static Object rack(Member member, ClusterImage image) {
        return image.nodes().node(member.node()).<Object>map(NodeImage::rack).orElse(member.node());
    }
}
