package io.millrace.broker.group;

import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.group.modern.ModernGroup;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Tells the positions of groups. */
final class OffsetFetch implements Handler {

    private final GroupCoordinator groups;

    OffsetFetch(GroupCoordinator groups) {
        this.groups = groups;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.OFFSET_FETCH;
    }

    private static final long NONE = OffsetFetchResponse.INVALID_OFFSET;
    /** The job of a SQL view commits its last error with each offset, and that may quote a row of any of its inputs. */
    private static final Pattern SQL_JOB = Pattern.compile("sql-\\w+-[0-9a-f]{8}(-r\\d+)?");

    @Override
    public Answer handle(Call call) {
        OffsetFetchRequest request = call.as(OffsetFetchRequest.class);
        List<Shard<GroupShard>> read = new ArrayList<>();
        OffsetFetchResponseData response = new OffsetFetchResponseData();
        for (OffsetFetchRequestGroup asked : request.groups()) {
            if (call.version() < OffsetFetchRequest.BATCH_MIN_VERSION) {
                call.check(AclOperation.DESCRIBE, ResourceType.GROUP, asked.groupId());
            } else if (!call.may(AclOperation.DESCRIBE, ResourceType.GROUP, asked.groupId())) {
                response.groups().add(new OffsetFetchResponseGroup().setGroupId(asked.groupId()).setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
                continue;
            }
            Shard<GroupShard> shard = groups.shards().of(asked.groupId());
            read.add(shard);
            OffsetFetchResponseGroup fetched = shard.run((state, _) -> fetch(state, call, asked, request.requireStable()));
            if (SQL_JOB.matcher(asked.groupId()).matches() && !call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, asked.groupId() + "-0-changelog")) {
                fetched.topics().forEach(topic -> topic.partitions().forEach(partition -> partition.setMetadata("")));
            }
            response.groups().add(fetched);
        }
        return () -> {
            // What is told must not be lost afterwards.
            for (Shard<GroupShard> shard : read) {
                shard.awaitDurable();
            }
            return response(response, call.version());
        };
    }

    private OffsetFetchResponseGroup fetch(GroupShard state, Call call, OffsetFetchRequestGroup asked, boolean requireStable) {
        OffsetFetchResponseGroup result = new OffsetFetchResponseGroup().setGroupId(asked.groupId());
        ModernGroup modern = state.modernGroup(asked.groupId());
        Errors refused = modern == null ? Errors.NONE : modern.checkFetch(asked.memberId(), asked.memberEpoch());
        if (refused != Errors.NONE) {
            return result.setErrorCode(refused.code());
        }
        Map<TopicPartition, CommittedOffset> offsets = state.offsets().of(asked.groupId());
        if (asked.topics() == null) {
            Map<String, OffsetFetchResponseTopics> topics = new TreeMap<>();
            offsets.keySet().stream().filter(partition -> call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, partition.topic())).forEach(partition -> topics
                    .computeIfAbsent(partition.topic(), name -> new OffsetFetchResponseTopics().setName(name).setTopicId(groups.topicId(partition)))
                    .partitions().add(position(state, asked.groupId(), partition, offsets, requireStable)));
            return result.setTopics(new ArrayList<>(topics.values()));
        }
        List<OffsetFetchResponseTopics> failed = new ArrayList<>();
        for (OffsetFetchRequestTopics topic : asked.topics()) {
            String name = groups.topicName(call.version() >= 10, topic.topicId(), topic.name());
            Errors error = name == null ? Errors.UNKNOWN_TOPIC_ID
                    : call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
            OffsetFetchResponseTopics positions = new OffsetFetchResponseTopics().setName(name == null ? "" : name).setTopicId(topic.topicId());
            for (int index : topic.partitionIndexes()) {
                positions.partitions().add(error != Errors.NONE ? none(index).setErrorCode(error.code())
                        : position(state, asked.groupId(), new TopicPartition(name, index), offsets, requireStable));
            }
            (error == Errors.NONE ? result.topics() : failed).add(positions);
        }
        // As in Kafka, these come last.
        result.topics().addAll(failed);
        return result;
    }

    private static OffsetFetchResponsePartitions position(GroupShard state, String group, TopicPartition partition,
            Map<TopicPartition, CommittedOffset> offsets, boolean requireStable) {
        if (requireStable && state.offsets().isUnstable(group, partition)) {
            return none(partition.partition()).setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
        }
        CommittedOffset committed = offsets.get(partition);
        return committed == null ? none(partition.partition()) : new OffsetFetchResponsePartitions().setPartitionIndex(partition.partition())
                .setCommittedOffset(committed.offset()).setCommittedLeaderEpoch(committed.leaderEpoch()).setMetadata(committed.metadata());
    }

    private static OffsetFetchResponsePartitions none(int index) {
        return new OffsetFetchResponsePartitions().setPartitionIndex(index).setCommittedOffset(NONE).setMetadata("");
    }

    /** Before version 8 a request is about one group, and the response has other fields. */
    private static OffsetFetchResponse response(OffsetFetchResponseData batched, short version) {
        if (version >= OffsetFetchRequest.BATCH_MIN_VERSION) {
            return new OffsetFetchResponse(batched, version);
        }
        OffsetFetchResponseData single = new OffsetFetchResponseData();
        for (OffsetFetchResponseTopics topic : batched.groups().getFirst().topics()) {
            OffsetFetchResponseTopic one = new OffsetFetchResponseTopic().setName(topic.name());
            topic.partitions().forEach(partition -> one.partitions().add(new OffsetFetchResponsePartition().setPartitionIndex(partition.partitionIndex())
                    .setCommittedOffset(partition.committedOffset()).setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                    .setMetadata(partition.metadata()).setErrorCode(partition.errorCode())));
            single.topics().add(one);
        }
        return new OffsetFetchResponse(single, version);
    }
}
