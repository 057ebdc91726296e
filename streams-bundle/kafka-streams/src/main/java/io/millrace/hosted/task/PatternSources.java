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

/** Sources of a topology that read all topics of a pattern. Kafka Streams learns which these are from its consumers, while it runs. */
public final class PatternSources {

    private PatternSources() {}

    /**
     * Tells a topology which topics there are.
     *
     * @param topics all that match {@link #pattern}
     * @return the topology, in which the name of a pattern that none matches stands for its topics: stores and steps behind it are part of it nevertheless
     * @throws org.apache.kafka.streams.errors.TopologyException if a topic matches two patterns
     */
    public static InternalTopologyBuilder match(InternalTopologyBuilder topology, Set<String> topics) {
        Nodes.subscribe(topology, topics);
        Map<String, List<String>> read = secret(topology, "nodeToSourceTopics");
        patterns(topology).forEach((source, pattern) -> {
            if (read.getOrDefault(source, List.of()).isEmpty()) {
                read.put(source, List.of(pattern.pattern()));
            }
        });
        return topology;
    }

    /** Which topics match; empty if no source has a pattern. Those are left out that hold the job's own state and repartitioned records. */
    public static Optional<Predicate<String>> pattern(InternalTopologyBuilder topology, String job) {
        Collection<Pattern> patterns = List.copyOf(patterns(topology).values());
        if (patterns.isEmpty()) {
            return Optional.empty();
        }
        // A consumer knows nothing of a pattern's flags, so that both have to match.
        Pattern subscription = Nodes.subscription(topology);
        return Optional.of(topic -> subscription.matcher(topic).matches() && patterns.stream().anyMatch(pattern -> pattern.matcher(topic).matches())
                && !(topic.startsWith(job + "-") && (topic.endsWith("-changelog") || topic.endsWith("-repartition"))));
    }

    /**
     * What has to match a pattern before the topology can run. Other sources are read meanwhile, unless somebody has to know how many partitions the topics have.
     *
     * @param topology   with the topics that there are
     * @param partitions of a topic; empty if there is none of that name
     */
    public static Optional<String> lacks(InternalTopologyBuilder topology, Function<String, OptionalInt> partitions) {
        Collection<TopicsInfo> parts = topology.subtopologyToTopicsInfo().values();
        Set<String> sizedByInputs = new HashSet<>();
        parts.forEach(part -> part.repartitionSourceTopics.values().stream().filter(topic -> topic.numberOfPartitions().isEmpty()).map(InternalTopicConfig::name)
                .forEach(sizedByInputs::add));
        Set<String> idle = new TreeSet<>();
        boolean isNeeded = false;
        boolean isAnyRead = false;
        for (TopicsInfo part : parts) {
            if (part.repartitionSourceTopics.isEmpty() && part.sourceTopics.stream().allMatch(topic -> partitions.apply(topic).isEmpty())) {
                idle.addAll(part.sourceTopics);
                isNeeded |= !Collections.disjoint(part.sinkTopics, sizedByInputs);
            } else {
                isAnyRead |= part.sourceTopics.size() > part.repartitionSourceTopics.size();
            }
        }
        return idle.isEmpty() || isAnyRead && !isNeeded ? Optional.empty() : Optional.of("waits for a topic that matches " + String.join(" or ", idle));
    }

    /** Patterns whose topics are begun neither at their first record nor at their last. */
    public static List<String> withOtherBeginnings(InternalTopologyBuilder topology) {
        List<String> found = new ArrayList<>();
        PatternSources.<Set<Pattern>>secret(topology, "noneResetPatterns").forEach(pattern -> found.add(pattern.pattern()));
        PatternSources.<Map<Pattern, ?>>secret(topology, "durationResetPatterns").keySet().forEach(pattern -> found.add(pattern.pattern()));
        return found;
    }

    /** By the names of their sources. */
    private static Map<String, Pattern> patterns(InternalTopologyBuilder topology) {
        return secret(topology, "nodeToSourcePatterns");
    }

    @SuppressWarnings("unchecked")
    private static <T> T secret(InternalTopologyBuilder topology, String name) {
        try {
            Field field = InternalTopologyBuilder.class.getDeclaredField(name);
            field.setAccessible(true);
            return (T) field.get(topology);
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of Kafka Streams keeps its sources in another way", changed);
        }
    }
}
