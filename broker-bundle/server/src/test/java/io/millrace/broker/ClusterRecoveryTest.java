package io.millrace.broker;

import static io.millrace.broker.RestartableNodes.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.broker.log.LiveCopy;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the procedures of docs/operate/cluster-recovery.md. */
@Timeout(240)
class ClusterRecoveryTest {

    @TempDir
    private Path directory;

    @Test
    void theSecondOfTwoNodesRecoversAloneAndExcludesTheFirstUntilItRejoins() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            nodes.start(1, 0);
            String cluster = nodes.start(2, 1).clusterId();
            nodes.create("first", 1);
            nodes.create("second", 2);
            assertThatThrownBy(() -> nodes.recover(2, false, true)).hasMessageContaining("in use");
            nodes.stop(2);
            assertThatThrownBy(() -> nodes.recover(2, false, true))
                    .hasMessageContaining("listens at the address of node 1");
            nodes.stop(1);

            byte[] log = Files.readAllBytes(nodes.data(2).resolve("quorum/log"));
            assertThat(nodes.recover(2, false, false))
                    .contains("first-0: complete on nodes [1]; this node has no replica", "dry run")
                    .doesNotContain("second-0");
            assertThat(nodes.data(2).resolve("quorum/log")).hasBinaryContent(log);
            nodes.recover(2, false, true);
            assertThat(nodes.start(2, 0).clusterId()).isEqualTo(cluster);
            nodes.write(2, "second", "after");
            assertThat(nodes.read(2, "second")).containsExactly("second", "after");

            assertExcluded(nodes, 1, "recover --rejoin");
            nodes.recover(1, true, true);
            assertThatThrownBy(() -> nodes.start(1, 0)).hasMessageContaining("start it with --join");
            nodes.start(1, 2);
            assertThat(nodes.read(2, "first")).containsExactly("first");
        }
    }

    /** The node may learn of its exclusion during startup or just after it. A second start must fail. */
    private static void assertExcluded(RestartableNodes nodes, int node, String advice) throws Exception {
        try {
            CountDownLatch excluded = new CountDownLatch(1);
            nodes.start(node, 0).onExclusion(excluded::countDown);
            excluded.await();
            assertThat(nodes.node(node).health().findings())
                    .extracting(Finding::detail)
                    .anyMatch(detail -> detail.contains(advice));
            assertThat(nodes.node(node).shared().nodes())
                    .filteredOn(each ->
                            each.id() == node && nodes.node(node).shared().isShared())
                    .noneMatch(ClusterNode::live);
            nodes.stop(node);
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageContaining(advice);
        }
        assertThatThrownBy(() -> nodes.start(node, 0)).hasMessageContaining(advice);
    }

    @Test
    void aWipedFirstNodeOfTwoDoesNotCreateASecondCluster() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            nodes.start(1, 0);
            nodes.start(2, 1);
            nodes.stop(1);
            nodes.wipe(1);
            assertExcluded(nodes, 1, "--join " + nodes.address(2));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Suite.FAULTS)
    void aWipedFirstNodeOfThreeStopsAndThenJoins(boolean secured) throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, secured)) {
            nodes.startThree();
            nodes.create("orders", 1, 2, 3);
            nodes.stop(1);
            nodes.wipe(1);
            assertExcluded(nodes, 1, "empty data directory and --join");
            nodes.wipe(1);
            nodes.start(1, 2);
            nodes.awaitInSync(1, "orders", 3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Suite.FAULTS)
    void oneSurvivorOfThreeBecomesAClusterThatNewNodesJoin(boolean secured) throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, secured)) {
            nodes.startThree();
            nodes.create("orders", 1, 2, 3);
            nodes.stop(3, 2);
            await(() -> nodes.node(1).health().findings().stream()
                    .anyMatch(each -> each.detail().contains("millrace cluster recover")));
            assertThatThrownBy(() -> nodes.start(4, 1)).hasMessageContaining("millrace cluster recover");
            try (Admin admin = nodes.admin(1)) {
                assertThatThrownBy(() -> admin.unregisterBroker(3).all().get())
                        .hasMessageContaining("millrace cluster recover");
            }
            nodes.stop(1);

            nodes.recover(1, false, true);
            nodes.start(1, 0);
            nodes.start(4, 1);
            nodes.start(5, 1);
            try (Admin admin = nodes.admin(1)) {
                admin.unregisterBroker(2).all().get();
                admin.unregisterBroker(3).all().get();
            }
            nodes.awaitInSync(1, "orders", 3);
            nodes.write(4, "orders", "after");

            // The lost nodes come back together, with a majority of the former voters.
            for (Future<BrokerServer> lost : List.of(nodes.launch(2, 0), nodes.launch(3, 0))) {
                assertThatThrownBy(lost::get).hasMessageContaining("recovered without this node");
            }
            assertThat(nodes.read(5, "orders")).containsExactly("orders", "after");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aSurvivorThatWasNotInSyncWaitsForOneThatWas() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            nodes.startThree();
            nodes.create("orders", 2, 3);
            nodes.stop(3, 2, 1);
            assertThat(nodes.recover(1, false, true)).contains("orders-0: complete on nodes [2");
            nodes.start(1, 0);
            nodes.recover(2, true, true);
            nodes.start(2, 1);
            nodes.awaitInSync(1, "orders", 1);
            assertThat(nodes.read(1, "orders")).containsExactly("orders");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void onlyTheEarlierOfTwoRecoveriesServes() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            nodes.startThree();
            nodes.stop(3, 2, 1);
            nodes.recover(1, false, true);
            nodes.recover(2, false, true);
            nodes.start(1, 0);
            assertExcluded(nodes, 2, "recovered twice");
            nodes.recover(2, true, true);
            assertThatThrownBy(() -> nodes.start(2, 1)).hasMessageContaining("cannot rejoin");
            nodes.create("orders", 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Suite.FAULTS)
    void nodesFindEachOtherWhenAllAddressesHaveChanged(boolean secured) throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, secured)) {
            nodes.startThree();
            nodes.create("orders", 1, 2, 3);
            nodes.stop(3, 2, 1);
            List.of(1, 2, 3).forEach(nodes::changeAddresses);
            for (Future<BrokerServer> start : List.of(nodes.launch(1, 0), nodes.launch(2, 1), nodes.launch(3, 1))) {
                start.get();
            }
            nodes.awaitInSync(3, "orders", 3);
            nodes.write(2, "orders", "after");
            assertThat(nodes.read(3, "orders")).containsExactly("orders", "after");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Suite.FAULTS)
    void threeNodesShrinkToOne(boolean secured) throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, secured)) {
            nodes.startThree();
            nodes.write(1, "orders", "before");
            try (Admin admin = nodes.admin(1)) {
                for (int node = 3; node > 1; node--) {
                    await(() -> nodes.node(1).shared().replication().lacking() == 0);
                    nodes.stop(node);
                    int stopped = node;
                    await(() -> nodes.node(1).shared().nodes().stream()
                            .noneMatch(each -> each.id() == stopped && each.live()));
                    admin.unregisterBroker(node).all().get();
                }
            }
            nodes.stop(1);
            nodes.start(1, 0);
            nodes.write(1, "orders", "after");
            assertThat(nodes.read(1, "orders")).containsExactly("before", "after");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aRestoredVoterAndALaggingVoterWaitForTheThird() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            nodes.startThree();
            nodes.stop(2);
            Path backup = directory.resolve("backup");
            LiveCopy.copy(nodes.data(2), backup, _ -> true);
            nodes.start(2, 0);
            nodes.create("early", 1, 2, 3);
            nodes.stop(3);
            nodes.create("late", 1, 2);
            nodes.stop(2, 1);
            nodes.wipe(2);
            Files.move(backup, nodes.data(2));

            List<Future<BrokerServer>> starts = List.of(nodes.launch(2, 0), nodes.launch(3, 0));
            await(() -> Files.exists(nodes.data(2).resolve("quorum/incomplete")));
            nodes.start(1, 0);
            for (Future<BrokerServer> start : starts) {
                start.get();
            }
            nodes.awaitInSync(3, "late", 2);
            assertThat(nodes.read(3, "late")).containsExactly("late");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aNodeWithoutItsQuorumDirectoryRejoinsWithItsRecords() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            nodes.startThree();
            nodes.create("only", 1);
            nodes.stop(1);
            Files.move(nodes.data(1).resolve("quorum"), directory.resolve("lost"));
            nodes.recover(1, true, true);
            nodes.start(1, 2);
            assertThat(nodes.read(3, "only")).containsExactly("only");
        }
    }
}
