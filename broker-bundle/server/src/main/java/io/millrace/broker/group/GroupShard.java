package io.millrace.broker.group;

import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.coordinator.StateMachine;
import io.millrace.broker.group.modern.GroupEnvironment;
import io.millrace.broker.group.modern.ModernGroup;
import io.millrace.broker.group.modern.ModernGroups;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;

/**
 * The groups and committed offsets of one partition of {@code __consumer_offsets}. A group id belongs either to {@link Membership} or to
 * {@link ModernGroups}; the offsets of both are in {@link GroupOffsets}.
 */
final class GroupShard implements StateMachine {

    private final CoordinatorSettings settings;
    private final GroupOffsets offsets = new GroupOffsets();
    private final Membership membership;
    private final LocalMembers locals;
    private final GroupEnvironment environment;
    /** Null until the partition has a consumer, share or streams group. */
    private ModernGroups modern;
    private long nextRetentionCheck = NEVER;

    GroupShard(CoordinatorSettings settings, Supplier<String> uniqueIds, LocalMembers locals, GroupEnvironment environment) {
        this.locals = locals;
        this.environment = environment;
        this.settings = settings;
        this.membership = new Membership(settings, uniqueIds, offsets, locals);
    }

    @Override
    public void replay(long producerId, short producerEpoch, ByteBuffer key, ByteBuffer value) {
        switch (GroupRecords.key(key.duplicate())) {
            case GroupRecords.OffsetKey(String group, TopicPartition partition) ->
                offsets.replay(producerId, group, partition, value == null ? null : GroupRecords.offset(value));
            case GroupRecords.GroupKey(String group) -> membership.replay(group, value == null ? null : GroupRecords.group(value));
            case GroupRecords.UnknownKey _ -> {
                if (modern == null && value != null) {
                    modern = new ModernGroups(environment, membership);
                }
                if (modern != null) {
                    modern.replay(key, value);
                }
            }
        }
    }

    @Override
    public void loaded(long now, long ticks) {
        membership.loaded(ticks);
        if (modern != null) {
            modern.loaded(now, ticks);
        }
        nextRetentionCheck = ticks + settings.offsetsRetentionCheckMs();
    }

    @Override
    public void ended(long producerId, boolean committed) {
        offsets.ended(producerId, committed);
    }

    @Override
    public long nextDeadline() {
        return Math.min(Math.min(nextRetentionCheck, membership.nextDeadline()), modern == null ? NEVER : modern.nextDeadline());
    }

    @Override
    public void onTime(Journal journal) {
        membership.onTime(journal);
        if (modern != null) {
            modern.onTime(journal);
        }
        if (nextRetentionCheck <= journal.ticks()) {
            nextRetentionCheck = journal.ticks() + settings.offsetsRetentionCheckMs();
            expire(journal);
        }
    }

    @Override
    public void abandon(RuntimeException failure) {
        membership.abandon(failure);
    }

    Membership membership() {
        return membership;
    }

    GroupOffsets offsets() {
        return offsets;
    }

    Group group(String groupId) {
        return membership.group(groupId);
    }

    /** @return null unless the id is that of a consumer, share or streams group */
    ModernGroup modernGroup(String groupId) {
        return modern == null ? null : modern.group(groupId);
    }

    List<ModernGroup> allModernGroups() {
        return modern == null ? List.of() : modern.all();
    }

    ModernGroups modernGroups(Journal journal) {
        if (modern == null) {
            modern = new ModernGroups(environment, membership);
            modern.loaded(journal.now(), journal.ticks());
        }
        return modern;
    }

    /** @throws GroupIdNotFoundException if the id is that of a classic group, which never becomes a share group */
    ModernGroups shareGroups(String groupId, Journal journal) {
        if (modernGroup(groupId) == null && exists(groupId)) {
            throw new GroupIdNotFoundException("Group " + groupId + " is not a share group.");
        }
        return modernGroups(journal);
    }

    /** Runs the heartbeat of a consumer or streams group. A joining member converts a classic group of that id. */
    <T> T heartbeat(String groupId, boolean joins, Journal journal, Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> heartbeat) {
        if (!joins) {
            return modernGroups(journal).write(journal, heartbeat);
        }
        if (modernGroup(groupId) == null && !locals.of(groupId).isEmpty()) {
            throw new GroupIdNotFoundException("group " + groupId + " belongs to a running job; stop the job, or choose another group id");
        }
        return modernGroups(journal).upgrade(groupId, journal, heartbeat);
    }

    /** Makes way for a classic group by deleting an empty consumer or streams group. @return the group that still has the id, or null */
    ModernGroup releaseIfEmpty(String groupId, Journal journal) {
        ModernGroup group = modernGroup(groupId);
        if (group == null || !group.isEmpty() || group.isShareGroup()) {
            return group;
        }
        group.delete(journal);
        return null;
    }

    void enter(String groupId, Member local, Journal journal) {
        if (releaseIfEmpty(groupId, journal) == null) {
            membership.enter(groupId, local, journal);
        } else {
            locals.add(groupId, local);
        }
    }

    boolean exists(String groupId) {
        return membership.group(groupId) != null || modernGroup(groupId) != null || offsets.exist(groupId);
    }

    /** The classic groups, and those that only have offsets. */
    List<String> groupIds() {
        List<String> all = new ArrayList<>(membership.ids());
        offsets.groups().stream().filter(id -> membership.group(id) == null && modernGroup(id) == null).forEach(all::add);
        return all;
    }

    Errors delete(String groupId, Journal journal) {
        if (!exists(groupId)) {
            return Errors.GROUP_ID_NOT_FOUND;
        }
        Group group = membership.group(groupId);
        ModernGroup other = modernGroup(groupId);
        if (group != null && !group.isUnused() || other != null && !isUnused(other)) {
            return Errors.NON_EMPTY_GROUP;
        }
        if (other != null) {
            other.delete(journal);
        }
        offsets.groupDeleted(groupId, journal);
        membership.remove(groupId, journal);
        return Errors.NONE;
    }

    /**
     * Whether the group's offsets of a topic may go, and which error says that they may not. Those of a topic that members read may not; what a group
     * reads that is no consumer's is not known.
     */
    Errors checkRemoval(String groupId, String topic) {
        ModernGroup other = modernGroup(groupId);
        if (other != null) {
            return isRead(other, topic) ? Errors.GROUP_SUBSCRIBED_TO_TOPIC : Errors.NONE;
        }
        Group group = membership.group(groupId);
        return group == null || group.isUnused() || !group.subscription().covers(topic) ? Errors.NONE : Errors.GROUP_SUBSCRIBED_TO_TOPIC;
    }

    private boolean isUnused(ModernGroup group) {
        return group.isEmpty() && locals.of(group.id()).isEmpty();
    }

    private boolean isRead(ModernGroup group, String topic) {
        return group.isSubscribedTo(topic) || locals.subscription(group.id()).covers(topic);
    }

    /** By the rules of KIP-211: without members a group's offsets stay for a while, with members those of topics that none of them reads any more. */
    private void expire(Journal journal) {
        long before = journal.now() - settings.offsetsRetentionMs();
        for (ModernGroup group : allModernGroups()) {
            // These groups do not record when they became empty, so the time of the commit counts, as in Kafka.
            offsets.expire(group.id(), before, topic -> !isRead(group, topic), journal);
            if (isUnused(group) && !group.isShareGroup() && !offsets.exist(group.id())) {
                group.delete(journal);
            }
        }
        for (String id : groupIds()) {
            Group group = membership.group(id);
            if (group == null) {
                offsets.expire(id, before, _ -> true, journal);
            } else if (!group.isUnused()) {
                if (group.state() == GroupState.STABLE) {
                    Subscription read = group.subscription();
                    offsets.expire(id, before, topic -> !read.covers(topic), journal);
                }
                if (!group.localMembers().isEmpty()) {
                    // If the node is killed, the time of the group's offsets begins here.
                    membership.usedLocally(group, journal);
                }
            } else {
                boolean isLongEmpty = group.since() <= before;
                // Those with a time of their own do not care for how long the group has been empty.
                offsets.expire(id, isLongEmpty ? before : Long.MIN_VALUE, _ -> true, journal);
                if (isLongEmpty && !offsets.exist(id)) {
                    membership.remove(id, journal);
                }
            }
        }
    }
}
