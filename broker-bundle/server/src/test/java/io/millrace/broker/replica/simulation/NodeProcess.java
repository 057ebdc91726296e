package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.LocalLease;
import io.millrace.broker.control.Registration;
import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** One run of a node, from start to stop: registration, heartbeats, metadata and replicas. */
final class NodeProcess {

    private static final int NOT_REGISTERED = -1;

    final Machine machine;
    final SimulatedCluster cluster;
    private final Uuid incarnation;
    private SimulatedController controller;
    private LocalLease lease = LocalLease.NONE;
    private long epoch = NOT_REGISTERED;
    private int applied;

    NodeProcess(Machine machine) {
        this.machine = machine;
        this.cluster = machine.cluster;
        this.incarnation = cluster.uuid();
        this.applied = machine.applied;
    }

    void start() {
        schedule(cluster.random.nextInt(20), this::heartbeat);
        schedule(cluster.random.nextInt(100), this::tick);
    }

    void schedule(long delay, Runnable action) {
        cluster.scheduler.schedule(delay, () -> machine.run(this, action));
    }

    long epoch() {
        return epoch;
    }

    /** Whether it may serve as a leader. */
    boolean hasLease() {
        return lease.isValid(cluster.scheduler.now()) || cluster.defect == Defect.LEASE_IGNORED;
    }

    /** Makes this node the active controller. */
    void becomeController(SimulatedController next) {
        controller = next;
    }

    /**
     * Whether the image has this process's registration. Assignments for an earlier registration do not apply to it.
     */
    boolean isRegisteredIn(ClusterImage image) {
        return epoch != NOT_REGISTERED
                && image.nodes()
                        .node(machine.id)
                        .filter(node -> node.epoch() == epoch)
                        .isPresent();
    }

    void apply(int index) {
        if (index > applied && machine.receivesMetadata()) {
            applied = index;
            machine.applied = index;
            applyImage();
        }
    }

    private void applyImage() {
        ClusterImage image = cluster.quorum.image(applied);
        if (isRegisteredIn(image)) {
            if (machine.hasOldRelease && image.nodes().metadataVersion() > MetadataVersion.INITIAL) {
                throw new Violation(machine + " is registered, and its release cannot read metadata version "
                        + image.nodes().metadataVersion());
            }
            machine.storage.applyImage(image);
        }
    }

    private void tick() {
        int leader = cluster.quorum.leader();
        if (leader >= 0 && cluster.network.reaches(leader, machine.id)) {
            apply(cluster.quorum.index());
        }
        machine.storage.tick();
        schedule(100, this::tick);
    }

    /** Registers, or sends a heartbeat. */
    private void heartbeat() {
        long sent = cluster.scheduler.now();
        if (epoch == NOT_REGISTERED) {
            Registration registration = registration();
            sendToController(remote -> remote.submit(
                    controller -> controller.register(
                            DefectInjection.trusted(registration, controller.image(), cluster.defect),
                            cluster.scheduler.now()),
                    decision -> {
                        if (decision.error() == Errors.NONE) {
                            long registered = remote.epoch(machine.id);
                            reply(remote.process, () -> registered(registered));
                        } else if (decision.error() == Errors.UNSUPPORTED_VERSION) {
                            reply(remote.process, this::exit);
                        }
                    }));
        } else {
            Heartbeat heartbeat = new Heartbeat(
                    machine.id, epoch, cluster.defect == Defect.LEASE_BEFORE_METADATA ? Long.MAX_VALUE : applied);
            sendToController(remote ->
                    remote.submit(controller -> controller.heartbeat(heartbeat, cluster.scheduler.now()), decision -> {
                        boolean live = decision.error() == Errors.NONE && remote.isLive(machine.id, heartbeat.epoch());
                        reply(remote.process, () -> onHeartbeatResponse(heartbeat, sent, decision.error(), live));
                    }));
        }
        schedule(hasLease() ? LeaseTimes.DEFAULT.heartbeatInterval() : 100, this::heartbeat);
    }

    private Registration registration() {
        List<NodeImage.Address> addresses = List.of(new NodeImage.Address("cluster", "node-" + machine.id, 9094));
        LogCondition kept = machine.storage.logCondition();
        if (machine.hasOldRelease) {
            return new Registration(
                    machine.id, incarnation, addresses, null, List.of(machine.logDir), Map.of(), machine.epoch, kept);
        }
        return new Registration(
                machine.id,
                incarnation,
                addresses,
                null,
                List.of(machine.logDir),
                Map.of(MetadataVersion.FEATURE, MetadataVersion.LATEST),
                machine.epoch,
                kept,
                machine.storage.report(incarnation));
    }

    private void exit() {
        machine.shutDown();
        cluster.scheduler.schedule(100, machine::start);
    }

    private void registered(long assignedEpoch) {
        if (epoch == NOT_REGISTERED) {
            cluster.trace(machine.id, "is registered with epoch %d", assignedEpoch);
            epoch = assignedEpoch;
            machine.epoch = assignedEpoch;
            machine.storage.registered(incarnation);
            machine.hasUnreportedLoss = false;
            applyImage();
        }
    }

    private void onHeartbeatResponse(Heartbeat heartbeat, long sent, Errors error, boolean live) {
        if (heartbeat.epoch() == epoch && live) {
            lease = lease.renewed(sent, LeaseTimes.DEFAULT);
        } else if (heartbeat.epoch() == epoch && error != Errors.NONE) {
            cluster.trace(machine.id, "is no longer registered: %s", error);
            epoch = NOT_REGISTERED;
        }
    }

    /** Sends a request to the active controller. */
    void sendToController(Consumer<SimulatedController> request) {
        int leader = cluster.quorum.leader();
        if (cluster.defect == Defect.FORMER_CONTROLLER_GRANTS && cluster.random.nextInt(3) > 0) {
            cluster.machines.stream()
                    .filter(other -> other.process != null && other.process.controller != null)
                    .forEach(other -> send(other, request));
        } else if (leader >= 0) {
            send(cluster.machines.get(leader), request);
        }
    }

    private void send(Machine to, Consumer<SimulatedController> request) {
        SimulatedController addressed = to.process == null ? null : to.process.controller;
        cluster.network.send(machine, to, remote -> {
            // A request from a dead process never reaches a later controller.
            if (remote.controller != null && (machine.process == this || remote.controller == addressed)) {
                request.accept(remote.controller);
            }
        });
    }

    /** Delivers a response from another process to this one. */
    void reply(NodeProcess from, Runnable action) {
        cluster.network.send(from.machine, machine, remote -> {
            if (remote == this) {
                action.run();
            }
        });
    }
}
