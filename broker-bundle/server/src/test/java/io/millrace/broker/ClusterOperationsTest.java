package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static io.millrace.broker.RestartableCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.testing.Suite;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jose4j.json.JsonUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Balancing, healing, maintenance and decommission on real brokers, through the REST resource. */
@Timeout(120)
class ClusterOperationsTest {

    @TempDir
    private Path directory;

    private static Map<String, Object> send(BrokerServer node, String method, String path) throws Exception {
        HttpAnswer answer = node.clusterResource()
                .handle(new HttpCall(
                        method,
                        List.of(("cluster/" + path).split("/")),
                        Map.of(),
                        Map.of(),
                        InputStream.nullInputStream()));
        return answer.status() == 204
                ? Map.of()
                : JsonUtil.parseJson(new String(answer.body(), StandardCharsets.UTF_8));
    }

    private static List<Object> column(BrokerServer node, String resource, String field) throws Exception {
        return ((List<?>) send(node, "GET", resource).get(resource))
                .stream().<Object>map(row -> ((Map<?, ?>) row).get(field)).toList();
    }

    private static void set(Admin admin, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @Test
    void aSingleNodeListsItselfAndRejectsOperationsByName() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 1, Map.of("broker.rack", "east"))) {
            BrokerServer node = cluster.node(1);
            assertThat(column(node, "nodes", "rack")).containsExactly("east");
            assertThat(send(node, "GET", "moves")).containsEntry("state", "BALANCED");
            Map.of(
                            "PUT nodes/1/decommission",
                            409,
                            "POST rebalance",
                            409,
                            "PUT nodes/one/maintenance",
                            400,
                            "POST nodes",
                            405,
                            "GET nodes/1/moves",
                            404)
                    .forEach((request, status) -> assertThatThrownBy(
                                    () -> send(node, request.split(" ")[0], request.split(" ")[1]))
                            .isInstanceOfSatisfying(
                                    HttpError.class,
                                    error -> assertThat(error.status()).isEqualTo(status)));
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aNewNodeGetsItsShareExceptOfExplicitAssignmentsAndADeadOneIsHealed() throws Exception {
        Map<String, String> settings =
                Map.of("balancer.enable", "false", "balancer.delay.ms", "0", "balancer.heal.after.ms", "-1");
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, settings);
                Admin admin = cluster.admin()) {
            cluster.create("explicit", List.of(1, 2, 3), Map.of());
            admin.createTopics(List.of(new NewTopic("moved", 1, (short) 3), new NewTopic("orders", 6, (short) 3)))
                    .all()
                    .get();
            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("moved", 0),
                            Optional.of(new NewPartitionReassignment(List.of(3, 2, 1)))))
                    .all()
                    .get();
            List<String> values = cluster.write("orders", "order", 20, 100);
            cluster.join(4);
            BrokerServer first = cluster.node(1);
            await(() -> "UNBALANCED".equals(send(first, "GET", "moves").get("state")));

            set(admin, "balancer.enable", "true");
            await(() -> "BALANCED".equals(send(first, "GET", "moves").get("state")));
            // Eight partitions here, and eight of the offsets topic.
            assertThat(column(first, "nodes", "replicas")).containsExactly(12L, 12L, 12L, 12L);
            assertThat(ids(cluster.partition("explicit").replicas())).containsExactly(1, 2, 3);
            assertThat(ids(cluster.partition("moved").replicas())).containsExactly(3, 2, 1);

            send(first, "PUT", "nodes/2/maintenance");
            await(() -> column(first, "nodes", "leaders").get(1).equals(0L));
            assertThat(first.shared().drainingNodes()).containsExactly(2);
            send(first, "DELETE", "nodes/2/maintenance");

            cluster.stop(3);
            set(admin, "balancer.heal.after.ms", "500");
            await(() -> column(first, "nodes", "replicas").equals(List.of(16L, 16L, 0L, 16L))
                    && column(first, "nodes", "voter").equals(List.of(true, true, false, true)));
            cluster.assertValues("orders", values);

            send(first, "PUT", "nodes/3/decommission");
            await(() -> column(first, "nodes", "id").equals(List.of(1L, 2L, 4L)));
            assertThatThrownBy(() -> cluster.start(3)).hasMessageContaining("was decommissioned");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aThrottledDecommissionSurvivesAControllerFailover() throws Exception {
        try (RestartableCluster cluster =
                new RestartableCluster(directory, 3, Map.of("balancer.bytes.per.second", "1"))) {
            cluster.create("orders", List.of(1, 2, 3), Map.of());
            List<String> values = cluster.write("orders", "order", 30, 100_000);
            assertThatThrownBy(() -> send(cluster.node(2), "PUT", "nodes/1/decommission"))
                    .hasMessageContaining("has 3 replicas");
            cluster.join(4);
            BrokerServer fourth = cluster.node(4);
            await(() -> column(fourth, "nodes", "live").equals(List.of(true, true, true, true)));

            send(fourth, "PUT", "nodes/1/decommission");
            await(() -> column(fourth, "moves", "copied_bytes").stream().anyMatch(copied -> (Long) copied > 0)
                    && column(fourth, "nodes", "voter").equals(List.of(false, true, true, true)));
            // The copy is stalled, and writes are not.
            values.addAll(cluster.write("orders", "later", 10, 100));
            assertThat(column(fourth, "nodes", "controller").getFirst()).isEqualTo(false);
            assertThat(column(fourth, "moves", "topic")).contains("orders");
            assertThat(column(fourth, "moves", "reason")).containsOnly("decommission");

            try (Admin admin = new TestClients(fourth).admin()) {
                set(admin, "balancer.bytes.per.second", "100000000");
            }
            await(() -> cluster.node(1).isDecommissioned());
            cluster.stop(1);
            assertThat(ids(cluster.partition("orders").replicas())).containsExactlyInAnyOrder(2, 3, 4);
            cluster.assertValues("orders", values);
        }
    }
}
