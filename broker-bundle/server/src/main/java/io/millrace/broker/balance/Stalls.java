package io.millrace.broker.balance;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the replicas, moves and decommissions that make no progress. Each node judges what it can see: its own copying,
 * its reads as a leader, and as the controller what waits for other nodes. Confined to one thread at a time.
 */
public final class Stalls {

    static final long TIMEOUT_MS = 20_000;
    /** A failed disk or connection stalls thousands of replicas for the same reason. */
    static final int MAX_FINDINGS = 5;

    /** Port: what this node knows beyond the metadata. */
    public interface LocalState {

        /** Returns -1 if this node has no working log of the partition. */
        long endOffset(TopicImage topic, int index);

        Optional<String> receiveError(TopicImage topic, int index);

        Optional<String> sendError(TopicImage topic, int index, int follower);

        boolean isController();

        /** Returns the usage of the nodes that have reported it. May block. */
        Map<Integer, DiskUsage> disks();

        Optional<String> balancerError();
    }

    private record Subject(String kind, String name) {}

    /** @param progress changes whenever the subject advances */
    private record Wait(Subject subject, long progress, String detail) {}

    private record Since(long progress, long time) {}

    private final int self;
    private Map<Subject, Since> waiting = Map.of();

    public Stalls(int self) {
        this.self = self;
    }

    /** Returns whether anything could stall. If not, no node has findings. */
    public static boolean isAnythingPending(ClusterImage image) {
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                if (state.isr().size() < state.replicas().size() || Reassignment.isInProgress(state)) {
                    return true;
                }
            }
        }
        return image.nodes().all().stream().anyMatch(node -> isDecommissioning(image, node.id()));
    }

    /**
     * Returns what has not advanced in the calls of the last {@link #TIMEOUT_MS}.
     *
     * @param now monotonic time in milliseconds
     */
    public List<Finding> observe(ClusterImage image, LocalState local, long now) {
        Map<Subject, Since> next = new HashMap<>();
        List<Finding> findings = new ArrayList<>();
        for (Wait wait : waits(image, local)) {
            Since known = waiting.get(wait.subject);
            Since since = known != null && known.progress == wait.progress ? known : new Since(wait.progress, now);
            next.put(wait.subject, since);
            if (now - since.time >= TIMEOUT_MS) {
                findings.add(new Finding(
                        wait.subject.kind,
                        wait.subject.name,
                        State.DEGRADED,
                        "no progress for " + (now - since.time) / 1_000 + " s: " + wait.detail));
            }
        }
        waiting = next;
        if (findings.size() > MAX_FINDINGS) {
            String more = (findings.size() - MAX_FINDINGS) + " more replicas or moves make no progress";
            findings.subList(MAX_FINDINGS, findings.size()).clear();
            findings.add(new Finding("partitions", "stalled, seen by node " + self, State.DEGRADED, more));
        }
        return findings;
    }

    private List<Wait> waits(ClusterImage image, LocalState local) {
        List<Wait> waits = new ArrayList<>();
        List<Wait> withoutError = new ArrayList<>();
        boolean isController = local.isController();
        boolean isMoving = false;
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                Partition partition = new Partition(image, topic, index, state);
                List<Integer> copying = partition.copying();
                if (copying.contains(self)) {
                    Optional<String> error = local.receiveError(topic, index);
                    (error.isPresent() ? waits : withoutError)
                            .add(partition.receiving(self, local.endOffset(topic, index), error));
                } else if (state.leader() == self) {
                    for (int follower : copying) {
                        local.sendError(topic, index, follower)
                                .ifPresent(error -> waits.add(partition.sending(follower, error)));
                    }
                }
                if (Reassignment.isInProgress(state)) {
                    isMoving = true;
                    if (isController && copying.stream().allMatch(state.removing()::contains)) {
                        waits.add(partition.blockedMove());
                    }
                }
            }
        }
        // Throttled replicas take turns, so they count as one.
        long total = withoutError.stream().mapToLong(Wait::progress).sum();
        withoutError.forEach(wait -> waits.add(new Wait(wait.subject, total, wait.detail)));
        if (isController && !isMoving) {
            addDecommissions(image, local, waits);
        }
        return waits;
    }

    private static void addDecommissions(ClusterImage image, LocalState local, List<Wait> waits) {
        for (NodeImage node : image.nodes().all()) {
            if (isDecommissioning(image, node.id())) {
                ClusterReport.NodeStatus status = new ClusterReport(image, local.disks()).node(node.id(), true);
                // The wait for stream jobs has its own limit.
                if (status.replicas() > 0 || node.fenced() || !NodeHistory.runsJobs(image, node.id())) {
                    waits.add(new Wait(
                            new Subject("decommission", "node " + node.id()),
                            status.replicas(),
                            status.detail()
                                    + local.balancerError()
                                            .map(error -> "; last error: " + error)
                                            .orElse("")));
                }
            }
        }
    }

    private static boolean isDecommissioning(ClusterImage image, int node) {
        return NodeMode.of(image, node) == NodeMode.DECOMMISSIONING;
    }

    private record Partition(ClusterImage image, TopicImage topic, int index, PartitionState state) {

        /** Returns the replicas that should be catching up. */
        List<Integer> copying() {
            return !state.hasLeader() || state.isr().size() == state.replicas().size()
                    ? List.of()
                    : state.replicas().stream()
                            .filter(node -> !state.isr().contains(node) && image.isLive(node))
                            .toList();
        }

        Wait receiving(int node, long endOffset, Optional<String> error) {
            String advice = endOffset < 0
                    ? "; check the log directories of node " + node
                    : "; check the replication throttle, balancer.bytes.per.second, and the log of its leader, node "
                            + state.leader();
            return new Wait(
                    replica(node, " on node "),
                    endOffset,
                    (endOffset < 0 ? "it has no working log" : "its log ends at offset " + endOffset)
                            + error.map(message -> "; last error: " + message).orElse(advice)
                            + consequence());
        }

        Wait sending(int follower, String error) {
            return new Wait(
                    replica(follower, " from node " + state.leader() + " to node "),
                    0,
                    "the leader cannot read its log; last error: " + error + consequence());
        }

        Wait blockedMove() {
            List<Integer> offline = state.replicas().stream()
                    .filter(node -> !image.isLive(node) && !state.removing().contains(node))
                    .toList();
            String cause;
            if (!state.hasLeader()) {
                cause = "the partition has no leader to copy it from";
            } else if (offline.isEmpty()) {
                cause = "the controller has not completed it; see the controller's log";
            } else {
                cause = "it waits for the offline nodes " + offline + "; start them, or cancel the reassignment";
            }
            return new Wait(new Subject("move", name()), 0, cause + consequence());
        }

        private Subject replica(int node, String place) {
            return new Subject(state.adding().contains(node) ? "move" : "replica", name() + place + node);
        }

        private String name() {
            return topic.name() + "-" + index;
        }

        private String consequence() {
            return state.removing().stream()
                    .filter(node -> isDecommissioning(image, node))
                    .findFirst()
                    .map(node -> "; the decommission of node " + node + " waits for it")
                    .orElse("");
        }
    }
}
