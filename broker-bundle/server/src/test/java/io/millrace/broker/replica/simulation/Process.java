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
final class Process {

    private static final int NOT_REGISTERED = -1;

    final Machine machine;
    final SimulatedCluster cluster;
    final Replica[] replicas;
    private final Uuid incarnation;
    private SimulatedController controller;
    private LocalLease lease = LocalLease.NONE;
    private long epoch = NOT_REGISTERED;
    private int applied;

    Process(Machine machine) {
        this.machine = machine;
        this.cluster = machine.cluster;
        this.incarnation = cluster.uuid();
        this.applied = machine.applied;
        this.replicas = new Replica[machine.logs.length];
        for (int partition = 0; partition < replicas.length; partition++) {
            replicas[partition] = new Replica(this, partition);
        }
    }

    void start() {
        in(cluster.random.nextInt(20), this::beat);
        in(cluster.random.nextInt(100), this::tick);
    }

    void in(long delay, Runnable what) {
        cluster.agenda.in(delay, () -> machine.run(this, what));
    }

    long epoch() {
        return epoch;
    }

    /** Whether it may serve as a leader. */
    boolean hasLease() {
        return lease.isValid(cluster.agenda.now()) || cluster.defect == Defect.LEASE_IGNORED;
    }

    /** Makes this node the active controller. */
    void control(SimulatedController next) {
        controller = next;
    }

    /**
     * Whether the image has this process's registration. Assignments for an earlier registration do not apply to it.
     */
    boolean isKnownTo(ClusterImage image) {
        return epoch != NOT_REGISTERED && image.nodes().node(machine.id).filter(node -> node.epoch() == epoch).isPresent();
    }

    void apply(int index) {
        if (index > applied && machine.hearsMetadata()) {
            applied = index;
            machine.applied = index;
            follow();
        }
    }

    private void follow() {
        ClusterImage image = cluster.quorum.image(applied);
        if (isKnownTo(image)) {
            if (machine.hasOldRelease && image.nodes().metadataVersion() > MetadataVersion.INITIAL) {
                throw new Violation(machine + " is registered, and its release cannot read metadata version " + image.nodes().metadataVersion());
            }
            for (Replica replica : replicas) {
                replica.follow(image);
            }
        }
    }

    private void tick() {
        int leader = cluster.quorum.leader();
        if (leader >= 0 && cluster.network.reaches(leader, machine.id)) {
            apply(cluster.quorum.index());
        }
        for (Replica replica : replicas) {
            replica.tick();
        }
        in(100, this::tick);
    }

    /** Registers, or sends a heartbeat. */
    private void beat() {
        long sent = cluster.agenda.now();
        if (epoch == NOT_REGISTERED) {
            Registration registration = registration();
            ask(there -> there.ask(controller -> controller.register(Wrong.trusted(registration, controller.image(), cluster.defect), cluster.agenda.now()), decision -> {
                if (decision.error() == Errors.NONE) {
                    long registered = there.epoch(machine.id);
                    reply(there.process, () -> registered(registered));
                } else if (decision.error() == Errors.UNSUPPORTED_VERSION) {
                    reply(there.process, this::exit);
                }
            }));
        } else {
            Heartbeat beat = new Heartbeat(machine.id, epoch, cluster.defect == Defect.LEASE_BEFORE_METADATA ? Long.MAX_VALUE : applied);
            ask(there -> there.ask(controller -> controller.heartbeat(beat, cluster.agenda.now()), decision -> {
                boolean live = decision.error() == Errors.NONE && there.isLive(machine.id, beat.epoch());
                reply(there.process, () -> answered(beat, sent, decision.error(), live));
            }));
        }
        in(hasLease() ? LeaseTimes.DEFAULT.heartbeatInterval() : 100, this::beat);
    }

    private Registration registration() {
        List<NodeImage.Address> addresses = List.of(new NodeImage.Address("cluster", "node-" + machine.id, 9094));
        LogCondition kept = machine.directory.kept();
        if (machine.hasOldRelease) {
            return new Registration(machine.id, incarnation, addresses, null, List.of(machine.logDir), Map.of(), machine.epoch, kept);
        }
        return new Registration(machine.id, incarnation, addresses, null, List.of(machine.logDir), Map.of(MetadataVersion.FEATURE, MetadataVersion.LATEST),
                machine.epoch, kept, machine.directory.report(incarnation));
    }

    private void exit() {
        machine.shutDown();
        cluster.agenda.in(100, machine::start);
    }

    private void registered(long as) {
        if (epoch == NOT_REGISTERED) {
            cluster.trace(machine.id, "is registered with epoch %d", as);
            epoch = as;
            machine.epoch = as;
            machine.directory.registered(incarnation);
            machine.isNew = false;
            follow();
        }
    }

    private void answered(Heartbeat beat, long sent, Errors error, boolean live) {
        if (beat.epoch() == epoch && live) {
            lease = lease.renewed(sent, LeaseTimes.DEFAULT);
        } else if (beat.epoch() == epoch && error != Errors.NONE) {
            cluster.trace(machine.id, "is no longer registered: %s", error);
            epoch = NOT_REGISTERED;
        }
    }

    /** Sends a request to the active controller. */
    void ask(Consumer<SimulatedController> question) {
        int leader = cluster.quorum.leader();
        if (cluster.defect == Defect.FORMER_CONTROLLER_GRANTS && cluster.random.nextInt(3) > 0) {
            cluster.machines.stream().filter(other -> other.process != null && other.process.controller != null).forEach(other -> send(other, question));
        } else if (leader >= 0) {
            send(cluster.machines.get(leader), question);
        }
    }

    private void send(Machine to, Consumer<SimulatedController> question) {
        SimulatedController addressed = to.process == null ? null : to.process.controller;
        cluster.network.send(machine, to, there -> {
            // A request from a dead process never reaches a later controller.
            if (there.controller != null && (machine.process == this || there.controller == addressed)) {
                question.accept(there.controller);
            }
        });
    }

    /** Delivers a response from another process to this one. */
    void reply(Process from, Runnable what) {
        cluster.network.send(from.machine, machine, there -> {
            if (there == this) {
                what.run();
            }
        });
    }
}
