package io.millrace.broker.handler;

import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.metadata.TopicRules;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Adds partitions to topics. */
final class CreatePartitions implements Handler {

    private static final int FIRST_STRICT_VERSION = 3;

    private final ClusterMetadata metadata;
    private final ControllerMutations mutations;

    CreatePartitions(ClusterMetadata metadata, ControllerMutations mutations) {
        this.metadata = metadata;
        this.mutations = mutations;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.CREATE_PARTITIONS;
    }

    @Override
    public Answer handle(Call call) {
        CreatePartitionsRequestData request = call.as(CreatePartitionsRequest.class).data();
        CreatePartitionsResponseData response = new CreatePartitionsResponseData();
        ControllerMutations.Quota quota = mutations.of(call, FIRST_STRICT_VERSION);
        Set<String> repeated = Repeated.in(request.topics().stream().map(CreatePartitionsTopic::name));
        Set<String> seen = new HashSet<>();
        for (CreatePartitionsTopic asked : request.topics()) {
            if (!seen.add(asked.name())) {
                continue;
            }
            CreatePartitionsTopicResult result = new CreatePartitionsTopicResult().setName(asked.name());
            response.results().add(result);
            try {
                if (repeated.contains(asked.name())) {
                    throw Errors.INVALID_REQUEST.exception("topic " + asked.name() + " occurs twice in the request");
                }
                call.check(AclOperation.ALTER, ResourceType.TOPIC, asked.name());
                MirrorMarks.checkWritable(metadata.image(), asked.name());
                create(asked, request.validateOnly(), quota);
            } catch (RuntimeException refused) {
                Errors error = Failure.of(call, asked.name(), refused);
                result.setErrorCode(error.code()).setErrorMessage(Failure.message(error, refused));
            }
        }
        response.setThrottleTimeMs(quota.throttleMillis());
        return Answer.now(new CreatePartitionsResponse(response));
    }

    private int factor(TopicImage topic) {
        return Reassignment.targetFactor(metadata.partition(topic, 0));
    }

    /** @return empty if this node is alone */
    private List<PartitionState> placed(CreatePartitionsTopic asked, TopicImage topic) {
        return asked.assignments() == null ? metadata.topicChanges().place(asked.count() - topic.partitions(), factor(topic))
                : Assignments.placed(asked.assignments().stream().map(CreatePartitionsAssignment::brokerIds).toList(), metadata.image());
    }

    private void create(CreatePartitionsTopic asked, boolean validateOnly, ControllerMutations.Quota quota) {
        TopicImage topic = metadata.image().topic(asked.name())
                .orElseThrow(() -> new UnknownTopicOrPartitionException("topic " + asked.name() + " does not exist"));
        ProtectedTopics.checkPartitioning(topic.name());
        TopicRules.checkPartitions(topic, asked.count());
        if (asked.assignments() != null) {
            if (asked.assignments().size() != asked.count() - topic.partitions()) {
                throw new InvalidReplicaAssignmentException("topic " + asked.name() + ": there are " + asked.assignments().size() + " assignments for "
                        + (asked.count() - topic.partitions()) + " new partitions");
            }
            String what = "topic " + asked.name() + ", new partitions";
            for (CreatePartitionsAssignment assignment : asked.assignments()) {
                Assignments.check(what, assignment.brokerIds(), metadata);
                Assignments.checkFactor(what, assignment.brokerIds(), factor(topic));
            }
        }
        quota.take(asked.count() - topic.partitions());
        if (!validateOnly) {
            metadata.topicChanges().addPartitions(topic.id(), asked.count(), placed(asked, topic), asked.assignments() != null);
        }
    }
}
