package io.millrace.broker.handler;

import io.millrace.broker.access.Caller;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.metadata.TopicRules;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Creates topics; on return they are durable and can be written to. */
final class CreateTopics implements Handler {

    private static final short ONE_REPLICA = 1;
    private static final int FIRST_STRICT_VERSION = 6;

    private final ClusterMetadata metadata;
    private final int defaultPartitions;
    private final ControllerMutations mutations;

    CreateTopics(ClusterMetadata metadata, int defaultPartitions, ControllerMutations mutations) {
        this.metadata = metadata;
        this.defaultPartitions = defaultPartitions;
        this.mutations = mutations;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.CREATE_TOPICS;
    }

    @Override
    public Answer handle(Call call) {
        CreateTopicsRequestData request = call.as(CreateTopicsRequest.class).data();
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        ControllerMutations.Quota quota = mutations.of(call, FIRST_STRICT_VERSION);
        Set<String> seen = new HashSet<>();
        for (CreatableTopic asked : request.topics()) {
            if (seen.add(asked.name())) {
                response.topics().add(create(call, asked, request.topics().findAll(asked.name()).size() > 1, request.validateOnly(), quota));
            }
        }
        response.setThrottleTimeMs(quota.throttleMillis());
        return Answer.now(new CreateTopicsResponse(response));
    }

    private CreatableTopicResult create(Call call, CreatableTopic asked, boolean twice, boolean validateOnly, ControllerMutations.Quota quota) {
        CreatableTopicResult result = new CreatableTopicResult().setName(asked.name());
        try {
            if (twice) {
                throw Errors.INVALID_REQUEST.exception("topic " + asked.name() + " occurs twice in the request");
            }
            if (asked.name().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
                throw Errors.INVALID_REQUEST.exception("Creation of internal topic " + asked.name() + " is prohibited.");
            }
            if (call.may(AclOperation.CREATE, ResourceType.CLUSTER, Caller.CLUSTER)) {
                call.did("create topic " + asked.name());
            } else {
                call.check(AclOperation.CREATE, ResourceType.TOPIC, asked.name());
            }
            int partitions = partitions(asked);
            ProtectedTopics.checkPartitioning(asked.name());
            TopicRules.checkNew(metadata.image(), asked.name(), partitions);
            List<PartitionState> placed = placed(asked, partitions);
            Map<String, String> config = metadata.topicChanges().checkConfig(asked.name(), config(asked));
            quota.take(partitions);
            if (!validateOnly) {
                TopicImage topic = metadata.topicChanges().create(asked.name(), partitions, placed, isFixed(asked), !asked.assignments().isEmpty(), config);
                result.setTopicId(topic.id());
            }
            if (!call.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, asked.name())) {
                return result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            }
            result.setNumPartitions(partitions).setReplicationFactor(placed.isEmpty() ? ONE_REPLICA : (short) placed.getFirst().replicas().size());
            List<ConfigView.Value> values = ConfigView.withReplicas(ConfigView.ofTopic(config, metadata.settings()), metadata.image(), result.replicationFactor());
            values.forEach(value -> result.configs().add(new CreatableTopicConfigs().setName(value.name()).setValue(value.value())
                    .setConfigSource(value.source().id()).setReadOnly(false).setIsSensitive(false)));
            return result;
        } catch (RuntimeException refused) {
            Errors error = Failure.of(call, asked.name(), refused);
            return result.setErrorCode(error.code()).setErrorMessage(Failure.message(error, refused));
        }
    }

    private static boolean isFixed(CreatableTopic asked) {
        return !asked.assignments().isEmpty() || asked.replicationFactor() != CreateTopicsRequest.NO_REPLICATION_FACTOR;
    }

    private int partitions(CreatableTopic asked) {
        if (asked.assignments().isEmpty()) {
            if (asked.replicationFactor() == 0 || asked.replicationFactor() < CreateTopicsRequest.NO_REPLICATION_FACTOR) {
                throw new InvalidReplicationFactorException("topic " + asked.name() + ": replication factor " + asked.replicationFactor()
                        + "; it must be larger than 0, or -1 for the default");
            }
            if (asked.replicationFactor() != CreateTopicsRequest.NO_REPLICATION_FACTOR && asked.replicationFactor() != ONE_REPLICA
                    && metadata.image().nodes().isEmpty()) {
                throw new InvalidReplicationFactorException("topic " + asked.name() + ": replication factor " + asked.replicationFactor()
                        + "; this cluster has 1 node, so it can only be 1");
            }
            return asked.numPartitions() == CreateTopicsRequest.NO_NUM_PARTITIONS ? defaultPartitions : asked.numPartitions();
        }
        if (asked.numPartitions() != CreateTopicsRequest.NO_NUM_PARTITIONS || asked.replicationFactor() != CreateTopicsRequest.NO_REPLICATION_FACTOR) {
            throw Errors.INVALID_REQUEST.exception("topic " + asked.name() + ": with an assignment, partitions and replication factor must be -1");
        }
        for (int index = 0; index < asked.assignments().size(); index++) {
            CreatableReplicaAssignment assignment = asked.assignments().find(index);
            if (assignment == null) {
                throw new InvalidReplicaAssignmentException("topic " + asked.name() + ": partitions must be numbered from 0 without gaps; missing is partition "
                        + index);
            }
            String what = "topic " + asked.name() + ", partition " + index;
            Assignments.check(what, assignment.brokerIds(), metadata);
            Assignments.checkFactor(what, assignment.brokerIds(), asked.assignments().find(0).brokerIds().size());
        }
        return asked.assignments().size();
    }

    /** @return empty if this node is alone */
    private List<PartitionState> placed(CreatableTopic asked, int partitions) {
        return asked.assignments().isEmpty() ? metadata.topicChanges().place(partitions, asked.replicationFactor())
                : Assignments.placed(IntStream.range(0, partitions).mapToObj(index -> asked.assignments().find(index).brokerIds()).toList(), metadata.image());
    }

    private static Map<String, String> config(CreatableTopic asked) {
        Map<String, String> config = new HashMap<>();
        for (CreatableTopicConfig property : asked.configs()) {
            if (property.value() == null) {
                throw new InvalidConfigurationException("topic " + asked.name() + ": " + property.name() + " has no value");
            }
            config.put(property.name(), property.value());
        }
        return config;
    }
}
