package io.millrace.kernel.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.cluster.Lagging;
import io.millrace.api.cluster.Replication;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.http.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.launch.Framework;

class ClusterStatusTest {

    private static final Instant NOON = Instant.parse("2026-05-04T12:00:00Z");

    @TempDir
    Path temp;

    private final TestCluster cluster = new TestCluster();
    private Framework framework;
    private ClusterStatus status;

    @BeforeEach
    void start() throws Exception {
        framework = new FrameworkFactory()
                .newFramework(Map.of(
                        "org.osgi.framework.storage", temp.resolve("cache").toString()));
        framework.start();
        cluster.join(1, framework.getBundleContext());
        status = new ClusterStatus(new PeerNodes(framework.getBundleContext()), () -> NOON);
        status.recordOfflineNodes();
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(TimeUnit.SECONDS.toMillis(10));
    }

    private String statusJson() {
        ObjectNode root = new ObjectMapper().createObjectNode();
        status.write(root);
        return root.toString();
    }

    @Test
    void aSingleNodeReportsNoClusterStatus() {
        assertThat(statusJson()).isEqualTo("{}");
        assertThat(status.findings()).isEmpty();
    }

    @Test
    void everyNodeIsReportedWithItsAddressesRolesAndPartitions() {
        cluster.setLive(2, true);
        cluster.put(PeerNodes.ADDRESSES, "2", "10.0.0.2:8083".getBytes(StandardCharsets.UTF_8));
        cluster.setLeader("connect", 2);
        cluster.setReplication(
                new Replication(5, Map.of(1, 2, 2, 3), 1, 0, Set.of()), new Lagging("orders", 4, 1, List.of(2)));
        assertThat(statusJson())
                .isEqualTo("{\"nodes\":["
                        + "{\"id\":1,\"kafka\":\"node1:9092\",\"http\":\"\",\"live\":true,\"gone_since\":\"\",\"leads\":2,\"duties\":[]},"
                        + "{\"id\":2,\"kafka\":\"node2:9092\",\"http\":\"10.0.0.2:8083\",\"live\":true,\"gone_since\":\"\",\"leads\":3,"
                        + "\"duties\":[\"connect\"]}],"
                        + "\"partitions\":{\"all\":5,\"lacking_replicas\":1,\"without_leader\":0},"
                        + "\"lagging\":[{\"topic\":\"orders\",\"partition\":4,\"leader\":1,\"not_in_sync\":[2]}]}");
        assertThat(status.findings()).isEmpty();
    }

    @Test
    void offlineNodesAndPartitionsAreReportedWithTheFix() {
        cluster.setLive(2, true);
        status.recordOfflineNodes();
        cluster.setLive(2, false);
        status.recordOfflineNodes();
        cluster.setReplication(new Replication(5, Map.of(1, 2), 5, 3, Set.of(2)));
        assertThat(statusJson()).contains("\"live\":false,\"gone_since\":\"2026-05-04T12:00:00Z\"");
        assertThat(status.findings())
                .extracting(finding -> finding.state() + " " + finding.detail())
                .containsExactly(
                        "DEGRADED node 2 (node2:9092) is offline since 2026-05-04T12:00:00Z; restart it with its data"
                                + " directory, or remove it permanently with 'millrace cluster decommission 2'",
                        "DEGRADED 3 of 5 partitions are offline; start node 2, which has their records. To continue"
                                + " with the running replicas and lose the records that they lack, run 'millrace cluster"
                                + " elect --unclean'");
        cluster.setLive(2, true);
        status.recordOfflineNodes();
        assertThat(statusJson()).contains("\"live\":true,\"gone_since\":\"\"");
    }
}
