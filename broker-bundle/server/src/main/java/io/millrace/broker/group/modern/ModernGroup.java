package io.millrace.broker.group.modern;

import io.millrace.broker.coordinator.Journal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.CommitPartitionValidator;
import org.apache.kafka.coordinator.group.Group;

/** One consumer, share or streams group, as the requests that all types of group share see it. Valid for one command. */
public final class ModernGroup {

    private final ModernGroups groups;
    private final Group group;

    ModernGroup(ModernGroups groups, Group group) {
        this.groups = groups;
        this.group = group;
    }

    public String id() {
        return group.groupId();
    }

    public boolean isEmpty() {
        return group.isEmpty();
    }

    public boolean isConsumerGroup() {
        return group.type() == Group.GroupType.CONSUMER;
    }

    public boolean isShareGroup() {
        return group.type() == Group.GroupType.SHARE;
    }

    public int members() {
        return group.numMembers();
    }

    public ListedGroup listed() {
        return group.asListedGroup(ModernGroups.LATEST);
    }

    public boolean isSubscribedTo(String topic) {
        return !group.isEmpty() && group.isSubscribedToTopic(topic);
    }

    /**
     * Checks that the member may commit offsets of these partitions. An earlier epoch is accepted for a partition that
     * the member has owned ever since (KIP-1251).
     *
     * @param topicIds returns the id of a partition's topic
     */
    public Errors checkCommit(
            String memberId,
            String instanceId,
            int epoch,
            boolean transactional,
            short version,
            List<TopicPartition> partitions,
            Function<TopicPartition, Uuid> topicIds) {
        return errorOf(() -> {
            CommitPartitionValidator validator =
                    group.validateOffsetCommit(memberId, instanceId, epoch, transactional, version);
            partitions.forEach(partition ->
                    validator.validate(partition.topic(), topicIds.apply(partition), partition.partition()));
        });
    }

    /** @param memberId null if the client is not a member */
    public Errors checkFetch(String memberId, int epoch) {
        return isShareGroup()
                ? Errors.NONE
                : errorOf(() -> group.validateOffsetFetch(memberId, epoch, ModernGroups.LATEST));
    }

    public Errors checkOffsetDeletion() {
        return errorOf(group::validateOffsetDelete);
    }

    private static Errors errorOf(Runnable check) {
        try {
            check.run();
            return Errors.NONE;
        } catch (ApiException e) {
            return Errors.forException(e);
        }
    }

    /** Deletes the group, which must be empty. */
    public void delete(Journal journal) {
        groups.delete(id(), journal);
    }

    /** Joins a member of the classic protocol to a consumer group that has members. */
    public CompletableFuture<JoinGroupResponseData> join(
            RequestContext context, JoinGroupRequestData request, Journal journal) {
        CompletableFuture<JoinGroupResponseData> response = new CompletableFuture<>();
        groups.write(journal, shard -> shard.classicGroupJoin(context, request, response, false));
        return response;
    }

    public CompletableFuture<SyncGroupResponseData> sync(
            RequestContext context, SyncGroupRequestData request, Journal journal) {
        CompletableFuture<SyncGroupResponseData> response = new CompletableFuture<>();
        groups.write(journal, shard -> shard.classicGroupSync(context, request, response));
        return response;
    }

    public Errors heartbeat(RequestContext context, HeartbeatRequestData request, Journal journal) {
        return Errors.forCode(groups.write(journal, shard -> shard.classicGroupHeartbeat(context, request))
                .errorCode());
    }

    public LeaveGroupResponseData leave(RequestContext context, LeaveGroupRequestData request, Journal journal) {
        return groups.write(journal, shard -> shard.classicGroupLeave(context, request));
    }
}
