package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Controller;
import io.millrace.broker.control.Decision;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.control.ReplicaReplacement;
import io.millrace.broker.control.UncleanLeaderElection;
import io.millrace.broker.control.UncleanRecovery;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/** Drives a {@link Controller}. Each decision is committed before the next one is made. */
final class SimulatedController {

    private record Request(Function<Controller, Decision> decide, Consumer<Decision> callback) {}

    final NodeProcess process;
    final int term;
    private final SimulatedCluster cluster;
    private final Deque<Request> queue = new ArrayDeque<>();
    private final Controller controller;
    private boolean busy;
    private ClusterImage maintained;

    SimulatedController(NodeProcess process, int term) {
        this.process = process;
        this.term = term;
        this.cluster = process.machine.cluster;
        SimulatedQuorum quorum = cluster.quorum;
        this.controller = new Controller(quorum.latest(), quorum.index(), LeaseTimes.DEFAULT, cluster.scheduler.now());
        process.schedule(50, this::tick);
    }

    private void tick() {
        if (cluster.quorum.isLedBy(this)) {
            if (!busy && controller.nextDeadline() <= cluster.scheduler.now()) {
                submit(active -> active.fenceExpired(cluster.scheduler.now()), _ -> {});
            }
            if (!busy && cluster.isFormed()) {
                maintain(controller.image());
            }
            process.schedule(50, this::tick);
        }
    }

    private void maintain(ClusterImage image) {
        if (image != maintained) {
            maintained = image;
            submit(
                    active -> new Decision(Errors.NONE, DefectInjection.upgrade(active.image(), cluster.defect)),
                    _ -> {});
            submit(active -> new Decision(Errors.NONE, ReplicaReplacement.next(active.image())), _ -> {});
            if (!cluster.hasOperator()) {
                submit(active -> new Decision(Errors.NONE, Reassignment.completed(active.image())), _ -> {});
            }
        }
        for (TopicImage topic : image.topics()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                if (UncleanRecovery.isPossible(image, image.partition(topic, partition))
                        && cluster.defect != Defect.NO_UNCLEAN_RECOVERY) {
                    LogComparison.start(this, image, topic, partition);
                }
            }
        }
    }

    boolean isLive(int node, long epoch) {
        return controller.image().nodes().isLive(node, epoch);
    }

    long epoch(int node) {
        return controller.image().nodes().node(node).orElseThrow().epoch();
    }

    void submit(Function<Controller, Decision> decide, Consumer<Decision> callback) {
        queue.add(new Request(decide, callback));
        next();
    }

    private void next() {
        while (!busy && !queue.isEmpty()) {
            Request request = queue.remove();
            Decision decision = request.decide.apply(controller);
            if (!decision.records().isEmpty() && cluster.random.nextInt(10) == 0) {
                decision = retry(request, decision);
            }
            List<MetadataRecord> records = new ArrayList<>(decision.records());
            if (cluster.defect == Defect.UNCLEAN_ELECTION) {
                electUnclean(records);
            }
            if (records.isEmpty()) {
                respond(request, decision);
            } else {
                commit(request, decision, Operator.enforced(controller.image(), records, cluster.defect));
            }
        }
    }

    /**
     * Simulates a commit that was rejected because of an unrelated change by another node. The retry must decide the
     * same.
     */
    private Decision retry(Request request, Decision rejected) {
        Decision decision = request.decide.apply(controller);
        if (!decision.equals(rejected)) {
            throw new Violation(
                    "the controller relies on " + rejected + ", which was rejected, and now decides " + decision);
        }
        return decision;
    }

    private void commit(Request request, Decision decision, List<MetadataRecord> records) {
        busy = true;
        boolean[] done = new boolean[1];
        cluster.quorum.append(records, this, index -> {
            if (done[0]) {
                return;
            }
            done[0] = true;
            controller.onCommit(cluster.quorum.image(index), index);
            busy = false;
            respond(request, decision);
            next();
        });
        process.schedule(400, () -> {
            if (!done[0] && cluster.quorum.isLedBy(this)) {
                // It is unknown whether the records were committed. A new controller starts from the committed state.
                cluster.quorum.elect();
            }
            done[0] = true;
        });
    }

    private void respond(Request request, Decision decision) {
        if (cluster.quorum.isLedBy(this) || cluster.defect == Defect.FORMER_CONTROLLER_GRANTS) {
            request.callback.accept(decision);
        }
    }

    private void electUnclean(List<MetadataRecord> records) {
        for (TopicImage topic : controller.image().topics()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                if (records.isEmpty()) {
                    records.addAll(UncleanLeaderElection.of(controller.image(), topic, partition, Map.of()));
                }
            }
        }
    }
}
