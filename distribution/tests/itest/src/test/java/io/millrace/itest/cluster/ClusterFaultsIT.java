package io.millrace.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CrashWorkload;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into a three-node cluster under load, one at a time. {@code -Dmillrace.cluster.faults=300} runs
 * longer, and {@code -Dseed=N} repeats the same faults.
 */
@Tag(Suite.FAULTS)
@SeveralNodes
class ClusterFaultsIT {

    private static final int FAULTS = Integer.getInteger("millrace.cluster.faults", Fault.values().length);
    private static final int NODES = 3;
    /** Every topic makes each later restart slower. */
    private static final int MAX_TOPICS = 30;

    /** A fault that is injected into a node. */
    private enum Fault {
        /** The process is killed. */
        KILL,
        /** The process is suspended for longer than its lease. */
        PAUSE,
        /** The process is suspended too briefly to cause a failover. */
        SHORT_PAUSE,
        /** The node is shut down cleanly. */
        STOP,
        /** All processes are killed at once. */
        KILL_ALL,
        /** The data directory is restored from a backup, while the other nodes run or after all were killed. */
        RESTORE,
        /** A segment is deleted, truncated or has a bit flipped, while the other nodes run or after all were killed. */
        DAMAGE,
        /** The node is unregistered and rejoins with an empty directory. */
        REPLACE,
        /** A partition is reassigned away from the node and back, with a kill and a cancellation in between. */
        MOVE,
        /** The node is down while {@code min.insync.replicas} is lowered and raised. */
        MIN_ISR
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Integer> ports = new ArrayList<>();
    private final List<Millrace> nodes = new ArrayList<>();

    @Test
    @Timeout(36_000)
    void acknowledgedRecordsSurviveEveryNodeFault() throws Exception {
        long seed = Seed.get();
        System.out.println("seed=" + seed);
        Random random = new Random(seed);
        Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
        try {
            startCluster();
            String bootstrap = nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(","));
            try (CrashWorkload workload = new CrashWorkload(bootstrap, (short) NODES);
                    OperatorActions operator = new OperatorActions(bootstrap)) {
                workload.addKcat();
                for (int fault = 0; fault < FAULTS; fault++) {
                    workload.awaitProgress();
                    raiseLoad(random);
                    if (fault % Math.ceilDiv(FAULTS, MAX_TOPICS) == 0) {
                        workload.createTopic();
                    }
                    Map<TopicPartition, Long> confirmed = workload.confirmedOffsets();
                    Fault next = fault < Fault.values().length
                            ? Fault.values()[fault]
                            : Fault.values()[random.nextInt(Fault.values().length)];
                    faults.merge(next, 1, Integer::sum);
                    int node = random.nextInt(NODES);
                    System.out.println((fault + 1) + ": " + next + " of node " + (node + 1));
                    inject(next, node, workload, operator, random);
                    workload.assertTopicsAndOffsetsAreThere(confirmed);
                }
                workload.awaitProgress();
                workload.awaitReplicas();
                System.out.println(faults + ": " + workload.stopAndVerify());
            }
        } finally {
            nodes.forEach(Millrace::close);
        }
    }

    private static void raiseLoad(Random random) {
        Pause.burst();
        LockSupport.parkNanos(Duration.ofMillis(300 + random.nextInt(500)).toNanos());
    }

    private void startCluster() {
        for (int node = 0; node < NODES; node++) {
            ports.add(Millrace.freePort());
            nodes.add(Millrace.startOn(
                    ports.get(node),
                    data(node),
                    node == 0 ? List.of() : List.of("--join", nodes.getFirst().bootstrap())));
        }
    }

    private Path data(int node) {
        return directory.resolve("node-" + node);
    }

    private void inject(Fault fault, int node, CrashWorkload workload, OperatorActions operator, Random random)
            throws Exception {
        switch (fault) {
            case KILL -> {
                nodes.get(node).kill();
                workload.awaitProgress();
                restart(node);
            }
            case STOP -> {
                assertThat(nodes.get(node).terminate(Duration.ofSeconds(30))).isZero();
                workload.awaitProgress();
                restart(node);
            }
            case PAUSE -> {
                nodes.get(node).signal("STOP");
                try {
                    workload.awaitProgress();
                    LockSupport.parkNanos(
                            Duration.ofMillis(2_500 + random.nextInt(3_000)).toNanos());
                } finally {
                    nodes.get(node).signal("CONT");
                }
            }
            case SHORT_PAUSE -> {
                nodes.get(node).signal("STOP");
                LockSupport.parkNanos(Duration.ofMillis(random.nextInt(1_500)).toNanos());
                nodes.get(node).signal("CONT");
            }
            case KILL_ALL -> {
                killAll();
                restartAll();
            }
            case RESTORE -> {
                operator.awaitFullReplication();
                Path backup = directory.resolve("backup");
                stopOrKill(node, random);
                OperatorActions.copy(data(node), backup);
                restart(node);
                operator.awaitFullReplication();
                workload.awaitProgress();
                whileDown(node, random, () -> OperatorActions.copy(backup, data(node)));
                operator.awaitFullReplication();
            }
            case DAMAGE -> {
                operator.awaitFullReplication();
                Path log = data(node).resolve("broker/logs/" + randomPartition(random));
                whileDown(node, random, () -> System.out.println(OperatorActions.damage(log, random)));
                operator.awaitFullReplication();
            }
            case REPLACE -> {
                operator.awaitFullReplication();
                nodes.get(node).kill();
                operator.unregister(node + 1);
                OperatorActions.delete(data(node));
                nodes.set(
                        node,
                        Millrace.startOn(
                                ports.get(node),
                                data(node),
                                List.of(
                                        "--join",
                                        nodes.get((node + 1) % NODES).bootstrap(),
                                        "--set",
                                        "node.id=" + (node + 1))));
                operator.awaitFullReplication();
            }
            case MOVE -> {
                TopicPartition partition = randomPartition(random);
                List<Integer> all = List.of(node + 1, (node + 1) % NODES + 1, (node + 2) % NODES + 1);
                operator.move(partition, all.subList(1, 2 + random.nextInt(2)));
                workload.awaitProgress();
                operator.move(partition, all);
                nodes.get(node).kill();
                operator.cancelMove(partition);
                restart(node);
                operator.move(partition, all);
                operator.awaitFullReplication();
            }
            case MIN_ISR -> {
                String topic = randomPartition(random).topic();
                operator.setMinIsr(topic, "3");
                stopOrKill(node, random);
                operator.setMinIsr(topic, "1");
                workload.awaitProgress();
                operator.setMinIsr(topic, null);
                restart(node);
            }
        }
    }

    private static TopicPartition randomPartition(Random random) {
        return new TopicPartition(random.nextBoolean() ? "plain" : "transactional", random.nextInt(3));
    }

    private interface FileChange {
        void run() throws IOException;
    }

    private void whileDown(int node, Random random, FileChange change) throws Exception {
        raiseLoad(random);
        if (random.nextBoolean()) {
            killAll();
            change.run();
            restartAll();
        } else {
            stopOrKill(node, random);
            change.run();
            restart(node);
        }
    }

    private void stopOrKill(int node, Random random) throws InterruptedException {
        if (random.nextBoolean()) {
            nodes.get(node).kill();
        } else {
            assertThat(nodes.get(node).terminate(Duration.ofSeconds(30))).isZero();
        }
    }

    private void killAll() throws InterruptedException {
        for (Millrace each : nodes) {
            each.kill();
        }
    }

    /** Starts the nodes in parallel, because none becomes ready without a quorum. */
    private void restartAll() throws InterruptedException {
        List<Thread> starts = new ArrayList<>();
        for (int each = 0; each < NODES; each++) {
            int starting = each;
            starts.add(Thread.ofPlatform().start(() -> restart(starting)));
        }
        for (Thread start : starts) {
            start.join();
        }
    }

    private void restart(int node) {
        nodes.set(node, Millrace.startOn(ports.get(node), data(node), List.of()));
    }
}
