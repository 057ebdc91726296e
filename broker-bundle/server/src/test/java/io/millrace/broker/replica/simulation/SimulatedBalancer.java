package io.millrace.broker.replica.simulation;

import io.millrace.broker.balance.Balancer;
import io.millrace.broker.balance.BalancerSettings;
import io.millrace.broker.balance.ClusterOperations;
import io.millrace.broker.balance.Conditions;
import io.millrace.broker.balance.NodeHistory;
import io.millrace.broker.control.Decision;
import io.millrace.broker.control.PreferredLeaders;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.ReplicaMove;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs the {@link Balancer} with times so short that most faults trigger healing, and starts and cancels decommissions
 * and maintenance at any moment.
 */
final class SimulatedBalancer {

    /** The reasons of all moves that it has started. */
    final Set<ReplicaMove.Reason> reasons = new HashSet<>();

    private final SimulatedCluster cluster;
    private final Random random;
    private final BalancerSettings settings;
    private final NodeHistory history = new NodeHistory();

    SimulatedBalancer(SimulatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.settings = new BalancerSettings(true, random.nextInt(500), random.nextInt(1_000));
    }

    void start() {
        plan();
        operate();
    }

    private void plan() {
        ClusterImage latest = cluster.quorum.latest();
        // The simulated quorum has fixed voters, so a decommission ends before the node is unregistered.
        Set<Integer> voters =
                cluster.machines.stream().map(machine -> machine.id).collect(Collectors.toSet());
        Conditions conditions = history.observe(latest, voters, settings, cluster.scheduler.now());
        ReplicaMove.all(latest).forEach(move -> reasons.add(move.reason()));
        submit(image -> Balancer.next(image, conditions, Map.of()));
        submit(PreferredLeaders::drain);
        cluster.scheduler.schedule(100, this::plan);
    }

    private void operate() {
        int node = random.nextInt(cluster.machines.size());
        submit(
                switch (cluster.isQuiet() ? 2 + random.nextInt(2) : random.nextInt(5)) {
                    case 0 -> image -> ClusterOperations.decommission(image, node, Map.of());
                    case 1 -> image -> ClusterOperations.startMaintenance(image, node);
                    case 2 -> image -> ClusterOperations.cancelDecommission(image, node);
                    case 3 -> image -> ClusterOperations.endMaintenance(image, node);
                    default -> image -> ClusterOperations.rebalance(image, image.topics());
                });
        cluster.scheduler.schedule(1 + random.nextInt(1_500), this::operate);
    }

    private void submit(Function<ClusterImage, List<MetadataRecord>> change) {
        if (cluster.quorum.leader() >= 0) {
            cluster.machines
                    .get(cluster.quorum.leader())
                    .run(process -> process.sendToController(
                            active -> active.submit(controller -> decide(change, controller.image()), _ -> {})));
        }
    }

    private static Decision decide(Function<ClusterImage, List<MetadataRecord>> change, ClusterImage image) {
        try {
            return new Decision(Errors.NONE, change.apply(image));
        } catch (ApiException e) {
            return new Decision(Errors.forException(e), List.of());
        }
    }
}
