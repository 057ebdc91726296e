package io.millrace.broker.group;

import io.millrace.api.broker.GroupMember;
import io.millrace.api.metrics.Meters;
import io.millrace.broker.coordinator.Clockwork;
import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.coordinator.Shards;
import io.millrace.broker.metadata.Partitions;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.transaction.TransactionGate;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves groups and their offsets. */
public final class GroupCoordinator implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinator.class);
    /** As for a client that connects from here. */
    private static final String HERE = "/127.0.0.1";

    private final Partitions partitions;
    private final Function<Uuid, Optional<String>> topicNames;
    private final CoordinatorSettings settings;
    private final Shards<GroupShard> shards;
    private final LocalMembers locals = new LocalMembers();

    private GroupCoordinator(Partitions partitions, Function<Uuid, Optional<String>> topicNames, Clock clock, Clockwork clockwork,
            CoordinatorSettings settings) {
        this.partitions = partitions;
        this.topicNames = topicNames;
        this.settings = settings;
        this.shards = Shards.load(Topic.GROUP_METADATA_TOPIC_NAME, settings.offsetsPartitions(), partitions, clock, clockwork,
                () -> new GroupShard(settings, GroupCoordinator::uniqueId, locals));
        partitions.onTopicDeleted(topic -> shards.all().forEach(shard -> shard.run((state, journal) -> {
            state.offsets().topicDeleted(topic, journal);
            return null;
        })));
    }

    /** @param topicNames by id, for requests that name topics so */
    public static GroupCoordinator start(Partitions partitions, Function<Uuid, Optional<String>> topicNames, Clock clock, Clockwork clockwork,
            CoordinatorSettings settings) {
        return new GroupCoordinator(partitions, topicNames, clock, clockwork, settings);
    }

    public List<Handler> handlers(TransactionGate transactions) {
        return List.of(new JoinGroup(this), new SyncGroup(this), new Heartbeat(this), new LeaveGroup(this), new OffsetCommit(this), new OffsetFetch(this),
                new OffsetDelete(this), new TxnOffsetCommit(this, transactions), new DescribeGroups(this), new ListGroups(this), new DeleteGroups(this));
    }

    public Shards<GroupShard> shards() {
        return shards;
    }

    private static String uniqueId() {
        return UUID.randomUUID().toString();
    }

    /** @see io.millrace.api.broker.Broker#join */
    public GroupMember join(String group, String clientId, Map<String, Integer> partitions) {
        Member member = LocalMembers.reading(new Member.Identity(clientId + "-" + uniqueId(), null, clientId, HERE, 0, 0), partitions);
        Shard<GroupShard> shard = shards.held(group);
        try {
            shard.run((state, journal) -> {
                state.membership().enter(group, member, journal);
                return null;
            });
        } catch (RuntimeException refused) {
            locals.remove(group, member);
            throw refused;
        }
        return () -> leave(shard, group, member);
    }

    private void leave(Shard<GroupShard> shard, String group, Member member) {
        try {
            shard.run((state, journal) -> {
                state.membership().leave(group, member, journal);
                return null;
            });
        } catch (RuntimeException refused) {
            locals.remove(group, member);
            LOG.debug("group {}: cannot record that member {} left", group, member.id(), refused);
        }
    }

    public void tell(Meters meters) {
        GroupMeters.tell(meters, shards, partitions);
    }

    /** @return null if there is no topic of that id */
    String topicName(boolean byId, Uuid id, String name) {
        return byId ? topicNames.apply(id).orElse(null) : name;
    }

    Uuid topicId(TopicPartition partition) {
        return partitions.topicId(partition.topic()).orElse(Uuid.ZERO_UUID);
    }

    /**
     * Whether the client can have a position there.
     *
     * @param ofGroup why it can have none in the group, which those are not told who may not read the topic
     */
    Errors check(Call call, Errors ofGroup, String topic, int index, String metadata) {
        if (topic != null && !call.may(AclOperation.READ, ResourceType.TOPIC, topic)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        if (ofGroup != Errors.NONE) {
            return ofGroup;
        }
        if (topic == null) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        // The limit is called one of bytes, and Kafka counts characters. A record has room for so many bytes.
        if (metadata != null && (metadata.length() > settings.maxOffsetMetadataBytes() || metadata.getBytes(StandardCharsets.UTF_8).length > Short.MAX_VALUE)) {
            return Errors.OFFSET_METADATA_TOO_LARGE;
        }
        return partitions.leaderNode(new TopicPartition(topic, index)).isPresent() ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    @Override
    public void close() {
        shards.close();
    }
}
