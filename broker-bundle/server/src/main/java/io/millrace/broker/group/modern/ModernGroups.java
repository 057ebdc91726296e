package io.millrace.broker.group.modern;

import com.yammer.metrics.core.MetricsRegistry;
import io.millrace.broker.coordinator.InconsistentStateException;
import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.metadata.ClusterImage;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupMetadataManager;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.classic.ClassicGroupState;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer, share and streams groups of one partition of {@code __consumer_offsets}. Kafka's coordinator decides;
 * this class gives it time, topics and settings, and writes its records to the journal.
 *
 * <p>The first instance in a process loads about 1,000 classes, so a partition gets one only when it has such a group.
 * Kafka's coordinator holds a classic group only during the command that converts it. Used under the shard's lock.
 */
public final class ModernGroups {

    private static final Logger LOG = LoggerFactory.getLogger(ModernGroups.class);

    /** The offset at which Kafka's coordinator reads its latest state. No snapshots are taken. */
    public static final long LATEST = Long.MAX_VALUE;

    private final GroupEnvironment environment;
    private final ClassicGroups classic;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private final ShardTime time = new ShardTime();
    private final Timeouts timeouts = new Timeouts(time);
    private final DeferredTasks tasks = new DeferredTasks();
    private final KafkaSettings settings;
    private final GroupCoordinatorShard shard;
    private final GroupMetadataManager manager;
    private TopicsView topics = new TopicsView(ClusterImage.EMPTY, 0);

    public ModernGroups(GroupEnvironment environment, ClassicGroups classic) {
        this.environment = environment;
        this.classic = classic;
        settings = new KafkaSettings(environment.settings());
        LogContext log = new LogContext("");
        // Kafka's coordinator requires these registries. They have no reporters and start no threads.
        Metrics metrics = new Metrics();
        GroupCoordinatorShard.Builder builder =
                new GroupCoordinatorShard.Builder(settings.coordinator(), settings.groups());
        builder.withAuthorizerPlugin(Optional.of(Plugin.wrapInstance(new RegexAuthorizer(), metrics, "authorizer")));
        shard = builder.withLogContext(log)
                .withSnapshotRegistry(new SnapshotRegistry(log))
                .withTime(time)
                .withTimer(timeouts)
                .withExecutor(tasks)
                .withCoordinatorMetrics(new GroupCoordinatorMetrics(new MetricsRegistry(), metrics))
                .withTopicPartition(new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0))
                .build();
        manager = managerOf(shard);
    }

    /** The shard has no method that validates an offset commit without also storing it. */
    private static GroupMetadataManager managerOf(GroupCoordinatorShard shard) {
        try {
            Field field = GroupCoordinatorShard.class.getDeclaredField("groupMetadataManager");
            field.setAccessible(true);
            return (GroupMetadataManager) field.get(shard);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Kafka's group coordinator is not supported", e);
        }
    }

    /** Replays a record that is neither an offset nor a classic group. A type of a later release is skipped. */
    public void replay(ByteBuffer key, ByteBuffer value) {
        CoordinatorRecord record;
        try {
            record = serde.deserialize(key, value);
        } catch (Deserializer.UnknownRecordTypeException e) {
            LOG.warn("skipping a group record of the unknown type {}", e.unknownType());
            return;
        }
        if (record.value() != null) {
            clearTimestamp(record.value().message());
        }
        replay(record);
    }

    /** A timestamp from a clock that was ahead would delay the next assignment until this clock has caught up. */
    private static void clearTimestamp(ApiMessage value) {
        switch (value) {
            case ConsumerGroupTargetAssignmentMetadataValue assignment -> assignment.setAssignmentTimestamp(0);
            case ShareGroupTargetAssignmentMetadataValue assignment -> assignment.setAssignmentTimestamp(0);
            case StreamsGroupTargetAssignmentMetadataValue assignment -> assignment.setAssignmentTimestamp(0);
            case ConsumerGroupRegularExpressionValue regex -> regex.setTimestamp(0);
            default -> {}
        }
    }

    private void replay(CoordinatorRecord record) {
        shard.replay(0, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, record);
    }

    /** Starts the sessions of the replayed members. Called once, before the first command. */
    public void loaded(long now, long ticks) {
        time.begin(now, ticks);
        followMetadata();
        // Not the shard's onLoaded, which would also expire every empty group because it sees no offsets.
        manager.onLoaded();
    }

    /** @return the ids of the topics that were deleted */
    private Set<Uuid> followMetadata() {
        ClusterImage image = environment.images().get();
        if (image == topics.cluster()) {
            return Set.of();
        }
        TopicsView.Delta delta = topics.deltaTo(image);
        topics = new TopicsView(image, topics.version() + 1);
        manager.onMetadataUpdate(delta, topics);
        settings.follow(image.resources());
        return delta.deletedTopicIds();
    }

    private void beginCommand(Journal journal) {
        time.advanceTo(journal.ticks());
        Set<Uuid> deleted = followMetadata();
        if (!deleted.isEmpty()) {
            apply(shard.maybeCleanupShareGroupState(deleted), journal);
        }
    }

    public long nextDeadline() {
        return timeouts.nextDeadline();
    }

    public void onTime(Journal journal) {
        beginCommand(journal);
        for (Timeouts.Timeout due = timeouts.poll(); due != null; due = timeouts.poll()) {
            CoordinatorResult<Void, CoordinatorRecord> result;
            try {
                result = due.operation().generateRecords();
            } catch (RuntimeException e) {
                LOG.error("group timeout {} failed", due.key(), e);
                timeouts.failed(due);
                continue;
            }
            apply(result, journal);
        }
    }

    /** Returns the group; null if this id belongs to no consumer, share or streams group. */
    public ModernGroup group(String id) {
        Group group = manager.maybeGroup(id, LATEST);
        return group == null ? null : new ModernGroup(this, group);
    }

    public List<ModernGroup> all() {
        return manager.groupIds().stream().map(this::group).toList();
    }

    public <T> T read(Journal journal, Function<GroupCoordinatorShard, T> query) {
        beginCommand(journal);
        return query.apply(shard);
    }

    /** Runs an operation and applies its records. An operation that throws has changed nothing. */
    public <T> T write(
            Journal journal, Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> operation) {
        beginCommand(journal);
        CoordinatorResult<T, CoordinatorRecord> result = operation.apply(shard);
        apply(result, journal);
        for (var next = tasks.runNext(); next != null; next = tasks.runNext()) {
            apply(next, journal);
        }
        return result.response();
    }

    /** As {@link #write}, for an operation that converts the classic group of this id if there is one. */
    public <T> T upgrade(
            String groupId,
            Journal journal,
            Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> operation) {
        byte[] exported = classic.export(groupId);
        if (exported != null) {
            ByteBuffer value = ByteBuffer.wrap(exported);
            short version = value.getShort();
            manager.replay(
                    new GroupMetadataKey().setGroup(groupId),
                    new GroupMetadataValue(new ByteBufferAccessor(value), version));
        }
        try {
            return write(journal, operation);
        } finally {
            releaseClassic(groupId);
        }
    }

    private void releaseClassic(String groupId) {
        if (manager.maybeGroup(groupId, LATEST) instanceof ClassicGroup) {
            manager.replay(new GroupMetadataKey().setGroup(groupId), null);
        }
    }

    private void apply(CoordinatorResult<?, CoordinatorRecord> result, Journal journal) {
        try {
            for (CoordinatorRecord record : result.records()) {
                journal.put(serde.serializeKey(record), serde.serializeValue(record));
                if (result.replayRecords()) {
                    replay(record);
                }
            }
            if (result.appendFuture() != null) {
                // It releases responses, which the handlers hold back until the journal is durable.
                result.appendFuture().complete(null);
            }
            for (CoordinatorRecord record : result.records()) {
                if (record.key() instanceof GroupMetadataKey key) {
                    migrated(key.group(), serde.serializeValue(record), journal);
                }
            }
        } catch (RuntimeException e) {
            throw new InconsistentStateException(e);
        }
    }

    /** @param value the record of the classic group; null for its tombstone */
    private void migrated(String groupId, byte[] value, Journal journal) {
        if (value == null) {
            classic.upgraded(groupId);
            return;
        }
        ClassicGroup group = (ClassicGroup) manager.group(groupId);
        // Its timeouts find no group when they expire, and do nothing.
        releaseClassic(groupId);
        classic.downgraded(groupId, ByteBuffer.wrap(value), !group.isInState(ClassicGroupState.STABLE), journal);
    }

    /** Writes the tombstones of an empty group. */
    void delete(String groupId, Journal journal) {
        write(journal, _ -> {
            List<CoordinatorRecord> records = new ArrayList<>();
            manager.createGroupTombstoneRecordsAndCancelTimers(groupId, records);
            return new CoordinatorResult<Void, CoordinatorRecord>(records);
        });
    }
}
