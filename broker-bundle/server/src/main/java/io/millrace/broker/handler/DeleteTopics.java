package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Deletes topics by name or id. */
final class DeleteTopics implements Handler {

    private static final int FIRST_STRICT_VERSION = 5;

    private final ClusterMetadata metadata;
    private final boolean enabled;
    private final ControllerMutations mutations;

    /** @param enabled {@code delete.topic.enable} */
    DeleteTopics(ClusterMetadata metadata, boolean enabled, ControllerMutations mutations) {
        this.metadata = metadata;
        this.enabled = enabled;
        this.mutations = mutations;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DELETE_TOPICS;
    }

    @Override
    public Answer handle(Call call) {
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        ControllerMutations.Quota quota = mutations.of(call, FIRST_STRICT_VERSION);
        List<DeleteTopicState> topics = call.as(DeleteTopicsRequest.class).topics();
        Map<DeleteTopicState, Object> named = new IdentityHashMap<>();
        topics.forEach(asked -> named.put(asked, named(asked)));
        Set<Object> repeated = Repeated.in(topics.stream().map(named::get));
        Set<Object> seen = new HashSet<>();
        for (DeleteTopicState asked : topics) {
            if (seen.add(named.get(asked))) {
                response.responses().add(delete(call, asked, repeated.contains(named.get(asked)), quota));
            }
        }
        response.setThrottleTimeMs(quota.throttleMillis());
        return Answer.now(new DeleteTopicsResponse(response));
    }

    /** The topic's name, or the id of one that is not there. */
    private Object named(DeleteTopicState asked) {
        if (asked.name() != null) {
            return asked.name();
        }
        return metadata.image().topic(asked.topicId()).<Object>map(TopicImage::name).orElse(asked.topicId());
    }

    private DeletableTopicResult delete(Call call, DeleteTopicState asked, boolean twice, ControllerMutations.Quota quota) {
        DeletableTopicResult result = new DeletableTopicResult().setName(asked.name()).setTopicId(asked.topicId());
        try {
            if (!enabled) {
                throw (call.version() < 3 ? Errors.INVALID_REQUEST : Errors.TOPIC_DELETION_DISABLED).exception(
                        "topics cannot be deleted while delete.topic.enable is false; set it to true in millrace.properties and restart");
            }
            if (twice) {
                throw Errors.INVALID_REQUEST.exception("topic " + named(asked) + " occurs twice in the request");
            }
            if (asked.name() != null) {
                // Nobody learns whether there is a topic that is not to be seen.
                call.check(AclOperation.DELETE, ResourceType.TOPIC, asked.name());
            }
            TopicImage topic = find(asked);
            call.check(AclOperation.DELETE, ResourceType.TOPIC, topic.name());
            ProtectedTopics.checkDeletion(topic.name());
            quota.take(topic.partitions());
            metadata.topicChanges().delete(topic.id());
            return result.setName(topic.name()).setTopicId(topic.id());
        } catch (RuntimeException refused) {
            Errors error = Failure.of(call, asked.name() == null ? asked.topicId() : asked.name(), refused);
            return result.setErrorCode(error.code()).setErrorMessage(Failure.message(error, refused));
        }
    }

    private TopicImage find(DeleteTopicState asked) {
        if (asked.name() != null) {
            if (!asked.topicId().equals(Uuid.ZERO_UUID)) {
                throw Errors.INVALID_REQUEST.exception("specify a topic by name or by ID, not both");
            }
            Optional<TopicImage> topic = metadata.image().topic(asked.name());
            return topic.orElseThrow(() -> new UnknownTopicOrPartitionException("topic " + asked.name() + " does not exist"));
        }
        if (asked.topicId().equals(Uuid.ZERO_UUID)) {
            throw Errors.INVALID_REQUEST.exception("the topic has neither a name nor an ID");
        }
        return metadata.image().topic(asked.topicId()).orElseThrow(() -> new UnknownTopicIdException("unknown topic ID " + asked.topicId()));
    }
}
