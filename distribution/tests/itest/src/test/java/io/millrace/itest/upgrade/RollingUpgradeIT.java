package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.CrashWorkload;
import io.millrace.itest.support.EarlierRelease;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes of an earlier release are upgraded one at a time, while clients write with {@code acks=all}. */
@Tag(Suite.FAULTS)
@Timeout(2_400)
@SeveralNodes
class RollingUpgradeIT {

    /** The last release without a negotiated peer protocol and a metadata version. */
    private static final String EARLIER = "45acb7fa";

    private static final String METADATA_VERSION = "millrace.metadata.version";
    private static final int NODES = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @Test
    @Tag(Suite.E2E)
    void nothingIsLostAndTheMetadataVersionRisesOnlyWithTheLastNode() throws Exception {
        Path earlier = EarlierRelease.of(EARLIER);
        try {
            for (int node = 0; node < NODES; node++) {
                List<String> join = node == 0
                        ? List.of()
                        : List.of("--join", nodes.getFirst().bootstrap());
                nodes.add(Millrace.startRelease(earlier, Millrace.freePort(), data(node), join));
            }
            String bootstrap = nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(","));
            try (CrashWorkload workload = new CrashWorkload(bootstrap, (short) -1)) {
                restart(0, Millrace.home(), workload);
                // While the next node is down, the majority consists of one node of each release.
                restart(1, earlier, workload);
                restart(1, Millrace.home(), workload);
                assertThat(metadataVersion(0))
                        .as("while a node of the earlier release remains")
                        .isZero();
                restart(2, Millrace.home(), workload);
                nodes.getFirst()
                        .await("the metadata version to rise", Duration.ofSeconds(120), () -> metadataVersion(0) > 0);
                restart(1, Millrace.home(), workload);
                System.out.println(workload.stopAndVerify());
            }
        } finally {
            nodes.forEach(Millrace::close);
        }
    }

    private void restart(int node, Path release, CrashWorkload workload) throws Exception {
        workload.createTopic();
        workload.awaitProgress();
        awaitInSync();
        Map<TopicPartition, Long> confirmed = workload.confirmedOffsets();
        assertThat(nodes.get(node).terminate(Duration.ofSeconds(60))).isZero();
        workload.awaitProgress();
        nodes.set(node, Millrace.startRelease(release, nodes.get(node).kafkaPort(), data(node), List.of()));
        workload.awaitProgress();
        workload.assertTopicsAndOffsetsAreThere(confirmed);
    }

    /** Waits for full replication, as an operator does before restarting the next node. */
    private void awaitInSync() {
        for (Millrace node : nodes) {
            node.await("all replicas to be in sync", Duration.ofSeconds(180), () -> {
                try {
                    return node.get("/status")
                                    .path("partitions")
                                    .path("lacking_replicas")
                                    .asInt(-1)
                            == 0;
                } catch (IOException | InterruptedException e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    private Path data(int node) {
        return directory.resolve("node-" + node);
    }

    private short metadataVersion(int node) {
        try (Admin admin = Admin.create(ClientSettings.of(nodes.get(node).bootstrap(), Map.of()))) {
            DescribeFeaturesOptions options = new DescribeFeaturesOptions().nodeId(node + 1);
            FinalizedVersionRange level = admin.describeFeatures(options)
                    .featureMetadata()
                    .get()
                    .finalizedFeatures()
                    .get(METADATA_VERSION);
            return level == null ? 0 : level.maxVersionLevel();
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
