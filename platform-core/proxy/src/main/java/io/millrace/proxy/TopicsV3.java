package io.millrace.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.TopicAdmin;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The v3 routes for clusters and topics. */
final class TopicsV3 {

    private static final String CLUSTER = "/v3/clusters/*";
    private static final String TOPIC = CLUSTER + "/topics/*";
    /** Confluent spells it in two ways: for the list, and for one topic. */
    private static final String LIST_OPERATIONS = "includeAuthorizedOperations";

    private static final String OPERATIONS = "include_authorized_operations";

    private final KafkaClients clients;
    private final ClusterV3 cluster;

    TopicsV3(KafkaClients clients, ClusterV3 cluster) {
        this.clients = clients;
        this.cluster = cluster;
    }

    static void register(ProxyRoutes<TopicsV3> routes) {
        routes.on("GET", "/v3/clusters", (self, call, _) -> {
            ObjectNode list = self.cluster.list("KafkaClusterList", call);
            list.withObjectProperty("metadata").put("self", call.baseUrl() + "/v3/clusters");
            list.withArray("data").add(self.cluster(call));
            return Json.response(list);
        });
        routes.on("GET", CLUSTER, (self, call, path) -> {
            self.cluster.check(path.getFirst());
            return Json.response(self.cluster(call));
        });
        routes.on(
                "GET",
                CLUSTER + "/topics",
                (self, call, path) -> {
                    self.cluster.check(path.getFirst());
                    ObjectNode list = self.cluster.list("KafkaTopicList", call, "topics");
                    Map<String, KafkaFuture<TopicDescription>> topics = new TreeMap<>(self.clients
                            .admin()
                            .describeTopics(TopicNames.list(self.clients, call), options(call))
                            .topicNameValues());
                    for (KafkaFuture<TopicDescription> topic : topics.values()) {
                        try {
                            list.withArray("data").add(self.topic(call, KafkaClients.await(topic)));
                        } catch (UnknownTopicOrPartitionException _) {
                            // Deleted since it was listed.
                        }
                    }
                    return Json.response(list);
                },
                TopicNames.INTERNAL,
                LIST_OPERATIONS,
                OPERATIONS);
        routes.withBody("POST", CLUSTER + "/topics", (self, call, path) -> self.create(call, path.getFirst()));
        routes.on(
                "GET",
                TOPIC,
                (self, call, path) -> Json.response(self.topic(call, self.describe(call, path))),
                LIST_OPERATIONS,
                OPERATIONS);
        routes.on("DELETE", TOPIC, (self, _, path) -> self.delete(path.getFirst(), path.get(1)));
        routes.on("GET", TOPIC + "/partitions", (self, call, path) -> {
            ObjectNode list = self.cluster.list("KafkaPartitionList", call, "topics", path.get(1), "partitions");
            self.describe(call, path)
                    .partitions()
                    .forEach(partition -> list.withArray("data").add(self.partition(call, path.get(1), partition)));
            return Json.response(list);
        });
        routes.on("GET", "/v3/clusters/*/topics/*/partitions/*", (self, call, path) -> {
            int number = ProxyRoutes.partition(path.get(2));
            return Json.response(self.describe(call, path).partitions().stream()
                    .filter(partition -> partition.partition() == number)
                    .findFirst()
                    .map(partition -> self.partition(call, path.get(1), partition))
                    .orElseThrow(() -> new ProxyError(
                            ProxyError.NOT_FOUND, "topic " + path.get(1) + " has no partition " + number)));
        });
        routes.on("GET", TOPIC + "/configs", (self, call, path) -> {
            ObjectNode list = self.cluster.list("KafkaTopicConfigList", call, "topics", path.get(1), "configs");
            self.configs(path).entries().stream()
                    .sorted(Comparator.comparing(ConfigEntry::name))
                    .forEach(entry -> list.withArray("data").add(self.config(call, path.get(1), entry)));
            return Json.response(list);
        });
        routes.on("GET", "/v3/clusters/*/topics/*/configs/*", (self, call, path) -> {
            ConfigEntry entry = self.configs(path).get(path.get(2));
            if (entry == null) {
                throw new ProxyError(ProxyError.NOT_FOUND, "topic " + path.get(1) + " has no setting " + path.get(2));
            }
            return Json.response(self.config(call, path.get(1), entry));
        });
    }

    private Config configs(List<String> path) throws InterruptedException {
        cluster.check(path.getFirst());
        return new TopicAdmin(clients.admin()).config(path.get(1));
    }

    private ObjectNode config(HttpCall call, String topic, ConfigEntry entry) {
        return cluster.resource("KafkaTopicConfig", call, "topics", topic, "configs", entry.name())
                .put("topic_name", topic)
                .put("name", entry.name())
                .put("value", entry.value())
                .put("is_default", entry.isDefault())
                .put("is_read_only", entry.isReadOnly())
                .put("is_sensitive", entry.isSensitive())
                .put("source", entry.source().name());
    }

    private HttpAnswer create(HttpCall call, String id) throws IOException, InterruptedException {
        cluster.check(id);
        NewTopicV3 request = NewTopicV3.of(RequestParser.single(call.body()));
        String name = request.topic().name();
        CreateTopicsResult result = clients.admin()
                .createTopics(List.of(request.topic()), new CreateTopicsOptions().validateOnly(request.validateOnly()));
        KafkaClients.await(result.all());
        ObjectNode topic;
        try {
            topic = topic(
                    call,
                    name,
                    false,
                    KafkaClients.await(result.replicationFactor(name)),
                    KafkaClients.await(result.numPartitions(name)));
        } catch (ApiException _) {
            // The cluster returns these only to a user with DescribeConfigs on the topic.
            topic = topic(
                    call,
                    name,
                    false,
                    Math.max(0, request.topic().replicationFactor()),
                    Math.max(0, request.topic().numPartitions()));
        }
        return new HttpAnswer(
                request.validateOnly() ? 200 : 201,
                Map.of("Content-Type", "application/json", "Location", cluster.url(call, "topics", name)),
                Json.bytes(topic));
    }

    private HttpAnswer delete(String id, String topic) throws InterruptedException {
        cluster.check(id);
        // The built-in broker rejects this itself.
        if (clients.broker().isForeign() && clients.platformTopics().contains(topic)) {
            throw new ProxyError(
                    ProxyError.KAFKA_BAD_REQUEST,
                    "topic " + topic + " is internal and cannot be deleted: it holds the state of this node's group");
        }
        KafkaClients.await(clients.admin().deleteTopics(List.of(topic)).all());
        return HttpAnswer.empty(204);
    }

    private static DescribeTopicsOptions options(HttpCall call) {
        return new DescribeTopicsOptions().includeAuthorizedOperations(wantsOperations(call));
    }

    private static boolean wantsOperations(HttpCall call) {
        return ProxyRoutes.flag(call, OPERATIONS) || ProxyRoutes.flag(call, LIST_OPERATIONS);
    }

    private TopicDescription describe(HttpCall call, List<String> path) throws InterruptedException {
        cluster.check(path.getFirst());
        return KafkaClients.await(clients.admin()
                .describeTopics(List.of(path.get(1)), options(call))
                .topicNameValues()
                .get(path.get(1)));
    }

    private ObjectNode cluster(HttpCall call) {
        ObjectNode json = cluster.resource("KafkaCluster", call);
        json.putObject("topics").put("related", cluster.url(call, "topics"));
        json.putObject("consumer_groups").put("related", cluster.url(call, "consumer-groups"));
        return json;
    }

    private ObjectNode topic(HttpCall call, TopicDescription topic) {
        ObjectNode json = topic(
                call,
                topic.name(),
                topic.isInternal(),
                topic.partitions().getFirst().replicas().size(),
                topic.partitions().size());
        if (wantsOperations(call) && topic.authorizedOperations() != null) {
            topic.authorizedOperations().stream()
                    .sorted()
                    .forEach(
                            operation -> json.withArray("authorized_operations").add(operation.name()));
        }
        return json;
    }

    private ObjectNode topic(HttpCall call, String name, boolean isInternal, int replicas, int partitions) {
        ObjectNode json = cluster.resource("KafkaTopic", call, "topics", name)
                .put("topic_name", name)
                .put("is_internal", isInternal || clients.platformTopics().contains(name))
                .put("replication_factor", replicas)
                .put("partitions_count", partitions);
        json.putObject("partitions").put("related", cluster.url(call, "topics", name, "partitions"));
        json.putObject("configs").put("related", cluster.url(call, "topics", name, "configs"));
        json.putArray("authorized_operations");
        return json;
    }

    private ObjectNode partition(HttpCall call, String topic, TopicPartitionInfo partition) {
        return cluster.resource(
                        "KafkaPartition", call, "topics", topic, "partitions", Integer.toString(partition.partition()))
                .put("topic_name", topic)
                .put("partition_id", partition.partition());
    }
}
