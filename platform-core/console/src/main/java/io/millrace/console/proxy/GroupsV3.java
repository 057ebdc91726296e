package io.millrace.console.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpCall;
import io.millrace.console.client.KafkaClients;
import io.millrace.console.route.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** Consumer groups of version 3, and how far behind they are. */
final class GroupsV3 {

    private static final String GROUPS = "/v3/clusters/*/consumer-groups";
    private static final String GROUP = GROUPS + "/*";

    private final KafkaClients clients;
    private final ClusterV3 cluster;

    GroupsV3(KafkaClients clients, ClusterV3 cluster) {
        this.clients = clients;
        this.cluster = cluster;
    }

    void serve(ProxyRoutes routes) {
        routes.on("GET", GROUPS, (call, path) -> {
            cluster.check(path.getFirst());
            ObjectNode list = cluster.list("KafkaConsumerGroupList", call, "consumer-groups");
            List<String> ids = KafkaClients.got(clients.admin().listConsumerGroups().all()).stream().map(group -> group.groupId()).sorted().toList();
            Map<String, KafkaFuture<ConsumerGroupDescription>> groups = clients.admin().describeConsumerGroups(ids).describedGroups();
            for (String id : ids) {
                try {
                    list.withArray("data").add(group(call, KafkaClients.got(groups.get(id))));
                } catch (GroupAuthorizationException | GroupIdNotFoundException _) {
                    // Whoever may describe the cluster is told of all groups, and a group may have gone since.
                }
            }
            return Json.answer(list);
        });
        routes.on("GET", GROUP, (call, path) -> Json.answer(group(call, described(path))));
        routes.on("GET", GROUP + "/lags", (call, path) -> {
            ObjectNode list = cluster.list("KafkaConsumerLagList", call, "consumer-groups", path.get(1), "lags");
            lags(described(path)).forEach(lag -> list.withArray("data").add(lag(call, path.get(1), lag)));
            return Json.answer(list);
        });
        routes.on("GET", "/v3/clusters/*/consumer-groups/*/lags/*/partitions/*", (call, path) -> {
            TopicPartition partition = new TopicPartition(path.get(2), ProxyRoutes.partition(path.get(3)));
            return Json.answer(lags(described(path)).stream().filter(lag -> lag.at().equals(partition)).findFirst().map(lag -> lag(call, path.get(1), lag))
                    .orElseThrow(() -> new ProxyError(ProxyError.NOT_FOUND, "group " + path.get(1) + " has committed nothing for " + partition)));
        });
        routes.on("GET", GROUP + "/lag-summary", (call, path) -> {
            List<Lag> lags = lags(described(path));
            Lag most = lags.stream().max(Comparator.comparingLong(Lag::behind))
                    .orElseThrow(() -> new ProxyError(ProxyError.NOT_FOUND, "group " + path.get(1) + " has committed nothing yet"));
            return Json.answer(cluster.resource("KafkaConsumerGroupLagSummary", call, "consumer-groups", path.get(1), "lag-summary")
                    .put("consumer_group_id", path.get(1)).put("max_lag_consumer_id", most.consumer()).put("max_lag_instance_id", most.instance())
                    .put("max_lag_client_id", most.client()).put("max_lag_topic_name", most.at().topic()).put("max_lag_partition_id", most.at().partition())
                    .put("max_lag", most.behind()).put("total_lag", lags.stream().mapToLong(Lag::behind).sum()));
        });
    }

    /** @param consumer empty if nobody reads the partition now, as {@code client} */
    private record Lag(TopicPartition at, long current, long end, String consumer, String instance, String client) {

        long behind() {
            return Math.max(0, end - current);
        }
    }

    private ConsumerGroupDescription described(List<String> path) throws InterruptedException {
        cluster.check(path.getFirst());
        try {
            ConsumerGroupDescription group = KafkaClients.got(clients.admin().describeConsumerGroups(List.of(path.get(1))).describedGroups().get(path.get(1)));
            // Before Kafka 4.0 that stands for a group that does not exist.
            if (group.groupState() == GroupState.DEAD) {
                throw new ProxyError(ProxyError.NOT_FOUND, "there is no group " + path.get(1));
            }
            return group;
        } catch (IllegalArgumentException otherKind) {
            throw new ProxyError(ProxyError.NOT_FOUND, otherKind.getMessage());
        }
    }

    private ObjectNode lag(HttpCall call, String group, Lag lag) {
        return cluster.resource("KafkaConsumerLag", call, "consumer-groups", group, "lags", lag.at().topic(), "partitions", Integer.toString(lag.at().partition()))
                .put("consumer_group_id", group).put("topic_name", lag.at().topic()).put("partition_id", lag.at().partition())
                .put("current_offset", lag.current()).put("log_end_offset", lag.end()).put("lag", lag.behind()).put("consumer_id", lag.consumer())
                .put("instance_id", lag.instance()).put("client_id", lag.client());
    }

    private List<Lag> lags(ConsumerGroupDescription group) throws InterruptedException {
        Admin admin = clients.admin();
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>(KafkaClients.got(admin.listConsumerGroupOffsets(group.groupId()).partitionsToOffsetAndMetadata()));
        committed.values().removeIf(offset -> offset == null);
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        committed.keySet().forEach(partition -> asked.put(partition, OffsetSpec.latest()));
        var ends = admin.listOffsets(asked);
        Map<TopicPartition, MemberDescription> readers = new HashMap<>();
        group.members().forEach(member -> member.assignment().topicPartitions().forEach(partition -> readers.put(partition, member)));
        List<Lag> lags = new ArrayList<>();
        for (TopicPartition partition : committed.keySet().stream().sorted(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition)).toList()) {
            MemberDescription reader = readers.get(partition);
            lags.add(new Lag(partition, committed.get(partition).offset(), KafkaClients.got(ends.partitionResult(partition)).offset(),
                    reader == null ? "" : reader.consumerId(), reader == null ? null : reader.groupInstanceId().orElse(null), reader == null ? "" : reader.clientId()));
        }
        return lags;
    }

    private ObjectNode group(HttpCall call, ConsumerGroupDescription group) {
        ObjectNode json = cluster.resource("KafkaConsumerGroup", call, "consumer-groups", group.groupId()).put("consumer_group_id", group.groupId())
                .put("is_simple", group.isSimpleConsumerGroup()).put("partition_assignor", group.partitionAssignor())
                .put("state", group.groupState().name().toUpperCase(Locale.ROOT));
        json.putObject("lag_summary").put("related", cluster.url(call, "consumer-groups", group.groupId(), "lag-summary"));
        return json;
    }
}
