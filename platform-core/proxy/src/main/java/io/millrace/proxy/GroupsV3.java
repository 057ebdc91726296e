package io.millrace.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.Failures;
import io.millrace.admin.GroupAdmin;
import io.millrace.admin.GroupAdmin.Progress;
import io.millrace.admin.GroupView;
import io.millrace.admin.GroupView.Member;
import io.millrace.admin.Offsets;
import io.millrace.api.http.HttpCall;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** The v3 routes for consumer groups and their lag. */
final class GroupsV3 {

    private static final String GROUPS = "/v3/clusters/*/consumer-groups";
    private static final String GROUP = GROUPS + "/*";
    private static final Member NOBODY = new Member("", null, "", "", Set.of());

    private final KafkaClients clients;
    private final ClusterV3 cluster;

    GroupsV3(KafkaClients clients, ClusterV3 cluster) {
        this.clients = clients;
        this.cluster = cluster;
    }

    static void register(ProxyRoutes<GroupsV3> routes) {
        routes.on("GET", GROUPS, (self, call, path) -> {
            self.cluster.check(path.getFirst());
            ObjectNode list = self.cluster.list("KafkaConsumerGroupList", call, "consumer-groups");
            List<String> ids = KafkaClients.await(
                            self.clients.admin().listConsumerGroups().all())
                    .stream()
                    .map(group -> group.groupId())
                    .sorted()
                    .toList();
            Map<String, KafkaFuture<ConsumerGroupDescription>> groups =
                    self.clients.admin().describeConsumerGroups(ids).describedGroups();
            for (String id : ids) {
                try {
                    list.withArray("data").add(self.group(call, KafkaClients.await(groups.get(id))));
                } catch (GroupAuthorizationException | GroupIdNotFoundException _) {
                    // Describe on the cluster lists all groups, even unauthorized ones; a group may also be deleted.
                }
            }
            return Json.response(list);
        });
        routes.on("GET", GROUP, (self, call, path) -> Json.response(self.group(call, self.describe(path))));
        routes.on("GET", GROUP + "/lags", (self, call, path) -> {
            ObjectNode list = self.cluster.list("KafkaConsumerLagList", call, "consumer-groups", path.get(1), "lags");
            self.lags(self.describe(path)).forEach(lag -> list.withArray("data").add(self.lag(call, path.get(1), lag)));
            return Json.response(list);
        });
        routes.on("GET", "/v3/clusters/*/consumer-groups/*/lags/*/partitions/*", (self, call, path) -> {
            TopicPartition partition = new TopicPartition(path.get(2), ProxyRoutes.partition(path.get(3)));
            return Json.response(self.lags(self.describe(path)).stream()
                    .filter(lag -> lag.topicPartition().equals(partition))
                    .findFirst()
                    .map(lag -> self.lag(call, path.get(1), lag))
                    .orElseThrow(() -> new ProxyError(
                            ProxyError.NOT_FOUND,
                            "group " + path.get(1) + " has no committed offset for " + partition)));
        });
        routes.on("GET", GROUP + "/lag-summary", (self, call, path) -> {
            List<Lag> lags = self.lags(self.describe(path));
            Lag max = lags.stream()
                    .max(Comparator.comparingLong(Lag::lag))
                    .orElseThrow(() -> new ProxyError(
                            ProxyError.NOT_FOUND, "group " + path.get(1) + " has no committed offsets yet"));
            return Json.response(self.cluster
                    .resource("KafkaConsumerGroupLagSummary", call, "consumer-groups", path.get(1), "lag-summary")
                    .put("consumer_group_id", path.get(1))
                    .put("max_lag_consumer_id", max.consumer())
                    .put("max_lag_instance_id", max.instance())
                    .put("max_lag_client_id", max.client())
                    .put("max_lag_topic_name", max.topicPartition().topic())
                    .put("max_lag_partition_id", max.topicPartition().partition())
                    .put("max_lag", max.lag())
                    .put("total_lag", lags.stream().mapToLong(Lag::lag).sum()));
        });
    }

    /** @param consumer empty if the partition is unassigned, as is {@code client} */
    private record Lag(
            TopicPartition topicPartition, long current, long end, String consumer, String instance, String client) {

        long lag() {
            return Math.max(0, end - current);
        }
    }

    private ConsumerGroupDescription describe(List<String> path) throws InterruptedException {
        cluster.check(path.getFirst());
        try {
            ConsumerGroupDescription group = KafkaClients.await(clients.admin()
                    .describeConsumerGroups(List.of(path.get(1)))
                    .describedGroups()
                    .get(path.get(1)));
            // Before Kafka 4.0, DEAD means that the group does not exist.
            if (group.groupState() == GroupState.DEAD) {
                throw new ProxyError(ProxyError.NOT_FOUND, "group " + path.get(1) + " does not exist");
            }
            return group;
        } catch (IllegalArgumentException e) {
            throw new ProxyError(ProxyError.NOT_FOUND, e.getMessage());
        }
    }

    private ObjectNode lag(HttpCall call, String group, Lag lag) {
        return cluster.resource(
                        "KafkaConsumerLag",
                        call,
                        "consumer-groups",
                        group,
                        "lags",
                        lag.topicPartition().topic(),
                        "partitions",
                        Integer.toString(lag.topicPartition().partition()))
                .put("consumer_group_id", group)
                .put("topic_name", lag.topicPartition().topic())
                .put("partition_id", lag.topicPartition().partition())
                .put("current_offset", lag.current())
                .put("log_end_offset", lag.end())
                .put("lag", lag.lag())
                .put("consumer_id", lag.consumer())
                .put("instance_id", lag.instance())
                .put("client_id", lag.client());
    }

    private List<Lag> lags(ConsumerGroupDescription group) throws InterruptedException {
        Admin admin = clients.admin();
        Map<TopicPartition, Progress> progress =
                new GroupAdmin(admin, Failures.THROW).progress(group.groupId(), group.type());
        Map<TopicPartition, Long> ends = Offsets.of(admin, Failures.THROW).end(progress.keySet());
        Map<TopicPartition, List<Member>> owners = GroupView.of(group).owners();
        List<Lag> lags = new ArrayList<>();
        progress.forEach((partition, committed) -> {
            Member owner = owners.getOrDefault(partition, List.of(NOBODY)).getLast();
            lags.add(new Lag(
                    partition,
                    committed.offset(),
                    ends.get(partition),
                    owner.id(),
                    owner.instanceId(),
                    owner.clientId()));
        });
        return lags;
    }

    private ObjectNode group(HttpCall call, ConsumerGroupDescription group) {
        ObjectNode json = cluster.resource("KafkaConsumerGroup", call, "consumer-groups", group.groupId())
                .put("consumer_group_id", group.groupId())
                .put("is_simple", group.isSimpleConsumerGroup())
                .put("partition_assignor", group.partitionAssignor())
                .put("state", group.groupState().name().toUpperCase(Locale.ROOT));
        json.putObject("lag_summary")
                .put("related", cluster.url(call, "consumer-groups", group.groupId(), "lag-summary"));
        return json;
    }
}
