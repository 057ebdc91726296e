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

/** How many partitions repartition topics get: as many as the widest input of the parts that write them, unless they ask for a number or are joined. */
final class RepartitionCounts {

    private RepartitionCounts() {}

    /**
     * @param together groups of topics that have to have the same number of partitions
     * @return all repartition topics by name, with their numbers set
     * @throws IllegalArgumentException if that cannot be
     */
    static Map<String, InternalTopicConfig> settle(List<TopicsInfo> parts, Collection<Set<String>> together, ToIntFunction<String> partitions) {
        Map<String, InternalTopicConfig> repartition = new TreeMap<>();
        parts.forEach(part -> repartition.putAll(part.repartitionSourceTopics));
        boolean found = true;
        while (found) {
            found = false;
            // In Kafka Streams' order, which decides where topics feed each other.
            for (TopicsInfo part : parts) {
                for (String name : part.repartitionSourceTopics.keySet()) {
                    InternalTopicConfig topic = repartition.get(name);
                    if (topic.numberOfPartitions().isEmpty()) {
                        Optional<Integer> count = count(name, parts, repartition, partitions);
                        count.ifPresent(topic::setNumberOfPartitions);
                        found |= count.isPresent();
                    }
                }
            }
        }
        for (InternalTopicConfig topic : repartition.values()) {
            if (topic.numberOfPartitions().isEmpty()) {
                throw new IllegalArgumentException("repartition topic " + topic.name() + " gets its records from itself; give it a number of partitions");
            }
        }
        Cluster counts = cluster(parts, repartition, partitions);
        together.forEach(group -> new CopartitionedTopicsEnforcer("").enforce(group, repartition, counts));
        return repartition;
    }

    /** Of the inputs whose number is known: topics may feed each other. Empty if there is none. */
    private static Optional<Integer> count(String topic, List<TopicsInfo> parts, Map<String, InternalTopicConfig> repartition, ToIntFunction<String> partitions) {
        int widest = 0;
        for (TopicsInfo writer : parts) {
            if (writer.sinkTopics.contains(topic)) {
                for (String input : writer.sourceTopics) {
                    widest = Math.max(widest, repartition.containsKey(input) ? repartition.get(input).numberOfPartitions().orElse(0) : partitions.applyAsInt(input));
                }
            }
        }
        return widest == 0 ? Optional.empty() : Optional.of(widest);
    }

    private static Cluster cluster(List<TopicsInfo> parts, Map<String, InternalTopicConfig> repartition, ToIntFunction<String> partitions) {
        Map<String, List<PartitionInfo>> found = new HashMap<>();
        Node[] nobody = {};
        for (TopicsInfo part : parts) {
            for (String topic : part.sourceTopics) {
                if (!repartition.containsKey(topic)) {
                    found.put(topic, IntStream.range(0, partitions.applyAsInt(topic)).mapToObj(i -> new PartitionInfo(topic, i, null, nobody, nobody)).toList());
                }
            }
        }
        return new Cluster(null, List.of(), found.values().stream().flatMap(List::stream).toList(), Set.of(), Set.of());
    }
}
