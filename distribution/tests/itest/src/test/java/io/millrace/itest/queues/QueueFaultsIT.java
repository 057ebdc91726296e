package io.millrace.itest.queues;

import io.millrace.itest.support.LoopDisk;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Share groups under node kills and power losses. Longer: {@code -Dmillrace.queue.faults=30}. */
@Tag(Suite.FAULTS)
@Timeout(3_600)
class QueueFaultsIT {

    private static final int FAULTS = Integer.getInteger("millrace.queue.faults", 3);
    private static final int MEMBERS = Integer.getInteger("millrace.queue.members", 100);

    @TempDir
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
    }

    @Test
    void aStormOfMembersAndNodeKillsLosesNoRecordAndHasNoTwoOwners() throws Exception {
        for (int node = 0; node < 3; node++) {
            List<String> options = new ArrayList<>(QueueWorkload.OPTIONS);
            if (node > 0) {
                options.addAll(List.of("--join", nodes.getFirst().bootstrap()));
            }
            nodes.add(Millrace.startOn(Millrace.freePort(), data(node), options));
        }
        String bootstrap = nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(","));
        try (QueueWorkload workload = new QueueWorkload(bootstrap, 6, 3, MEMBERS, Seed.get())) {
            // In turn, so that the group coordinator, the share coordinator and every leader are hit.
            for (int kill = 0; kill < FAULTS; kill++) {
                int node = kill % 3;
                awaitProgress(workload, nodes.get(node));
                nodes.get(node).kill();
                awaitProgress(workload, nodes.get((node + 1) % 3));
                nodes.set(node, Millrace.startOn(nodes.get(node).kafkaPort(), data(node), QueueWorkload.OPTIONS));
            }
            System.out.println(FAULTS + " kills: " + workload.finishAndVerify(nodes.getFirst()));
        }
    }

    @Test
    void anAnsweredAcknowledgementSurvivesAPowerLoss() throws Throwable {
        try (LoopDisk disk = LoopDisk.create(directory, "power loss")) {
            int port = Millrace.freePort();
            Path data = disk.path().resolve("data");
            Millrace node = Millrace.startOn(port, data, directory, QueueWorkload.OPTIONS);
            try (QueueWorkload workload = new QueueWorkload(node.bootstrap(), 2, 1, 4, Seed.get())) {
                for (int loss = 0; loss < FAULTS; loss++) {
                    awaitProgress(workload, node);
                    node.kill();
                    disk.cutPower();
                    disk.restorePower();
                    node = Millrace.startOn(port, data, directory, QueueWorkload.OPTIONS);
                }
                System.out.println(FAULTS + " power losses: " + workload.finishAndVerify(node));
            } finally {
                node.close();
            }
        }
    }

    private Path data(int node) {
        return directory.resolve("node-" + node);
    }

    private static void awaitProgress(QueueWorkload workload, Millrace node) {
        int target = workload.accepted() + 1_000;
        node.await("more accepted records", Duration.ofMinutes(2), () -> workload.accepted() >= target);
    }
}
