package io.millrace.hosted.task;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.streams.processor.internals.InternalTopicConfig;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder.TopicsInfo;
import org.apache.kafka.streams.processor.internals.Nodes;

/** Resolves a topology's pattern subscriptions. Kafka Streams itself resolves them at run time in its consumers. */
public final class PatternSources {

    private PatternSources() {}

    /**
     * Subscribes the topology's pattern sources to the given topics. A pattern without a match gets its own text as a
     * placeholder topic, so that the stores and processors downstream remain part of the topology.
     *
     * @param topics all topics that match {@link #pattern}
     * @return the same topology
     * @throws org.apache.kafka.streams.errors.TopologyException if a topic matches two patterns
     */
    public static InternalTopologyBuilder match(InternalTopologyBuilder topology, Set<String> topics) {
        Nodes.subscribe(topology, topics);
        Map<String, List<String>> sourceTopics = readField(topology, "nodeToSourceTopics");
        patterns(topology).forEach((source, pattern) -> {
            if (sourceTopics.getOrDefault(source, List.of()).isEmpty()) {
                sourceTopics.put(source, List.of(pattern.pattern()));
            }
        });
        return topology;
    }

    /** Undoes {@link #match}, for a topology that cannot be rebuilt. */
    public static void unmatch(InternalTopologyBuilder topology) {
        if (!patterns(topology).isEmpty()) {
            Nodes.subscribe(topology, Set.of());
            Map<String, List<String>> sourceTopics = readField(topology, "nodeToSourceTopics");
            sourceTopics.keySet().removeAll(patterns(topology).keySet());
        }
    }

    /**
     * Returns a filter for matching topics, or empty if no source has a pattern. The job's internal topics never match.
     */
    public static Optional<Predicate<String>> pattern(InternalTopologyBuilder topology, String job) {
        Collection<Pattern> patterns = List.copyOf(patterns(topology).values());
        if (patterns.isEmpty()) {
            return Optional.empty();
        }
        // A consumer's subscription ignores the pattern's flags, so a topic must match both forms.
        Pattern subscription = Nodes.subscription(topology);
        return Optional.of(topic -> subscription.matcher(topic).matches()
                && patterns.stream().anyMatch(pattern -> pattern.matcher(topic).matches())
                && !(topic.startsWith(job + "-") && (topic.endsWith("-changelog") || topic.endsWith("-repartition"))));
    }

    /**
     * Describes the patterns that need a matching topic before the topology can run. An unmatched pattern blocks the
     * job
     * only if no other source has a topic, or if a repartition topic takes its partition count from that pattern.
     *
     * @param topology   the topology, subscribed to the existing topics
     * @param partitions returns a topic's partition count, or empty if the topic does not exist
     */
    public static Optional<String> waitReason(
            InternalTopologyBuilder topology, Function<String, OptionalInt> partitions) {
        Collection<TopicsInfo> parts = topology.subtopologyToTopicsInfo().values();
        Set<String> sizedByInputs = new HashSet<>();
        parts.forEach(part -> part.repartitionSourceTopics.values().stream()
                .filter(topic -> topic.numberOfPartitions().isEmpty())
                .map(InternalTopicConfig::name)
                .forEach(sizedByInputs::add));
        Set<String> unmatched = new TreeSet<>();
        boolean isNeeded = false;
        boolean isAnyRead = false;
        for (TopicsInfo part : parts) {
            if (part.repartitionSourceTopics.isEmpty()
                    && part.sourceTopics.stream()
                            .allMatch(topic -> partitions.apply(topic).isEmpty())) {
                unmatched.addAll(part.sourceTopics);
                isNeeded |= !Collections.disjoint(part.sinkTopics, sizedByInputs);
            } else {
                isAnyRead |= part.sourceTopics.size() > part.repartitionSourceTopics.size();
            }
        }
        return unmatched.isEmpty() || isAnyRead && !isNeeded
                ? Optional.empty()
                : Optional.of("waits for a topic that matches " + String.join(" or ", unmatched));
    }

    /** Returns the patterns whose offset reset strategy is neither earliest nor latest. */
    public static List<String> withUnsupportedResetStrategy(InternalTopologyBuilder topology) {
        List<String> found = new ArrayList<>();
        PatternSources.<Set<Pattern>>readField(topology, "noneResetPatterns")
                .forEach(pattern -> found.add(pattern.pattern()));
        PatternSources.<Map<Pattern, ?>>readField(topology, "durationResetPatterns")
                .keySet()
                .forEach(pattern -> found.add(pattern.pattern()));
        return found;
    }

    /** Returns the patterns by source node name. */
    private static Map<String, Pattern> patterns(InternalTopologyBuilder topology) {
        return readField(topology, "nodeToSourcePatterns");
    }

    @SuppressWarnings("unchecked")
    private static <T> T readField(InternalTopologyBuilder topology, String name) {
        try {
            Field field = InternalTopologyBuilder.class.getDeclaredField(name);
            field.setAccessible(true);
            return (T) field.get(topology);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "unsupported version of Kafka Streams: cannot read InternalTopologyBuilder." + name, e);
        }
    }
}
