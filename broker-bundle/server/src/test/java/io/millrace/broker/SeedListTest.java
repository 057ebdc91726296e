package io.millrace.broker;

import static io.millrace.broker.RestartableNodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.Obstacle;
import io.millrace.api.health.Readiness;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that all start with the same list of nodes 1 to 3. */
@Timeout(180)
class SeedListTest {

    @TempDir
    private Path directory;

    private static String form(RestartableNodes nodes) throws Exception {
        List<Future<BrokerServer>> starts =
                List.of(nodes.launchWithSeeds(3), nodes.launchWithSeeds(2), nodes.launchWithSeeds(1));
        String cluster = starts.getFirst().get().clusterId();
        for (Future<BrokerServer> start : starts) {
            assertThat(start.get().clusterId()).isEqualTo(cluster);
            assertThat(start.get().shared().nodes()).hasSize(3);
        }
        return cluster;
    }

    private static void awaitSafeToStop(RestartableNodes nodes, int node) throws Exception {
        Readiness readiness = nodes.node(node).readiness();
        await(() -> readiness.notSafeToStop().isEmpty());
    }

    private static void awaitWaiting(RestartableNodes nodes, int node, String reason) throws Exception {
        await(() -> nodes.waitingFor(node).map(Obstacle::summary).orElse("").contains(reason));
    }

    @Test
    void securedNodesFormOneClusterAndAWipedFirstSeedTakesOverItsReplicas() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, true)) {
            Path users = Files.createDirectories(directory.resolve("users"));
            Files.writeString(users.resolve("shop"), "secret\n");
            Files.createDirectory(users.resolve("..data"));
            nodes.set("users.directory", users.toString());
            String cluster = form(nodes);
            assertThat(nodes.node(2).access().logIn("shop", "secret", "127.0.0.1"))
                    .contains("User:shop");
            nodes.create("orders", 1, 2, 3);
            int id = nodes.node(1).nodeId();

            nodes.stop(1);
            Readiness second = nodes.node(2).readiness();
            await(() -> second.notSafeToStop().map(Obstacle::summary).orElse("").contains("majority"));
            nodes.wipe(1);
            Files.writeString(users.resolve("shop"), "changed");
            BrokerServer first = nodes.launchWithSeeds(1).get();

            assertThat(first.clusterId()).isEqualTo(cluster);
            assertThat(first.nodeId()).isEqualTo(id);
            assertThat(first.access().logIn("shop", "secret", "127.0.0.1")).isPresent();
            nodes.awaitInSync(1, "orders", 3);
            awaitSafeToStop(nodes, 2);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aWipedNodeWaitsWhileTheOthersAreDownAndEveryDiskCanBeReplacedInTurn() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            String cluster = form(nodes);
            nodes.create("orders", 1, 2, 3);
            nodes.awaitInSync(1, "orders", 3);
            nodes.stop(1, 2, 3);
            nodes.wipe(1);

            Future<BrokerServer> first = nodes.launchWithSeeds(1);
            awaitWaiting(nodes, 1, "no response from 2 of 3");
            Future<BrokerServer> second = nodes.launchWithSeeds(2);
            awaitWaiting(nodes, 1, "has no leader");
            nodes.launchWithSeeds(3).get();
            second.get();
            assertThat(first.get().clusterId()).isEqualTo(cluster);

            for (int node = 2; node <= 3; node++) {
                awaitSafeToStop(nodes, node - 1);
                awaitSafeToStop(nodes, node);
                nodes.stop(node);
                nodes.wipe(node);
                assertThat(nodes.launchWithSeeds(node).get().nodeId()).isEqualTo(node);
            }
            nodes.awaitInSync(3, "orders", 3);
            assertThat(nodes.read(3, "orders")).containsExactly("orders");

            List<Future<BrokerServer>> more = List.of(nodes.launchWithSeeds(4), nodes.launchWithSeeds(5));
            assertThat(List.of(more.get(0).get().nodeId(), more.get(1).get().nodeId()))
                    .containsExactlyInAnyOrder(4, 5);
            assertThat(nodes.node(5).clusterId()).isEqualTo(cluster);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aFounderThatCrashedServesNoClientUntilTheOtherSeedsHaveJoined() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            Files.createDirectories(nodes.data(1));
            Files.writeString(nodes.data(1).resolve("forming"), "");
            String cluster = "AAAAAAAAQACAAAAAAAAAAg";
            Files.writeString(
                    nodes.data(1).resolve("meta.properties"), "version=1\ncluster.id=" + cluster + "\nnode.id=1\n");
            Future<BrokerServer> first = nodes.launchWithSeeds(1);
            Future<BrokerServer> fourth = nodes.launchWithSeeds(4);
            awaitWaiting(nodes, 1, "other seed nodes");
            awaitWaiting(nodes, 4, "has not admitted");

            nodes.launchWithSeeds(2);
            nodes.launchWithSeeds(3).get();
            assertThat(first.get().clusterId()).isEqualTo(cluster);
            assertThat(fourth.get().nodeId()).isEqualTo(4);
            await(() -> nodes.node(2) != null);
        }
    }
}
