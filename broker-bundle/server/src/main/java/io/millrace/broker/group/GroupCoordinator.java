package io.millrace.broker.group;

import io.millrace.api.broker.GroupMember;
import io.millrace.api.metrics.Meters;
import io.millrace.broker.config.GroupNodeKeys;
import io.millrace.broker.coordinator.Clockwork;
import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.coordinator.Shards;
import io.millrace.broker.group.modern.GroupEnvironment;
import io.millrace.broker.group.modern.ModernGroup;
import io.millrace.broker.group.modern.ModernGroups;
import io.millrace.broker.group.modern.RequestContext;
import io.millrace.broker.metadata.Partitions;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.transaction.TransactionGate;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves groups and their offsets. */
public final class GroupCoordinator implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinator.class);
    /** As for a client that connects from here. */
    private static final String HERE = "/127.0.0.1";
    private static final short FIRST_COMMIT_WITH_MEMBER_EPOCH = 9;

    private final Partitions partitions;
    private final GroupEnvironment environment;
    private final CoordinatorSettings settings;
    private final Shards<GroupShard> shards;
    private final LocalMembers locals = new LocalMembers();
    private final List<String> protocols;
    private volatile ShareStateStore shareStates;

    private GroupCoordinator(Partitions partitions, GroupEnvironment environment, Clock clock, Clockwork clockwork,
            CoordinatorSettings settings) {
        this.partitions = partitions;
        this.environment = environment;
        this.protocols = setting("group.coordinator.rebalance.protocols");
        this.settings = settings;
        this.shards = Shards.load(Topic.GROUP_METADATA_TOPIC_NAME, settings.offsetsPartitions(), partitions, clock, clockwork,
                () -> new GroupShard(settings, GroupCoordinator::uniqueId, locals, environment));
        partitions.onTopicDeleted(topic -> shards.all().forEach(shard -> shard.run((state, journal) -> {
            state.offsets().topicDeleted(topic, journal);
            return null;
        })));
    }

    public static GroupCoordinator start(Partitions partitions, GroupEnvironment environment, Clock clock, Clockwork clockwork,
            CoordinatorSettings settings) {
        return new GroupCoordinator(partitions, environment, clock, clockwork, settings);
    }

    public List<Handler> handlers(TransactionGate transactions) {
        return List.of(new JoinGroup(this), new SyncGroup(this), new Heartbeat(this), new LeaveGroup(this), new OffsetCommit(this), new OffsetFetch(this),
                new OffsetDelete(this), new TxnOffsetCommit(this, transactions), new DescribeGroups(this), new ListGroups(this), new DeleteGroups(this),
                new ConsumerGroupHeartbeat(this), new ConsumerGroupDescribe(this), new ShareGroupHeartbeat(this), new ShareGroupDescribe(this),
                new StreamsGroupHeartbeat(this), new StreamsGroupDescribe(this));
    }

    public Shards<GroupShard> shards() {
        return shards;
    }

    /** Share groups are served from this call on. */
    public void shareStates(ShareStateStore store) {
        shareStates = store;
    }

    ShareStateStore shareStates() {
        if (shareStates == null) {
            throw new UnsupportedVersionException("this node does not serve share groups");
        }
        return shareStates;
    }

    /**
     * Runs an operation on a share group and blocks until its records are durable.
     *
     * @throws NotCoordinatorException if another node coordinates the group
     * @throws GroupIdNotFoundException if the id belongs to a group of another type
     */
    public <T> T write(String group, Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> operation) throws InterruptedException {
        Shard<GroupShard> shard = shards.of(group);
        T result = shard.run((state, journal) -> state.shareGroups(group, journal).write(journal, operation));
        shard.awaitDurable();
        return result;
    }

    /** As {@link #write}, for a query at the offset {@link ModernGroups#LATEST}. */
    public <T> T read(String group, Function<GroupCoordinatorShard, T> query) throws InterruptedException {
        Shard<GroupShard> shard = shards.of(group);
        T result = shard.run((state, journal) -> state.shareGroups(group, journal).read(journal, query));
        shard.awaitDurable();
        return result;
    }

    /** Returns the entries of a node setting that is a list. */
    List<String> setting(String key) {
        return GroupNodeKeys.list(environment.settings(), key);
    }

    /** As in Kafka, the setting does not apply to share groups. */
    void requireProtocol(String protocol) {
        if (!protocol.equals("share") && !protocols.contains(protocol)) {
            throw new UnsupportedVersionException("group.protocol=" + protocol + " is disabled by group.coordinator.rebalance.protocols");
        }
    }

    static RequestContext context(Call call) {
        return new RequestContext(call.header(), call.caller().principal(), call.client(), topic -> call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
    }

    /** Group clients do not expect the errors of a log; they look for the coordinator again instead. */
    static Errors errorOf(ApiException failure) {
        return failure instanceof KafkaStorageException || failure instanceof NotLeaderOrFollowerException ? Errors.NOT_COORDINATOR : Errors.forException(failure);
    }

    /** Whether the committer may commit offsets of these partitions now, in a group of any type. */
    Errors admit(GroupShard state, String groupId, Membership.Committer committer, Call call, Supplier<List<TopicPartition>> committed, Journal journal) {
        boolean transactional = call.header().apiKey() == ApiKeys.TXN_OFFSET_COMMIT;
        if (!transactional && call.version() >= FIRST_COMMIT_WITH_MEMBER_EPOCH && committer.generation() >= 0 && !state.exists(groupId)) {
            return Errors.GROUP_ID_NOT_FOUND;
        }
        ModernGroup modern = state.modernGroup(groupId);
        return modern == null ? state.membership().admit(groupId, committer, transactional, journal)
                : modern.checkCommit(committer.memberId(), committer.instanceId(), committer.generation(), transactional, call.version(), committed.get(), this::topicId);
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
                state.enter(group, member, journal);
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
        return byId ? environment.images().get().topic(id).map(TopicImage::name).orElse(null) : name;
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
