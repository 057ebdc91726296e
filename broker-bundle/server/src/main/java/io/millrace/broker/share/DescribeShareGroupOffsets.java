package io.millrace.broker.share;

import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareHandler;
import io.millrace.broker.share.state.ShareStateShard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Returns the start offsets and the lag of share groups. */
record DescribeShareGroupOffsets(ShareContext context, GroupCoordinator groups) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
    }

    @Override
    public Answer handle(Call call) {
        DescribeShareGroupOffsetsRequestData request =
                call.as(DescribeShareGroupOffsetsRequest.class).data();
        return () -> {
            var response = new DescribeShareGroupOffsetsResponseData();
            for (var group : request.groups()) {
                var result = new DescribeShareGroupOffsetsResponseGroup().setGroupId(group.groupId());
                try {
                    call.check(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId());
                    result.setTopics(describe(call, group.groupId(), partitions(call, group)));
                } catch (ApiException e) {
                    result.setErrorCode(Errors.forException(e).code()).setErrorMessage(e.getMessage());
                }
                response.groups().add(result);
            }
            return new DescribeShareGroupOffsetsResponse(response);
        };
    }

    private Map<String, Set<Integer>> partitions(Call call, DescribeShareGroupOffsetsRequestGroup group)
            throws InterruptedException {
        Map<String, Set<Integer>> partitions = new LinkedHashMap<>();
        if (group.topics() != null) {
            group.topics()
                    .forEach(topic -> partitions
                            .computeIfAbsent(topic.topicName(), _ -> new LinkedHashSet<>())
                            .addAll(topic.partitions()));
            return partitions;
        }
        groups.read(group.groupId(), shard -> shard.initializedShareGroupPartitions(group.groupId()))
                .forEach((id, indexes) -> context.metadata()
                        .image()
                        .topic(id)
                        .filter(topic -> call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                        .ifPresent(topic -> partitions.put(topic.name(), new TreeSet<>(indexes))));
        return partitions;
    }

    private List<DescribeShareGroupOffsetsResponseTopic> describe(
            Call call, String group, Map<String, Set<Integer>> partitions) {
        List<DescribeShareGroupOffsetsResponseTopic> topics = new ArrayList<>();
        Map<PartitionId, DescribeShareGroupOffsetsResponsePartition> known = new HashMap<>();
        partitions.forEach((name, indexes) -> {
            boolean allowed = call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
            Optional<Uuid> id = context.metadata().topicId(name).filter(_ -> allowed);
            var topic = new DescribeShareGroupOffsetsResponseTopic()
                    .setTopicName(name)
                    .setTopicId(id.orElse(Uuid.ZERO_UUID));
            for (int index : indexes) {
                var partition = new DescribeShareGroupOffsetsResponsePartition()
                        .setPartitionIndex(index)
                        .setStartOffset(-1)
                        .setLag(-1);
                topic.partitions().add(allowed ? partition : failed(partition, Errors.TOPIC_AUTHORIZATION_FAILED));
                id.ifPresent(found -> known.put(new PartitionId(found, index), partition));
            }
            topics.add(topic);
        });
        Map<PartitionId, ShareStateShard.Summary> summaries = context.states().summaries(group, known.keySet());
        Map<TopicPartition, Long> ends = highWatermarks(summaries.keySet());
        summaries.forEach((id, summary) -> {
            Long end = context.name(id).map(ends::get).orElse(null);
            // As in Kafka, a group has no offset in a partition that never had a record.
            if (end == null || end > 0 || summary.start() > 0) {
                known.get(id)
                        .setStartOffset(summary.start())
                        .setLeaderEpoch(summary.leaderEpoch())
                        .setLag(end == null ? -1 : Math.max(0, end - summary.start() - summary.completeCount()));
            }
        });
        return topics;
    }

    private static DescribeShareGroupOffsetsResponsePartition failed(
            DescribeShareGroupOffsetsResponsePartition partition, Errors error) {
        return partition.setErrorCode(error.code()).setErrorMessage(error.message());
    }

    /** Asks the leaders. The result lacks the partitions whose leader does not respond. */
    private Map<TopicPartition, Long> highWatermarks(Set<PartitionId> partitions) {
        Map<Integer, List<ListOffsetsRequestData.ListOffsetsTopic>> byLeader = new HashMap<>();
        partitions.stream()
                .flatMap(id -> context.name(id).stream())
                .forEach(partition -> byLeader.computeIfAbsent(
                                context.metadata().leaderNode(partition).orElse(PartitionState.NO_LEADER),
                                _ -> new ArrayList<>())
                        .add(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(partition.topic())
                                .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()
                                        .setPartitionIndex(partition.partition())
                                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)))));
        Map<TopicPartition, Long> ends = new HashMap<>();
        byLeader.forEach((leader, topics) -> {
            try {
                var request = ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
                        .setTargetTimes(topics)
                        .build(ApiKeys.LIST_OFFSETS.latestVersion(false));
                ((ListOffsetsResponse) context.brokers().send(leader, request))
                        .topics()
                        .forEach(topic -> topic.partitions().stream()
                                .filter(partition -> partition.errorCode() == Errors.NONE.code())
                                .forEach(partition -> ends.put(
                                        new TopicPartition(topic.name(), partition.partitionIndex()),
                                        partition.offset())));
            } catch (IOException _) {
                // Their lag is unknown.
            }
        });
        return ends;
    }
}
