package io.millrace.admin;

import static io.millrace.admin.Failures.await;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** Chooses the calls of the Admin API that fit a group's type. */
public final class GroupAdmin {

    /**
     * @param offset the committed offset, or the start offset of a share group
     * @param lag what a share group reports, which excludes records acknowledged out of order; empty for other groups
     */
    public record Progress(long offset, Optional<Long> lag) {

        /** @param end the end offset; null if unknown */
        public Long lagTo(Long end) {
            return lag.orElse(end == null ? null : Long.valueOf(Math.max(0, end - offset)));
        }
    }

    private final Admin admin;
    private final Failures failures;

    public GroupAdmin(Admin admin, Failures failures) {
        this.admin = admin;
        this.failures = failures;
    }

    /** Returns the types by group id. Groups that read no topics, such as those of Connect workers, are left out. */
    public SortedMap<String, GroupType> list() throws InterruptedException {
        return types(await(admin.listGroups().all()).stream()
                .filter(GroupAdmin::readsTopics)
                .toList());
    }

    public static boolean readsTopics(GroupListing group) {
        return List.of("", "consumer", "share", "streams").contains(group.protocol());
    }

    public static SortedMap<String, GroupType> types(Collection<GroupListing> groups) {
        SortedMap<String, GroupType> types = new TreeMap<>();
        groups.forEach(group -> types.put(group.groupId(), group.type().orElse(GroupType.CLASSIC)));
        return types;
    }

    /** Returns empty if the group does not exist. */
    public Optional<GroupView> find(String name) throws InterruptedException {
        try {
            return Optional.of(describeConsumerGroup(name));
        } catch (GroupIdNotFoundException _) {
            GroupType type = list().get(name);
            return type == null
                    ? Optional.empty()
                    : Optional.ofNullable(describe(Map.of(name, type)).get(name));
        }
    }

    /** Describes a classic or consumer group. It never omits a failure. */
    public GroupView describeConsumerGroup(String name) throws InterruptedException {
        return GroupView.of(await(
                admin.describeConsumerGroups(List.of(name)).describedGroups().get(name)));
    }

    public Map<String, GroupView> describe(Map<String, GroupType> groups) throws InterruptedException {
        Map<String, GroupView> views = new HashMap<>();
        describeConsumerGroups(ids(groups, type -> type != GroupType.SHARE && type != GroupType.STREAMS), views);
        List<String> share = ids(groups, GroupType.SHARE::equals);
        failures.collect(share, admin.describeShareGroups(share).describedGroups()::get)
                .forEach((id, group) -> views.put(id, GroupView.of(group)));
        List<String> streams = ids(groups, GroupType.STREAMS::equals);
        failures.collect(streams, admin.describeStreamsGroups(streams).describedGroups()::get)
                .forEach((id, group) -> views.put(id, GroupView.of(group)));
        return views;
    }

    private void describeConsumerGroups(List<String> ids, Map<String, GroupView> views) throws InterruptedException {
        var described = admin.describeConsumerGroups(ids).describedGroups();
        for (String id : ids) {
            try {
                failures.collect(List.of(id), described::get).forEach((_, group) -> views.put(id, GroupView.of(group)));
            } catch (RuntimeException e) {
                if (failures == Failures.THROW) {
                    throw e;
                } else if (ids.size() > 1) {
                    // One assignment that the client cannot parse fails all groups of the same request.
                    describeConsumerGroups(List.of(id), views);
                }
            }
        }
    }

    /** Returns each group's progress in the partitions in which it has an offset. An omitted group has none. */
    public Map<String, Map<TopicPartition, Progress>> progress(Map<String, GroupType> groups)
            throws InterruptedException {
        Map<String, Map<TopicPartition, Progress>> progress = new HashMap<>();
        groups.keySet().forEach(id -> progress.put(id, new TreeMap<>(Offsets.ORDER)));
        List<String> committing = ids(groups, type -> type != GroupType.SHARE);
        if (!committing.isEmpty()) {
            var committed = admin.listConsumerGroupOffsets(
                    committing.stream().collect(Collectors.toMap(id -> id, _ -> new ListConsumerGroupOffsetsSpec())));
            failures.collect(committing, committed::partitionsToOffsetAndMetadata)
                    .forEach((id, offsets) -> offsets.forEach((partition, offset) -> {
                        if (offset != null) {
                            progress.get(id).put(partition, new Progress(offset.offset(), Optional.empty()));
                        }
                    }));
        }
        failures.collect(
                        ids(groups, GroupType.SHARE::equals),
                        id -> admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo(id))
                .forEach((id, offsets) -> offsets.forEach((partition, offset) -> {
                    if (offset != null) {
                        progress.get(id).put(partition, new Progress(offset.startOffset(), offset.lag()));
                    }
                }));
        return progress;
    }

    /** Returns one group's progress as a modifiable map in {@link Offsets#ORDER}. */
    public Map<TopicPartition, Progress> progress(String name, GroupType type) throws InterruptedException {
        return progress(Map.of(name, type)).get(name);
    }

    public void reset(String name, GroupType type, Map<TopicPartition, Long> offsets) throws InterruptedException {
        if (type == GroupType.SHARE) {
            await(admin.alterShareGroupOffsets(name, offsets).all());
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        offsets.forEach((partition, offset) -> committed.put(partition, new OffsetAndMetadata(offset)));
        await(admin.alterConsumerGroupOffsets(name, committed).all());
    }

    private static List<String> ids(Map<String, GroupType> groups, Predicate<GroupType> type) {
        return groups.keySet().stream().filter(id -> type.test(groups.get(id))).toList();
    }
}
