package io.millrace.cli;

import java.io.IOException;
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

/** Chooses the calls of the Admin API that fit a group's type. */
final class GroupAdmin {

    /**
     * @param offset the committed offset, or the start offset of a share group
     * @param lag what a share group reports, which excludes records acknowledged out of order; empty for other groups
     */
    record Progress(long offset, Optional<Long> lag) {

        /** @param end the end offset; null if unknown */
        Long lagTo(Long end) {
            return lag.orElse(end == null ? null : Long.valueOf(Math.max(0, end - offset)));
        }
    }

    private final Admin admin;

    GroupAdmin(Admin admin) {
        this.admin = admin;
    }

    /** Returns the types by group id. Groups that read no topics, such as those of Connect workers, are left out. */
    SortedMap<String, GroupType> list() throws IOException, InterruptedException {
        SortedMap<String, GroupType> types = new TreeMap<>();
        for (GroupListing group : KafkaResults.await(admin.listGroups().all())) {
            if (List.of("", "consumer", "share", "streams").contains(group.protocol())) {
                types.put(group.groupId(), group.type().orElse(GroupType.CLASSIC));
            }
        }
        return types;
    }

    IOException notFound(String name) throws IOException, InterruptedException {
        return KafkaResults.notFound("group", name, List.copyOf(list().keySet()));
    }

    /** Returns empty if the group does not exist. */
    Optional<GroupView> find(String name) throws IOException, InterruptedException {
        try {
            return Optional.of(describe(Map.of(name, GroupType.CONSUMER)).get(name));
        } catch (IOException e) {
            if (!KafkaResults.isGroupNotFound(e)) {
                throw e;
            }
        }
        GroupType type = list().get(name);
        return type == null
                ? Optional.empty()
                : Optional.of(describe(Map.of(name, type)).get(name));
    }

    Map<String, GroupView> describe(Map<String, GroupType> groups) throws IOException, InterruptedException {
        Map<String, GroupView> views = new HashMap<>();
        KafkaResults.await(admin.describeConsumerGroups(
                                ids(groups, type -> type != GroupType.SHARE && type != GroupType.STREAMS))
                        .all())
                .forEach((id, group) -> views.put(id, GroupView.of(group)));
        KafkaResults.await(admin.describeShareGroups(ids(groups, GroupType.SHARE::equals))
                        .all())
                .forEach((id, group) -> views.put(id, GroupView.of(group)));
        KafkaResults.await(admin.describeStreamsGroups(ids(groups, GroupType.STREAMS::equals))
                        .all())
                .forEach((id, group) -> views.put(id, GroupView.of(group)));
        return views;
    }

    /** Returns each group's progress in the partitions in which it has an offset. */
    Map<String, Map<TopicPartition, Progress>> progress(Map<String, GroupType> groups)
            throws IOException, InterruptedException {
        Map<String, Map<TopicPartition, Progress>> progress = new HashMap<>();
        groups.keySet().forEach(id -> progress.put(id, new HashMap<>()));
        Map<String, ListConsumerGroupOffsetsSpec> committing = ids(groups, type -> type != GroupType.SHARE).stream()
                .collect(Collectors.toMap(id -> id, _ -> new ListConsumerGroupOffsetsSpec()));
        if (!committing.isEmpty()) {
            KafkaResults.await(admin.listConsumerGroupOffsets(committing).all())
                    .forEach((id, offsets) -> offsets.forEach((partition, offset) -> {
                        if (offset != null) {
                            progress.get(id).put(partition, new Progress(offset.offset(), Optional.empty()));
                        }
                    }));
        }
        for (String id : ids(groups, GroupType.SHARE::equals)) {
            KafkaResults.await(admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo(id))
                    .forEach((partition, offset) -> {
                        if (offset != null) {
                            progress.get(id).put(partition, new Progress(offset.startOffset(), offset.lag()));
                        }
                    });
        }
        return progress;
    }

    void reset(String name, GroupType type, Map<TopicPartition, Long> offsets)
            throws IOException, InterruptedException {
        if (type == GroupType.SHARE) {
            KafkaResults.await(admin.alterShareGroupOffsets(name, offsets).all());
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        offsets.forEach((partition, offset) -> committed.put(partition, new OffsetAndMetadata(offset)));
        KafkaResults.await(admin.alterConsumerGroupOffsets(name, committed).all());
    }

    private static List<String> ids(Map<String, GroupType> groups, Predicate<GroupType> type) {
        return groups.keySet().stream().filter(id -> type.test(groups.get(id))).toList();
    }
}
