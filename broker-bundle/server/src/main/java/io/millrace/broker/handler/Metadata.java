package io.millrace.broker.handler;

import io.millrace.broker.access.Caller;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.request.NodeAddresses;
import io.millrace.broker.request.Operations;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Tells of nodes, topics and leaders; creates a topic that a client asks for, where that is allowed. */
final class Metadata implements Handler {

    /** Versions 10 and 11 have the field, and no answer for a topic whose name is not known. */
    private static final int FIRST_VERSION_BY_ID = 12;

    private final ClusterMetadata metadata;
    private final boolean autoCreate;
    private final int defaultPartitions;

    /** @param autoCreate {@code auto.create.topics.enable} */
    Metadata(ClusterMetadata metadata, boolean autoCreate, int defaultPartitions) {
        this.metadata = metadata;
        this.autoCreate = autoCreate;
        this.defaultPartitions = defaultPartitions;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.METADATA;
    }

    @Override
    public Answer handle(Call call) {
        MetadataRequest request = call.as(MetadataRequest.class);
        if (call.version() < FIRST_VERSION_BY_ID && !request.isAllTopics() && request.data().topics().stream().anyMatch(Metadata::isById)) {
            throw new InvalidRequestException("topic IDs require Metadata version " + FIRST_VERSION_BY_ID + " or later, but the request has version " + call.version());
        }
        MetadataResponseData response = new MetadataResponseData()
                .setClusterId(metadata.clusterId())
                .setControllerId(metadata.controller());
        ClusterImage image = metadata.image();
        for (Node node : NodeAddresses.of(call, image).live()) {
            response.brokers().add(new MetadataResponseBroker().setNodeId(node.id()).setHost(node.host()).setPort(node.port()).setRack(node.rack()));
        }
        if (request.data().includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(Operations.ofCluster(call));
        }
        boolean operations = request.data().includeTopicAuthorizedOperations();
        if (request.isAllTopics()) {
            for (TopicImage topic : image.topics()) {
                if (call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                    response.topics().add(describe(call, topic, operations));
                }
            }
        } else {
            for (MetadataRequestTopic asked : request.data().topics()) {
                if (isById(asked) || response.topics().find(asked.name()) == null) {
                    response.topics().add(one(call, asked, request.allowAutoTopicCreation() && autoCreate, operations));
                }
            }
        }
        return Answer.now(new MetadataResponse(response, call.version()));
    }

    /** Kafka's Admin leaves the name empty then, others leave it out. */
    private static boolean isById(MetadataRequestTopic asked) {
        return asked.name() == null || !asked.topicId().equals(Uuid.ZERO_UUID);
    }

    private MetadataResponseTopic one(Call call, MetadataRequestTopic asked, boolean create, boolean operations) {
        try {
            if (isById(asked)) {
                // Nobody learns that there is a topic which is not to be seen.
                return describe(call, metadata.image().topic(asked.topicId()).filter(topic -> call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                        .orElseThrow(unknown(asked.topicId())), operations);
            }
            call.check(AclOperation.DESCRIBE, ResourceType.TOPIC, asked.name());
            Topic.validate(asked.name());
            Optional<TopicImage> there = metadata.image().topic(asked.name());
            TopicImage topic = there.isPresent() ? there.get() : create ? create(call, asked.name()) : unknown(asked.name());
            return describe(call, topic, operations);
        } catch (RuntimeException refused) {
            return new MetadataResponseTopic().setName(isById(asked) ? null : asked.name()).setTopicId(asked.topicId())
                    .setIsInternal(!isById(asked) && ProtectedTopics.isInternal(asked.name()))
                    .setErrorCode(Failure.of(call, asked.name(), refused).code());
        }
    }

    private TopicImage create(Call call, String name) {
        if (ProtectedTopics.isInternal(name) || name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            return unknown(name);
        }
        if (call.may(AclOperation.CREATE, ResourceType.CLUSTER, Caller.CLUSTER)) {
            call.did("create topic " + name);
        } else {
            call.check(AclOperation.CREATE, ResourceType.TOPIC, name);
        }
        return metadata.topicChanges().ensure(name, defaultPartitions, Map.of());
    }

    private static TopicImage unknown(String name) {
        throw new UnknownTopicOrPartitionException("topic " + name + " does not exist");
    }

    private static Supplier<UnknownTopicIdException> unknown(Uuid id) {
        return () -> new UnknownTopicIdException("unknown topic ID " + id);
    }

    private MetadataResponseTopic describe(Call call, TopicImage topic, boolean operations) {
        MetadataResponseTopic described = new MetadataResponseTopic().setName(topic.name()).setTopicId(topic.id()).setIsInternal(ProtectedTopics.isInternal(topic.name()));
        for (int index = 0; index < topic.partitions(); index++) {
            DescribedPartition partition = DescribedPartition.of(metadata, topic, index);
            PartitionState state = partition.state();
            described.partitions().add(new MetadataResponsePartition().setPartitionIndex(index).setErrorCode(partition.errorCode()).setLeaderId(state.leader())
                    .setLeaderEpoch(state.leaderEpoch()).setReplicaNodes(state.replicas()).setIsrNodes(state.isr()).setOfflineReplicas(partition.offline()));
        }
        return operations ? described.setTopicAuthorizedOperations(Operations.ofTopic(call, topic.name())) : described;
    }
}
