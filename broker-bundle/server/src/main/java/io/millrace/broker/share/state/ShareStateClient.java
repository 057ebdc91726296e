package io.millrace.broker.share.state;

import io.millrace.broker.group.ShareStateStore;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.share.queue.StateRange;
import io.millrace.broker.share.queue.StateUpdate;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteShareGroupStateRequest;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;

/**
 * Sends requests to the share coordinator of a group, on whichever node it is. Each method makes one attempt and blocks
 * until the result is durable. It throws {@link CoordinatorNotAvailableException} if the result is unknown. Thread-safe.
 */
public final class ShareStateClient implements ShareStateStore {

    /** An update, with the epochs under which its leader loaded the state. */
    public record Write(int stateEpoch, int leaderEpoch, StateUpdate update) {}

    private final ShareCoordinator coordinator;
    private final Brokers brokers;

    /** @param brokers reaches all nodes, including this one */
    public ShareStateClient(ShareCoordinator coordinator, Brokers brokers) {
        this.coordinator = coordinator;
        this.brokers = brokers;
    }

    @Override
    public void initialize(InitializeShareGroupStateRequestData request) {
        var response = (InitializeShareGroupStateResponse)
                send(request.groupId(), new InitializeShareGroupStateRequest.Builder(request));
        response.data()
                .results()
                .forEach(topic ->
                        topic.partitions().forEach(result -> check(result.errorCode(), result.errorMessage())));
    }

    /** Resets one partition to a start offset, whatever epoch its group has. */
    public void reset(String group, PartitionId partition, long start) {
        var asked = new InitializeShareGroupStateRequestData.PartitionData()
                .setPartition(partition.index())
                .setStateEpoch(ShareStateShard.ANY_EPOCH)
                .setStartOffset(start);
        initialize(new InitializeShareGroupStateRequestData()
                .setGroupId(group)
                .setTopics(List.of(new InitializeShareGroupStateRequestData.InitializeStateData()
                        .setTopicId(partition.topic())
                        .setPartitions(List.of(asked)))));
    }

    @Override
    public void delete(DeleteShareGroupStateRequestData request) {
        if (coordinator.hasTopic()) {
            var response = (DeleteShareGroupStateResponse)
                    send(request.groupId(), new DeleteShareGroupStateRequest.Builder(request));
            response.data()
                    .results()
                    .forEach(topic ->
                            topic.partitions().forEach(result -> check(result.errorCode(), result.errorMessage())));
        }
    }

    /** Loads partitions under their leader epochs. The result lacks those that have no state or cannot be read now. */
    public Map<PartitionId, ShareStateShard.Loaded> read(String group, Map<PartitionId, Integer> leaderEpochs) {
        Map<PartitionId, ShareStateShard.Loaded> loaded = new HashMap<>();
        if (!coordinator.hasTopic()) {
            return loaded;
        }
        var request = new ReadShareGroupStateRequestData().setGroupId(group);
        leaderEpochs.forEach((partition, epoch) -> request.topics()
                .add(new ReadShareGroupStateRequestData.ReadStateData()
                        .setTopicId(partition.topic())
                        .setPartitions(List.of(new ReadShareGroupStateRequestData.PartitionData()
                                .setPartition(partition.index())
                                .setLeaderEpoch(epoch)))));
        var response = (ReadShareGroupStateResponse) send(group, new ReadShareGroupStateRequest.Builder(request));
        for (var topic : response.data().results()) {
            for (var result : topic.partitions()) {
                if (result.errorCode() == Errors.NONE.code()) {
                    List<StateRange> ranges = result.stateBatches().stream()
                            .map(batch -> new StateRange(
                                    batch.firstOffset(),
                                    batch.lastOffset(),
                                    StateFields.state(batch.deliveryState()),
                                    batch.deliveryCount(),
                                    StateFields.tag(batch)))
                            .toList();
                    loaded.put(
                            new PartitionId(topic.topicId(), result.partition()),
                            new ShareStateShard.Loaded(
                                    result.stateEpoch(), new StateUpdate(result.startOffset(), ranges)));
                }
            }
        }
        return loaded;
    }

    /** Returns the error of each partition; NONE if its update is durable. */
    public Map<PartitionId, Errors> write(String group, Map<PartitionId, Write> writes) {
        var request = new WriteShareGroupStateRequestData().setGroupId(group);
        writes.forEach((partition, write) -> {
            var data = new WriteShareGroupStateRequestData.PartitionData()
                    .setPartition(partition.index())
                    .setStateEpoch(write.stateEpoch)
                    .setLeaderEpoch(write.leaderEpoch)
                    .setStartOffset(write.update.start());
            for (StateRange range : write.update.ranges()) {
                var batch = new WriteShareGroupStateRequestData.StateBatch()
                        .setFirstOffset(range.first())
                        .setLastOffset(range.last())
                        .setDeliveryState(StateFields.id(range.state()))
                        .setDeliveryCount((short) range.count());
                data.stateBatches().add(StateFields.withTag(batch, range.notBefore()));
            }
            request.topics()
                    .add(new WriteShareGroupStateRequestData.WriteStateData()
                            .setTopicId(partition.topic())
                            .setPartitions(List.of(data)));
        });
        var response = (WriteShareGroupStateResponse) send(group, new WriteShareGroupStateRequest.Builder(request));
        Map<PartitionId, Errors> errors = new HashMap<>();
        response.data()
                .results()
                .forEach(topic -> topic.partitions()
                        .forEach(result -> errors.put(
                                new PartitionId(topic.topicId(), result.partition()),
                                Errors.forCode(result.errorCode()))));
        return errors;
    }

    /** Returns the progress of the partitions that the group has started to read. */
    public Map<PartitionId, ShareStateShard.Summary> summaries(String group, Collection<PartitionId> partitions) {
        Map<PartitionId, ShareStateShard.Summary> summaries = new HashMap<>();
        if (partitions.isEmpty() || !coordinator.hasTopic()) {
            return summaries;
        }
        var request = new ReadShareGroupStateSummaryRequestData().setGroupId(group);
        partitions.forEach(partition -> request.topics()
                .add(new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                        .setTopicId(partition.topic())
                        .setPartitions(List.of(new ReadShareGroupStateSummaryRequestData.PartitionData()
                                .setPartition(partition.index())))));
        var response = (ReadShareGroupStateSummaryResponse)
                send(group, new ReadShareGroupStateSummaryRequest.Builder(request));
        for (var topic : response.data().results()) {
            for (var result : topic.partitions()) {
                check(result.errorCode(), result.errorMessage());
                if (result.startOffset() != StateUpdate.NO_START) {
                    summaries.put(
                            new PartitionId(topic.topicId(), result.partition()),
                            new ShareStateShard.Summary(
                                    result.stateEpoch(),
                                    result.leaderEpoch(),
                                    result.startOffset(),
                                    result.deliveryCompleteCount() + StateFields.tag(result)));
                }
            }
        }
        return summaries;
    }

    private AbstractResponse send(String group, AbstractRequest.Builder<?> request) {
        try {
            return brokers.send(
                    coordinator.nodeOf(group), request.build(request.apiKey().latestVersion(false)));
        } catch (IOException | RetriableException e) {
            throw unavailable(e.getMessage());
        }
    }

    private static void check(short code, String message) {
        if (code != Errors.NONE.code()) {
            ApiException error = Errors.forCode(code).exception(message);
            throw error instanceof RetriableException ? unavailable(error.getMessage()) : error;
        }
    }

    private static CoordinatorNotAvailableException unavailable(String reason) {
        return new CoordinatorNotAvailableException("the share coordinator is not available: " + reason);
    }
}
