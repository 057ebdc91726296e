package io.millrace.itest.cluster;

import io.millrace.itest.support.CrashWorkload;
import io.millrace.itest.support.HostNetwork;
import io.millrace.itest.support.LoopDisk;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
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
 * Injects power, network and disk faults under load into three hosts, each with its own disk and network link. Takes
 * minutes and much memory. {@code -Dmillrace.cluster.faults=N} sets the number of faults,
 * {@code -Dmillrace.cluster.minutes=N} limits the time, and {@code -Dseed=N} repeats the same faults. For hundreds of
 * faults, add {@code -Dmillrace.crash.calm=10}.
 */
@Tag(Suite.FAULTS)
@SeveralNodes
class ClusterHostFaultsIT {

    private static final int FAULTS = Integer.getInteger("millrace.cluster.faults", 5);
    private static final Duration MAX_DURATION = Duration.ofMinutes(Long.getLong("millrace.cluster.minutes", 600));
    private static final int HOSTS = 3;
    private static final int PORT = 9092;
    private static final String TESTED = "the failure of hosts";
    private static final long DISK_BYTES = (1L << 30) + FAULTS * (100L << 20);

    private enum Fault {
        /** One host loses power. */
        POWER_LOSS,
        /** The host's network link goes down. */
        LINK_DOWN,
        /** The host is partitioned from the other nodes, but clients still reach it. */
        PARTITION,
        /** The host's disk is completely full. */
        FULL_DISK,
        /** All hosts lose power at once. */
        POWER_LOSS_OF_ALL
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<LoopDisk> disks = new ArrayList<>();
    private final List<Millrace> nodes = new ArrayList<>();

    @Test
    @Timeout(36_000)
    void acknowledgedRecordsSurvivePowerNetworkAndDiskFaults() throws Throwable {
        long seed = Seed.get();
        System.out.println("seed=" + seed);
        Random random = new Random(seed);
        Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
        try (HostNetwork network = HostNetwork.create(HOSTS, TESTED)) {
            try {
                startCluster(network);
                String bootstrap = nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(","));
                try (CrashWorkload workload = new CrashWorkload(bootstrap, (short) -1)) {
                    workload.addKcat();
                    long deadline = System.nanoTime() + MAX_DURATION.toNanos();
                    for (int fault = 0; fault < FAULTS && System.nanoTime() < deadline; fault++) {
                        workload.awaitProgress();
                        LockSupport.parkNanos(
                                random.nextLong(Duration.ofMillis(700).toNanos()));
                        workload.createTopic();
                        Map<TopicPartition, Long> confirmed = workload.confirmedOffsets();
                        Fault next = Fault.values()[
                                fault < Fault.values().length ? fault : random.nextInt(Fault.values().length)];
                        faults.merge(next, 1, Integer::sum);
                        int host = random.nextInt(HOSTS);
                        System.out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " "
                                + (fault + 1) + ": " + next + " of host " + host);
                        inject(next, host, network, workload, Duration.ofMillis(random.nextInt(5_000)));
                        workload.assertTopicsAndOffsetsAreThere(confirmed);
                    }
                    workload.awaitProgress();
                    workload.awaitReplicas();
                    System.out.println(faults + ": " + workload.stopAndVerify());
                }
            } finally {
                nodes.forEach(Millrace::close);
                for (LoopDisk disk : disks) {
                    disk.close();
                }
            }
        }
    }

    private void startCluster(HostNetwork network) throws Exception {
        for (int host = 0; host < HOSTS; host++) {
            disks.add(LoopDisk.create(Files.createDirectories(directory.resolve("host-" + host)), TESTED, DISK_BYTES));
            nodes.add(start(
                    network,
                    host,
                    host == 0 ? List.of() : List.of("--join", nodes.getFirst().bootstrap())));
        }
    }

    private Millrace start(HostNetwork network, int host, List<String> options) {
        return Millrace.startAt(network.host(host), PORT, disks.get(host).path().resolve("data"), directory, options);
    }

    private void inject(Fault fault, int host, HostNetwork network, CrashWorkload workload, Duration extraTime)
            throws Throwable {
        switch (fault) {
            case POWER_LOSS -> {
                cutPower(host);
                workload.awaitProgress();
                disks.get(host).restorePower();
                nodes.set(host, start(network, host, List.of()));
            }
            case LINK_DOWN -> {
                network.disconnect(host);
                try {
                    workload.awaitProgress();
                    LockSupport.parkNanos(extraTime.toNanos());
                } finally {
                    network.reconnect(host);
                }
            }
            case PARTITION -> {
                network.partition(host);
                try {
                    workload.awaitProgress();
                    LockSupport.parkNanos(extraTime.toNanos());
                } finally {
                    network.heal(host);
                }
            }
            case FULL_DISK -> {
                disks.get(host).fill();
                try {
                    workload.awaitProgress();
                    // The host has no space for this topic now, and must still get its replicas later.
                    workload.createTopic();
                    LockSupport.parkNanos(extraTime.toNanos());
                    workload.awaitProgress();
                } finally {
                    disks.get(host).empty();
                }
            }
            case POWER_LOSS_OF_ALL -> {
                for (int each = 0; each < HOSTS; each++) {
                    cutPower(each);
                }
                // Start in parallel, because no node becomes ready without a quorum.
                List<Thread> starts = new ArrayList<>();
                for (int each = 0; each < HOSTS; each++) {
                    int starting = each;
                    disks.get(each).restorePower();
                    starts.add(Thread.ofPlatform()
                            .start(() -> nodes.set(starting, start(network, starting, List.of()))));
                }
                for (Thread start : starts) {
                    start.join();
                }
            }
        }
    }

    private void cutPower(int host) throws Throwable {
        nodes.get(host).kill();
        disks.get(host).cutPower();
    }
}
