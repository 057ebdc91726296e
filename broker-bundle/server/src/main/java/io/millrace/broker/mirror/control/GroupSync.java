package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.MirrorPartition;
import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/**
 * Commits the source's group offsets here. It keeps the last ones that it has seen, so that they advance with the
 * records even after the source is gone. Thread-safe; methods block.
 */
final class GroupSync {

    private final Target target;
    private final Site local;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private final OffsetPlanner planner = new OffsetPlanner();
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> source = new HashMap<>();

    private volatile int count;

    GroupSync(Target target, Site local) {
        this.target = target;
        this.local = local;
    }

    /** Returns the number of groups that have offsets to follow. */
    int count() {
        return count;
    }

    void update(SourceState state) {
        MirrorConfig config = target.config();
        Set<String> same = new HashSet<>(state.topics().keySet());
        same.removeIf(topic -> target.mark(topic)
                .filter(mark ->
                        mark.sourceTopicId().equals(state.topics().get(topic).id()))
                .isEmpty());
        lock.lock();
        try {
            Set<String> readOnly = target.topics(Target.READ_ONLY);
            boolean isComplete = state.findings().problems().isEmpty();
            source.keySet().removeIf(group -> !config.selectsGroup(group));
            source.forEach((group, offsets) -> {
                // What could not be read this time keeps its last value.
                boolean isRead = isComplete || state.offsets().containsKey(group);
                offsets.keySet()
                        .removeIf(it -> !readOnly.contains(it.topic())
                                || (state.topics().containsKey(it.topic()) && (isRead || !same.contains(it.topic()))));
            });
            state.offsets()
                    .forEach((group, offsets) -> offsets.forEach((partition, offset) -> {
                        if (same.contains(partition.topic())) {
                            source.computeIfAbsent(group, _ -> new HashMap<>()).put(partition, offset);
                        }
                    }));
            source.values().removeIf(Map::isEmpty);
            planner.retain(source.keySet());
            count = source.size();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Commits the offsets in those of the topics that are still read-only.
     *
     * @return the groups that are behind their source, but have members here
     */
    Set<String> sync(Set<String> topics, Findings findings) {
        lock.lock();
        try {
            Set<String> readOnly = target.topics(Target.READ_ONLY);
            readOnly.retainAll(topics);
            Set<TopicPartition> partitions = new HashSet<>();
            source.values().forEach(offsets -> partitions.addAll(offsets.keySet()));
            partitions.retainAll(new HashSet<>(target.partitions(readOnly)));
            partitions.removeIf(partition -> !hasSourceOffsets(target.partition(partition)));
            if (partitions.isEmpty()) {
                return Set.of();
            }
            // A consumer here commits nothing beyond the ends that are read after its offsets.
            Map<String, Map<TopicPartition, OffsetAndMetadata>> current =
                    local.groupOffsets(source.keySet(), (group, e) -> report(group, e, findings));
            Map<TopicPartition, Long> ends = local.ends(partitions, Site.TIMEOUT_MS);
            partitions.stream()
                    .filter(partition -> !ends.containsKey(partition))
                    .forEach(partition -> findings.problems()
                            .add("group offsets do not follow in topic " + partition.topic()
                                    + ", which is unavailable here"));
            Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new TreeMap<>();
            current.forEach((group, offsets) ->
                    commits.put(group, planner.plan(group, source.get(group), offsets, ends, findings)));
            Set<String> active = commit(commits, findings);
            commits.forEach(planner::committed);
            return active;
        } finally {
            lock.unlock();
        }
    }

    /** Whether the source's offsets denote the same records here. */
    private static boolean hasSourceOffsets(MirrorPartition partition) {
        return partition.state() != State.ALIGNING
                && partition.state() != State.DISCARDING
                && partition
                        .stop()
                        .filter(stop -> stop.reason() != Reason.GAP && stop.reason() != Reason.MISSED_DELETIONS)
                        .isEmpty();
    }

    /** Lowers the offsets of this cluster's groups to the limits, which a function gives for each group. */
    void lower(Function<String, Map<TopicPartition, Long>> limits, Findings findings) {
        lock.lock();
        try {
            List<String> groups = Site.await(local.admin().listGroups().all()).stream()
                    .filter(group -> !group.protocol().equals("share"))
                    .map(GroupListing::groupId)
                    .toList();
            Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new TreeMap<>();
            local.groupOffsets(groups, (group, e) -> report(group, e, findings))
                    .forEach((group, offsets) -> limits.apply(group).forEach((partition, limit) -> {
                        if (offsets.containsKey(partition)
                                && offsets.get(partition).offset() > limit) {
                            commits.computeIfAbsent(group, _ -> new HashMap<>())
                                    .put(partition, new OffsetAndMetadata(limit));
                        }
                    }));
            for (String group : commit(commits, findings)) {
                findings.warnings()
                        .add("group " + group + " has members here and has read records that the source may lack;"
                                + " stop it and reset its offsets");
            }
        } finally {
            lock.unlock();
        }
    }

    /** Removes the commits that fail. Returns the groups whose coordinator refuses them because they have members. */
    private Set<String> commit(Map<String, Map<TopicPartition, OffsetAndMetadata>> commits, Findings findings) {
        commits.values().removeIf(Map::isEmpty);
        Map<String, KafkaFuture<Void>> results = new TreeMap<>();
        commits.forEach((group, offsets) -> results.put(
                group, local.admin().alterConsumerGroupOffsets(group, offsets).all()));
        Set<String> active = new TreeSet<>();
        results.forEach((group, result) -> {
            try {
                Site.await(result);
            } catch (UnknownMemberIdException _) {
                commits.remove(group);
                active.add(group);
            } catch (KafkaException e) {
                commits.remove(group);
                report(group, e, findings);
            }
        });
        return active;
    }

    private static void report(String group, KafkaException failure, Findings findings) {
        findings.problems().add("cannot copy the offsets of group " + group + ": " + SourceReader.reason(failure));
    }

    static String describeActive(String group) {
        return "group " + group + " has members here, so the source's offsets are not copied to it";
    }
}
