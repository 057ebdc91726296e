package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;

/** A v3 request to create a topic. Pure. */
record NewTopicV3(NewTopic topic, boolean validateOnly) {

    private static final String ASSIGNMENTS = "replicas_assignments";
    /** Selects the cluster's default. */
    private static final int DEFAULT = -1;

    static NewTopicV3 of(JsonNode body) {
        Fields request = new Fields(
                body,
                "",
                ProxyError.INVALID,
                "topic_name",
                "partitions_count",
                "replication_factor",
                ASSIGNMENTS,
                "configs",
                "validate_only");
        String name = request.text("topic_name");
        Optional<Integer> partitions = Optional.ofNullable(request.integer("partitions_count", DEFAULT));
        Optional<Short> replicas = request.has("replication_factor")
                ? Optional.of((short) request.number("replication_factor", DEFAULT, Short.MAX_VALUE))
                : Optional.empty();
        Map<Integer, List<Integer>> assignments = assignments(request);
        if (!assignments.isEmpty() && (partitions.isPresent() || replicas.isPresent())) {
            throw request.invalid(ASSIGNMENTS, "cannot be combined with partitions_count or replication_factor");
        }
        Map<String, String> configs = new HashMap<>();
        for (Fields config : request.objects("configs", "name", "value")) {
            if (configs.containsKey(config.text("name"))) {
                throw config.invalid("name", Fields.quoted(config.text("name")) + " occurs twice");
            }
            configs.put(config.text("name"), config.scalar("value"));
        }
        NewTopic topic =
                assignments.isEmpty() ? new NewTopic(name, partitions, replicas) : new NewTopic(name, assignments);
        return new NewTopicV3(topic.configs(configs), request.flag("validate_only", false));
    }

    /** Accepts both forms: Confluent's server takes an object keyed by partition, its OpenAPI document shows a list. */
    private static Map<Integer, List<Integer>> assignments(Fields request) {
        Map<Integer, List<Integer>> assignments = new HashMap<>();
        if (request.node(ASSIGNMENTS).isObject()) {
            String[] keys = request.node(ASSIGNMENTS)
                    .propertyStream()
                    .map(Map.Entry::getKey)
                    .toArray(String[]::new);
            Fields byPartition = request.object(ASSIGNMENTS, keys);
            for (String key : keys) {
                if (!key.matches("0|[1-9]\\d{0,8}")) {
                    throw request.invalid(ASSIGNMENTS, "has " + Fields.quoted(key) + ", which is not a partition");
                }
                assignments.put(Integer.valueOf(key), byPartition.integers(key));
            }
            return assignments;
        }
        for (Fields assignment : request.objects(ASSIGNMENTS, "partition_id", "broker_ids")) {
            int partition = (int) assignment.number("partition_id", 0, Integer.MAX_VALUE);
            if (assignments.put(partition, assignment.integers("broker_ids")) != null) {
                throw assignment.invalid("partition_id", partition + " occurs twice");
            }
        }
        return assignments;
    }
}
