package io.millrace.broker.share;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metrics.Traffic;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.LeaderHint;
import io.millrace.broker.share.queue.Now;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareStateClient;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What the share groups of one node have in common.
 *
 * @param brokers reaches all nodes, including this one
 */
record ShareContext(
        ClusterMetadata metadata,
        Brokers brokers,
        ShareStateClient states,
        MemberPauses pauses,
        Clock clock,
        ShareMeters meters,
        Supplier<Traffic> traffic,
        Supplier<Optional<Authorizer>> authorizer) {

    Now now() {
        return new Now(clock.millis(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    GroupSettings settings(String group) {
        return GroupSettings.of(metadata.image().resources().of(ConfigResource.Type.GROUP, group), metadata.settings());
    }

    /** Returns the partition if the client may read it and this node leads it, or throws the error for the client. */
    LedPartition led(Call call, PartitionId id) {
        TopicPartition partition =
                name(id).orElseThrow(() -> new UnknownTopicIdException("unknown topic ID " + id.topic()));
        call.check(AclOperation.READ, ResourceType.TOPIC, partition.topic());
        LedPartition led = metadata.led(partition);
        if (!led.log().topicId().equals(id.topic())) {
            throw new UnknownTopicIdException("unknown topic ID " + id.topic());
        }
        return led;
    }

    Optional<TopicPartition> name(PartitionId id) {
        return metadata.image().topic(id.topic()).map(topic -> new TopicPartition(topic.name(), id.index()));
    }

    /** Returns the current leader, if the error says that the client has the wrong one. */
    Optional<LeaderHint> hint(Call call, PartitionId id, ApiError error) {
        return error.is(Errors.NOT_LEADER_OR_FOLLOWER)
                ? name(id).map(partition -> LeaderHint.of(metadata, partition, call.endpoint()))
                : Optional.empty();
    }
}
