package io.millrace.broker.cluster;

import io.millrace.api.health.Obstacle;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.replica.PartitionAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides from the metadata whether a node has caught up, and what would be unavailable without it.
 *
 * @param members the members of the metadata quorum
 * @param targetVoters how many of them should be voters
 */
record AvailabilityRules(int node, ClusterImage image, List<Member> members, int targetVoters) {

    private static final int MAX_LISTED = 5;

    /**
     * Returns what the node has not caught up with. Two kinds of replica do not count, because waiting for them could
     * block a rolling restart for hours or for ever: those that a reassignment is adding or removing, and those of
     * partitions without a leader.
     */
    Optional<Obstacle> lag() {
        if (!isVoter() && voters().size() < targetVoters) {
            return Optional.of(Obstacle.of("the metadata quorum is still adding a voter"));
        }
        return partitions(
                "this node is not yet in the ISR of %s",
                assigned -> {
                    PartitionState state = assigned.state();
                    return state.hasLeader()
                            && !state.isr().contains(node)
                            && !state.adding().contains(node)
                            && !state.removing().contains(node);
                });
    }

    /** Returns what stopping the node would make unavailable now, but not once the other nodes are healthy. */
    Optional<Obstacle> stopRisk() {
        List<Member> voters = voters();
        List<Integer> down = voters.stream()
                .map(Member::node)
                .filter(voter -> voter != node && !image.nodes().isLive(voter))
                .toList();
        if (isVoter() && targetVoters > 1 && voters.size() - down.size() - 1 <= voters.size() / 2) {
            return Optional.of(Obstacle.of("the metadata quorum would lose its majority, because "
                    + (down.isEmpty() ? "it is still adding a voter" : "these voters are down: " + down)));
        }
        return partitions(
                "%s would fall below min.insync.replicas",
                assigned -> hasSpareReplica(assigned)
                        && assigned.state().isr().contains(node)
                        && assigned.state().isr().size() <= assigned.minIsr());
    }

    /** Returns what is unavailable without the node even if all other nodes are healthy. */
    Optional<String> unavoidableOutage() {
        if (isVoter() && voters().size() == 1) {
            return Optional.of("this node is the only voter, so the cluster is unavailable while it is down");
        }
        return partitions(
                        "%s cannot take acks=all writes while this node is down, for lack of replicas",
                        assigned -> !hasSpareReplica(assigned))
                .map(Obstacle::detail);
    }

    private static boolean hasSpareReplica(PartitionAssignment assigned) {
        return assigned.state().establishedReplicaCount() > assigned.minIsr();
    }

    private List<Member> voters() {
        return members.stream().filter(Member::isVoter).toList();
    }

    private boolean isVoter() {
        return voters().stream().anyMatch(voter -> voter.node() == node);
    }

    /**
     * Describes the node's partitions that match; empty if none does.
     *
     * @param sentence has {@code %s} in place of their number
     */
    private Optional<Obstacle> partitions(String sentence, Predicate<PartitionAssignment> matches) {
        List<String> listed = new ArrayList<>();
        int count = 0;
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                if (image.partition(topic, index).replicas().contains(node)
                        && matches.test(PartitionAssignment.of(image, topic, index))) {
                    count++;
                    if (count <= MAX_LISTED) {
                        listed.add(topic.name() + "-" + index);
                    }
                }
            }
        }
        String summary = sentence.replace("%s", count + (count == 1 ? " partition" : " partitions"));
        String names = String.join(", ", listed) + (count > MAX_LISTED ? " and " + (count - MAX_LISTED) + " more" : "");
        return count == 0 ? Optional.empty() : Optional.of(new Obstacle(summary, summary + ": " + names));
    }
}
