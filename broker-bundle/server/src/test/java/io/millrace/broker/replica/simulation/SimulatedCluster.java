package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** A cluster with one topic, from its first start until it has recovered from all faults. */
final class SimulatedCluster {

    static final String TOPIC = "orders";
    static final int REPLICAS = 3;
    private static final long FAULT_PHASE_MS = 12_000;
    private static final long RECOVERY_MS = 25_000;

    final Scheduler scheduler = new Scheduler();
    final Random random;
    final Defect defect;
    final DataPlane dataPlane;
    final Network network;
    final SimulatedQuorum quorum;
    final List<Machine> machines = new ArrayList<>();
    /** {@code replica.lag.time.max.ms}. Messages can be delayed for longer than this. */
    final long maxLagMs;

    /** Null in runs without one. */
    final SimulatedBalancer balancer;

    private final List<String> trace;
    private final List<ClientHistory> histories = new ArrayList<>();
    private final List<Invariant> invariants;
    private final int minIsr;
    /** Null in runs without one. */
    private final Operator operator;
    /** Null in runs without any. */
    private DiskFaults diskFaults;
    /** Whether nodes start with an old release, and are upgraded and rolled back at random. */
    private final boolean mixedReleases;

    private final Random faultRandom;
    private int touched;
    private boolean quiet = true;

    /** @param trace receives one line per event; null for no trace */
    SimulatedCluster(long seed, Defect defect, List<String> trace, Function<SimulatedCluster, DataPlane> logs) {
        // The first numbers of a Random hardly differ between neighbouring seeds.
        this.random = new Random(new SplittableRandom(seed).split().nextLong());
        this.defect = defect;
        this.trace = trace;
        int nodes = random.nextInt(4) == 0 ? 5 : 3;
        int partitions = 1 + random.nextInt(2);
        this.minIsr = 1 + random.nextInt(2);
        this.maxLagMs = 300L + random.nextInt(1_000);
        // The operator has its own generator, so that it does not affect runs without one.
        this.operator = seed % 2 == 0 ? null : new Operator(this, new Random(new SplittableRandom(seed).nextLong()));
        this.faultRandom = new Random(new SplittableRandom(~seed).nextLong());
        this.mixedReleases = faultRandom.nextInt(5) == 0;
        // With three nodes no replica can move. The search for defects keeps its seeds by running without it.
        this.balancer = nodes > REPLICAS && defect == Defect.NONE && seed % 8 != 0
                ? new SimulatedBalancer(this, new Random(new SplittableRandom(-seed).nextLong()))
                : null;
        this.network = new Network(scheduler, random, nodes);
        this.quorum = new SimulatedQuorum(this);
        for (int partition = 0; partition < partitions; partition++) {
            histories.add(new ClientHistory(partition));
        }
        this.dataPlane = logs.apply(this);
        this.invariants = dataPlane.invariants();
        for (int id = 0; id < nodes; id++) {
            machines.add(new Machine(id, this));
        }
        // With a single in-sync replica, a single disk fault loses records.
        if (minIsr > 1 && faultRandom.nextInt(4) > 0) {
            diskFaults = new DiskFaults(this, faultRandom);
        }
    }

    /** @throws Violation if an invariant does not hold, or if the replicas do not converge */
    void run() {
        try {
            runPhases();
        } finally {
            machines.forEach(machine -> machine.storage.kill());
        }
    }

    private void runPhases() {
        machines.forEach(Machine::start);
        quorum.elect();
        quorum.check();
        runUntil(() -> quorum.latest().nodes().live().size() == machines.size(), "all nodes are live");
        createTopic();
        runUntil(() -> state(0) != null, "the topic exists");
        quiet = false;
        Faults faults = new Faults(this);
        dataPlane.startClients();
        faults.start();
        if (balancer != null) {
            balancer.start();
        }
        if (operator != null) {
            operator.start();
        }
        if (diskFaults != null) {
            diskFaults.start();
        }
        long end = scheduler.now() + FAULT_PHASE_MS;
        while (step(end)) {}
        traceAll("no more faults");
        faults.stop();
        if (operator != null) {
            operator.stop();
        }
        if (diskFaults != null) {
            diskFaults.stop();
        }
        quiet = true;
        network.heal();
        machines.forEach(Machine::heal);
        long written = scheduler.now() + 1_000;
        while (step(written)) {}
        dataPlane.stopClients();
        runUntil(this::isConverged, "all replicas are equal and in sync");
        dataPlane.checkFinalState();
    }

    private void createTopic() {
        ClusterImage image = quorum.latest();
        Uuid id = uuid();
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.TopicCreated(
                id, TOPIC, partitions(), 0, Map.of("min.insync.replicas", Integer.toString(minIsr))));
        records.add(new MetadataRecord.ReplicationFixed(id));
        List<PartitionState> placed = Placement.place(image, partitions(), REPLICAS);
        for (int partition = 0; partition < partitions(); partition++) {
            records.add(new MetadataRecord.PartitionSet(id, partition, placed.get(partition)));
        }
        machines.get(quorum.leader())
                .process
                .sendToController(controller -> controller.submit(_ -> new Decision(Errors.NONE, records), _ -> {}));
    }

    static TopicImage topic(ClusterImage image) {
        return image.topic(TOPIC).orElseThrow();
    }

    /** Asks the controller to commit an operator's change. Does nothing while there is no controller. */
    void submit(BiFunction<ClusterImage, TopicImage, List<MetadataRecord>> change) {
        if (quorum.leader() >= 0) {
            machines.get(quorum.leader())
                    .run(process -> process.sendToController(active -> active.submit(
                            controller -> new Decision(
                                    Errors.NONE, change.apply(controller.image(), topic(controller.image()))),
                            _ -> {})));
        }
    }

    void runUntil(BooleanSupplier reached, String what) {
        long end = scheduler.now() + RECOVERY_MS;
        while (!reached.getAsBoolean()) {
            if (!step(end)) {
                throw new Violation("after " + RECOVERY_MS + " ms without faults, this is still not true: " + what
                        + ": " + describe());
            }
        }
    }

    private boolean step(long until) {
        boolean more = scheduler.runNext(until);
        for (int partition = 0; touched != 0; partition++, touched >>>= 1) {
            if ((touched & 1) != 0) {
                for (Invariant invariant : invariants) {
                    invariant.check(this, partition);
                }
            }
        }
        return more;
    }

    private boolean isConverged() {
        for (int partition = 0; partition < partitions(); partition++) {
            PartitionState state = state(partition);
            if (!state.hasLeader()
                    || state.isr().size() < state.replicas().size()
                    || Reassignment.isInProgress(state)) {
                return false;
            }
            if (state.replicas().size() < REPLICAS && (operator == null || hasDiskFaults())) {
                return false;
            }
            if (state.replicas().stream().anyMatch(node -> machines.get(node).process == null)
                    || !dataPlane.isConverged(partition)) {
                return false;
            }
        }
        return true;
    }

    private String describe() {
        StringBuilder all = new StringBuilder("live " + quorum.latest().nodes().live());
        for (int partition = 0; partition < partitions(); partition++) {
            all.append("; ").append(state(partition));
            for (Machine machine : machines) {
                all.append(", ").append(machine).append(" has ").append(machine.storage.summary(partition));
            }
        }
        return all.toString();
    }

    boolean hasOperator() {
        return operator != null;
    }

    boolean hasDiskFaults() {
        return diskFaults != null;
    }

    /** Chooses the release that a node starts with. There are no rollbacks once the faults have stopped. */
    boolean startsOldRelease(Machine machine) {
        boolean first = scheduler.now() == 0;
        return mixedReleases
                && dataPlane instanceof ModelLogs
                && (first
                        ? machine.id > 0 && faultRandom.nextBoolean() || machine.id == 1
                        : !quiet && faultRandom.nextInt(4) == 0 && !machine.hasUnreportedLoss);
    }

    int minIsr() {
        return minIsr;
    }

    int partitions() {
        return histories.size();
    }

    ClientHistory history(int partition) {
        return histories.get(partition);
    }

    /** Returns the partition's state in the latest metadata; null before the topic exists. */
    PartitionState state(int partition) {
        ClusterImage newest = quorum.latest();
        return newest.topic(TOPIC)
                .map(topic -> newest.partition(topic, partition))
                .orElse(null);
    }

    /** Marks a partition as possibly changed, so that its invariants are checked. */
    void touch(int partition) {
        touched |= 1 << partition;
    }

    void touchAll() {
        touched |= (1 << partitions()) - 1;
    }

    /** Whether the first nodes have registered, so that the metadata version may rise. */
    boolean isFormed() {
        return state(0) != null;
    }

    /** Whether fault injection is off. */
    boolean isQuiet() {
        return quiet;
    }

    /** The controller may dial a node whose connection broke, and find its port closed. */
    void mayNoticeDeath(Machine dead) {
        long epoch = dead.epoch;
        if (random.nextBoolean() && quorum.leader() >= 0 && quorum.leader() != dead.id) {
            scheduler.schedule(2, () -> {
                if (dead.process == null && quorum.leader() >= 0) {
                    machines.get(quorum.leader())
                            .run(process -> process.sendToController(controller ->
                                    controller.submit(active -> active.fenceBroker(dead.id, epoch), _ -> {})));
                }
            });
        }
    }

    Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }

    void trace(int node, String what, Object... values) {
        if (trace != null) {
            trace.add(String.format("%7d node %d ", scheduler.now(), node) + String.format(what, values));
        }
    }

    void traceAll(String what, Object... values) {
        if (trace != null) {
            trace.add(String.format("%7d        ", scheduler.now()) + String.format(what, values));
        }
    }
}
