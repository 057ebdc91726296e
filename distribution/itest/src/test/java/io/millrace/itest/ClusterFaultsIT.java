package io.millrace.itest;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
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
 * Three nodes of which one after the other fails under load. Longer: {@code -Dmillrace.cluster.faults=300}; the same faults again:
 * {@code -Dseed=N}.
 */
@Tag(Suite.FAULTS)
class ClusterFaultsIT {

    private static final int FAULTS = Integer.getInteger("millrace.cluster.faults", 5);
    private static final int NODES = 3;

    /** What happens to a node. */
    private enum Fault {
        /** Its process dies. */
        KILL,
        /** Its process stands still for longer than its lease. */
        PAUSE,
        /** Likewise, so shortly that nobody takes its place. */
        HICCUP,
        /** It is stopped in order. */
        STOP,
        /** All processes die at once. */
        KILL_ALL
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Millrace> nodes = new ArrayList<>();

    @Test
    @Timeout(36_000)
    void whatWasAcknowledgedSurvivesWhateverHappensToOneNode() throws Exception {
        long seed = Seed.get();
        System.out.println("seed=" + seed);
        Random random = new Random(seed);
        Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
        try {
            begin();
            String bootstrap = nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(","));
            try (CrashWorkload workload = new CrashWorkload(bootstrap, (short) -1)) {
                workload.addKcat();
                for (int fault = 0; fault < FAULTS; fault++) {
                    workload.awaitProgress();
                    LockSupport.parkNanos(random.nextLong(Duration.ofMillis(700).toNanos()));
                    workload.createTopic();
                    Map<TopicPartition, Long> confirmed = workload.confirmedOffsets();
                    Fault next = fault < Fault.values().length ? Fault.values()[fault] : Fault.values()[random.nextInt(Fault.values().length)];
                    faults.merge(next, 1, Integer::sum);
                    happen(next, random.nextInt(NODES), workload, random);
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

    private void begin() {
        for (int node = 0; node < NODES; node++) {
            ports.add(Millrace.freePort());
            nodes.add(Millrace.startOn(ports.get(node), data(node), node == 0 ? List.of() : List.of("--join", nodes.getFirst().bootstrap())));
        }
    }

    private Path data(int node) {
        return folder.resolve("node-" + node);
    }

    private void happen(Fault fault, int node, CrashWorkload workload, Random random) throws Exception {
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
                    LockSupport.parkNanos(Duration.ofMillis(2_500 + random.nextInt(3_000)).toNanos());
                } finally {
                    nodes.get(node).signal("CONT");
                }
            }
            case HICCUP -> {
                nodes.get(node).signal("STOP");
                LockSupport.parkNanos(Duration.ofMillis(random.nextInt(1_500)).toNanos());
                nodes.get(node).signal("CONT");
            }
            case KILL_ALL -> {
                for (Millrace each : nodes) {
                    each.kill();
                }
                // None is ready before there are two.
                List<Thread> starts = new ArrayList<>();
                for (int each = 0; each < NODES; each++) {
                    int starting = each;
                    starts.add(Thread.ofPlatform().start(() -> restart(starting)));
                }
                for (Thread start : starts) {
                    start.join();
                }
            }
        }
    }

    private void restart(int node) {
        nodes.set(node, Millrace.startOn(ports.get(node), data(node), List.of()));
    }
}
