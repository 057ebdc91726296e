package io.millrace.hosted.task;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.streams.processor.internals.InternalTopicConfig;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder.TopicsInfo;
import org.apache.kafka.streams.processor.internals.assignment.CopartitionedTopicsEnforcer;

/**
 * Computes the partition counts of repartition topics. A topic gets the highest partition count among the inputs of the
 * sub-topologies that write it, unless it has an explicit count or must be co-partitioned for a join.
 */
final class RepartitionCounts {

    private RepartitionCounts() {}

    /**
     * @param copartitionGroups groups of topics that must have the same partition count
     * @return all repartition topics by name, with their partition counts set
     * @throws IllegalArgumentException if a count cannot be determined
     */
    static Map<String, InternalTopicConfig> compute(
            List<TopicsInfo> parts, Collection<Set<String>> copartitionGroups, ToIntFunction<String> partitions) {
        Map<String, InternalTopicConfig> repartition = new TreeMap<>();
        parts.forEach(part -> repartition.putAll(part.repartitionSourceTopics));
        boolean progress = true;
        while (progress) {
            progress = false;
            // Iterate in the same order as Kafka Streams, because the order matters when topics feed each other.
            for (TopicsInfo part : parts) {
                for (String name : part.repartitionSourceTopics.keySet()) {
                    InternalTopicConfig topic = repartition.get(name);
                    if (topic.numberOfPartitions().isEmpty()) {
                        Optional<Integer> count = count(name, parts, repartition, partitions);
                        count.ifPresent(topic::setNumberOfPartitions);
                        progress |= count.isPresent();
                    }
                }
            }
        }
        for (InternalTopicConfig topic : repartition.values()) {
            if (topic.numberOfPartitions().isEmpty()) {
                throw new IllegalArgumentException("repartition topic " + topic.name()
                        + " is fed only by itself, so its partition count is unknown; set the number of"
                        + " partitions explicitly");
            }
        }
        Cluster counts = cluster(parts, repartition, partitions);
        copartitionGroups.forEach(group -> new CopartitionedTopicsEnforcer("").enforce(group, repartition, counts));
        return repartition;
    }

    /** Returns the highest known partition count among the topic's inputs, or empty if none is known yet. */
    private static Optional<Integer> count(
            String topic,
            List<TopicsInfo> parts,
            Map<String, InternalTopicConfig> repartition,
            ToIntFunction<String> partitions) {
        int maxPartitions = 0;
        for (TopicsInfo writer : parts) {
            if (writer.sinkTopics.contains(topic)) {
                for (String input : writer.sourceTopics) {
                    maxPartitions = Math.max(
                            maxPartitions,
                            repartition.containsKey(input)
                                    ? repartition
                                            .get(input)
                                            .numberOfPartitions()
                                            .orElse(0)
                                    : partitions.applyAsInt(input));
                }
            }
        }
        return maxPartitions == 0 ? Optional.empty() : Optional.of(maxPartitions);
    }

    private static Cluster cluster(
            List<TopicsInfo> parts, Map<String, InternalTopicConfig> repartition, ToIntFunction<String> partitions) {
        Map<String, List<PartitionInfo>> progress = new HashMap<>();
        Node[] noNodes = {};
        for (TopicsInfo part : parts) {
            for (String topic : part.sourceTopics) {
                if (!repartition.containsKey(topic)) {
                    progress.put(
                            topic,
                            IntStream.range(0, partitions.applyAsInt(topic))
                                    .mapToObj(i -> new PartitionInfo(topic, i, null, noNodes, noNodes))
                                    .toList());
                }
            }
        }
        return new Cluster(
                null,
                List.of(),
                progress.values().stream().flatMap(List::stream).toList(),
                Set.of(),
                Set.of());
    }
}
