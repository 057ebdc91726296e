package io.millrace.broker.handler;

import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.PinnedPartitions;
import io.millrace.broker.metadata.ReplicaMove;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;

/** Moves partitions to other nodes, and gives such moves up. */
final class AlterPartitionReassignments implements Handler {

    private final ClusterMetadata metadata;

    AlterPartitionReassignments(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.ALTER_PARTITION_REASSIGNMENTS;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.ALTER);
        AlterPartitionReassignmentsRequestData request = call.as(AlterPartitionReassignmentsRequest.class).data();
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData()
                .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        for (ReassignableTopic topic : request.topics()) {
            ReassignableTopicResponse answered = new ReassignableTopicResponse().setName(topic.name());
            for (ReassignablePartition partition : topic.partitions()) {
                answered.partitions().add(reassign(topic.name(), partition, request.allowReplicationFactorChange()));
            }
            response.responses().add(answered);
        }
        return Answer.now(new AlterPartitionReassignmentsResponse(response));
    }

    private ReassignablePartitionResponse reassign(String topic, ReassignablePartition partition, boolean anyFactor) {
        ReassignablePartitionResponse answer = new ReassignablePartitionResponse().setPartitionIndex(partition.partitionIndex());
        Optional<TopicImage> image = metadata.image().topic(topic);
        if (image.isEmpty() || partition.partitionIndex() < 0 || partition.partitionIndex() >= image.get().partitions()) {
            return answer.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code()).setErrorMessage("partition " + topic + "-" + partition.partitionIndex() + " does not exist");
        }
        try {
            metadata.decide(now -> records(now, now.topic(image.get().id())
                    .orElseThrow(() -> Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("topic " + topic + " was deleted")), partition, anyFactor));
            return answer;
        } catch (ApiException refused) {
            return answer.setErrorCode(Errors.forException(refused).code()).setErrorMessage(refused.getMessage());
        }
    }

    private List<MetadataRecord> records(ClusterImage image, TopicImage topic, ReassignablePartition partition, boolean anyFactor) {
        int index = partition.partitionIndex();
        List<MetadataRecord> records = new ArrayList<>();
        if (partition.replicas() != null) {
            records.addAll(PinnedPartitions.pin(image, topic.id(), index, index + 1));
            PartitionState state = image.partition(topic, index);
            if (partition.replicas().equals(state.replicas()) && !Reassignment.isInProgress(state)) {
                // Tools begin so a move between log folders.
                return records;
            }
        }
        ReplicaMove.of(image, topic.id(), index).ifPresent(move -> records.add(move.ended()));
        records.add(new MetadataRecord.PartitionSet(topic.id(), index, next(image, topic, partition, anyFactor)));
        // Otherwise the controller would add the replicas back that the operator has just removed.
        boolean fewer = partition.replicas() != null && partition.replicas().size() < Replication.defaultFactor(image.nodes().all().size());
        if (fewer && image.followsNodes(topic)) {
            records.add(new MetadataRecord.ReplicationFixed(topic.id()));
        }
        return records;
    }

    private PartitionState next(ClusterImage image, TopicImage topicImage, ReassignablePartition partition, boolean anyFactor) {
        String topic = topicImage.name();
        PartitionState state = image.partition(topicImage, partition.partitionIndex());
        if (partition.replicas() == null) {
            if (!Reassignment.isInProgress(state)) {
                throw Errors.NO_REASSIGNMENT_IN_PROGRESS.exception();
            }
            return Reassignment.cancelled(image, topicImage, partition.partitionIndex());
        }
        Assignments.check(topic + "-" + partition.partitionIndex(), partition.replicas(), metadata);
        if (!anyFactor && partition.replicas().size() != Reassignment.targetFactor(state)) {
            throw Errors.INVALID_REPLICATION_FACTOR.exception(topic + "-" + partition.partitionIndex() + " would have " + partition.replicas().size() + " replicas instead of "
                    + Reassignment.targetFactor(state) + ", but the request does not allow a change of the replication factor; keep the number of replicas, or allow the change");
        }
        return Reassignment.begin(image, topicImage, partition.partitionIndex(), partition.replicas());
    }
}
