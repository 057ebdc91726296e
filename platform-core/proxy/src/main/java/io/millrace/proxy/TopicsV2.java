package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.TopicAdmin;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** The v2 routes for topics and brokers. */
final class TopicsV2 {

    private static final String PARTITION = "/topics/*/partitions/*";

    private final KafkaClients clients;

    TopicsV2(KafkaClients clients) {
        this.clients = clients;
    }

    static void register(ProxyRoutes<TopicsV2> routes) {
        routes.on(
                "GET",
                "/topics",
                (self, call, _) -> {
                    ArrayNode names = Json.MAPPER.createArrayNode();
                    TopicNames.list(self.clients, call).forEach(names::add);
                    return Json.response(200, Format.PLAIN, names);
                },
                TopicNames.INTERNAL);
        routes.on("GET", "/topics/*", (self, _, path) -> Json.response(200, Format.PLAIN, self.topic(path.getFirst())));
        routes.on(
                "GET",
                "/topics/*/partitions",
                (self, _, path) -> Json.response(200, Format.PLAIN, partitions(self.describe(path.getFirst()))));
        routes.on(
                "GET",
                PARTITION,
                (self, _, path) -> Json.response(200, Format.PLAIN, self.partition(path.getFirst(), path.get(1))));
        routes.on("GET", PARTITION + "/offsets", (self, _, path) -> {
            TopicPartition partition = new TopicPartition(
                    path.getFirst(),
                    self.partition(path.getFirst(), path.get(1))
                            .path("partition")
                            .asInt());
            return Json.response(
                    200,
                    Format.PLAIN,
                    Json.object()
                            .put("beginning_offset", self.offset(partition, OffsetSpec.earliest()))
                            .put("end_offset", self.offset(partition, OffsetSpec.latest())));
        });
        routes.on("GET", "/brokers", (self, _, _) -> {
            ObjectNode response = Json.object();
            KafkaClients.await(self.clients.admin().describeCluster().nodes()).stream()
                    .map(Node::id)
                    .sorted()
                    .forEach(response.withArray("brokers")::add);
            return Json.response(200, Format.PLAIN, response);
        });
    }

    private JsonNode partition(String topic, String number) throws InterruptedException {
        JsonNode found = partitions(describe(topic)).get(ProxyRoutes.partition(number));
        if (found == null) {
            throw new ProxyError(ProxyError.NO_PARTITION, "topic " + topic + " has no partition " + number);
        }
        return found;
    }

    private long offset(TopicPartition partition, OffsetSpec spec) throws InterruptedException {
        return KafkaClients.await(
                        clients.admin().listOffsets(Map.of(partition, spec)).partitionResult(partition))
                .offset();
    }

    private TopicDescription describe(String topic) throws InterruptedException {
        return new TopicAdmin(clients.admin()).describe(topic);
    }

    private ObjectNode topic(String name) throws InterruptedException {
        ObjectNode response = Json.object().put("name", name);
        TopicDescription topic = describe(name);
        ObjectNode configs = response.putObject("configs");
        for (ConfigEntry entry : new TopicAdmin(clients.admin()).config(name).entries()) {
            configs.put(entry.name(), entry.value());
        }
        response.set("partitions", partitions(topic));
        return response;
    }

    private static ArrayNode partitions(TopicDescription topic) {
        ArrayNode partitions = Json.MAPPER.createArrayNode();
        for (TopicPartitionInfo partition : topic.partitions()) {
            int leader = partition.leader() == null ? -1 : partition.leader().id();
            ArrayNode replicas = partitions
                    .addObject()
                    .put("partition", partition.partition())
                    .put("leader", leader)
                    .putArray("replicas");
            for (Node replica : partition.replicas()) {
                replicas.addObject()
                        .put("broker", replica.id())
                        .put("leader", replica.id() == leader)
                        .put("in_sync", partition.isr().contains(replica));
            }
        }
        return partitions;
    }
}
