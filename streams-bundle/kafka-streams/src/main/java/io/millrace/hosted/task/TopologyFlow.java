package io.millrace.hosted.task;

import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.store.HeapBudget;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.InternalTopic;
import io.millrace.streams.flow.Kept;
import io.millrace.streams.flow.Layout;
import io.millrace.streams.flow.Part;
import io.millrace.streams.flow.Tasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.internals.AutoOffsetResetStrategy;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.internals.InternalTopicConfig;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder.TopicsInfo;
import org.apache.kafka.streams.processor.internals.Nodes;

/** Adapts a Kafka Streams topology to Millrace's engine. */
public final class TopologyFlow implements Flow {

    /** The services that the flow needs from the program that defines the topology. */
    public interface Source {

        /**
         * Cleans up after earlier attempts, on the broker and in the state directory.
         *
         * @return the size in bytes of the task state that was in the directory
         */
        long clear();

        /** Returns the scope that must be open while the program's code runs. */
        PluginScope scope();

        /**
         * Returns a new builder, ready to build. Each attempt needs its own, because it creates processors and stores.
         */
        InternalTopologyBuilder builder();

        /** Returns whether the program wants no records processed and no punctuators run for now. */
        default boolean isPaused() {
            return false;
        }

        /** @param topology the topology, subscribed to the existing topics */
        Optional<String> waitReason(InternalTopologyBuilder topology, Function<String, OptionalInt> partitions);
    }

    private final StreamsConfig config;
    private final InternalTopologyBuilder builder;
    private final Map<String, String> internalTopics;
    private final HeapAccount heap;
    private final Source source;
    private final Optional<Predicate<String>> pattern;
    /** The topics that match the pattern. */
    private final Set<String> matching;

    private final List<Integer> nodeGroupIds = new ArrayList<>();
    private final List<Part> parts = new ArrayList<>();

    /**
     * @param builder        a builder that is only inspected and never used to create tasks
     * @param internalTopics a description of each internal topic, by name
     * @param budget         the heap budget for the state of all jobs
     */
    public TopologyFlow(
            StreamsConfig config,
            InternalTopologyBuilder builder,
            Map<String, String> internalTopics,
            HeapBudget budget,
            Source source) {
        this(
                config,
                builder,
                Map.copyOf(internalTopics),
                new HeapAccount(budget),
                source,
                PatternSources.pattern(builder, config.getString(StreamsConfig.APPLICATION_ID_CONFIG)),
                Set.of());
    }

    private TopologyFlow(
            StreamsConfig config,
            InternalTopologyBuilder builder,
            Map<String, String> internalTopics,
            HeapAccount heap,
            Source source,
            Optional<Predicate<String>> pattern,
            Set<String> matching) {
        this.config = config;
        this.builder = builder;
        this.internalTopics = internalTopics;
        this.heap = heap;
        this.source = source;
        this.pattern = pattern;
        this.matching = matching;
        Set<String> repartition = new HashSet<>();
        builder.subtopologyToTopicsInfo()
                .values()
                .forEach(topics -> repartition.addAll(topics.repartitionSourceTopics.keySet()));
        builder.subtopologyToTopicsInfo().forEach((part, topics) -> {
            Set<String> written = new HashSet<>(topics.sinkTopics);
            written.retainAll(repartition);
            Set<String> changelogs = new HashSet<>(topics.stateChangelogTopics.keySet());
            changelogs.removeAll(topics.sourceTopics);
            nodeGroupIds.add(Nodes.nodeGroupId(part));
            parts.add(new Part(topics.sourceTopics, changelogs, written));
        });
    }

    @Override
    public Optional<Predicate<String>> pattern() {
        return pattern;
    }

    @Override
    public Flow among(Set<String> topics) {
        if (matching.equals(topics)) {
            return this;
        }
        try (var _ = source.scope()) {
            InternalTopologyBuilder matched = PatternSources.match(source.builder(), topics);
            // The builder knows its changelog topics only after this call.
            matched.buildTopology();
            return new TopologyFlow(config, matched, internalTopics, heap, source, pattern, Set.copyOf(topics));
        }
    }

    @Override
    public List<Part> parts() {
        return List.copyOf(parts);
    }

    @Override
    public Kept kept() {
        return new Kept(internalTopics, Map.of(), true);
    }

    @Override
    public Optional<String> lacks(Function<String, OptionalInt> partitions) {
        return source.waitReason(builder, partitions);
    }

    @Override
    public Layout layout(ToIntFunction<String> partitions) {
        List<TopicsInfo> topics = List.copyOf(builder.subtopologyToTopicsInfo().values());
        // The placeholder of an unmatched pattern takes no part in co-partitioning.
        List<Set<String>> copartitionGroups = builder.copartitionGroups().stream()
                .map(group -> group.stream()
                        .filter(topic -> internalTopics.containsKey(topic) || partitions.applyAsInt(topic) > 0)
                        .collect(Collectors.toSet()))
                .toList();
        Map<String, InternalTopicConfig> repartition = RepartitionCounts.compute(topics, copartitionGroups, partitions);
        Map<String, String> defaults = new HashMap<>();
        config.originalsWithPrefix(StreamsConfig.TOPIC_PREFIX)
                .forEach((key, value) -> defaults.put(key, String.valueOf(value)));
        long additionalRetentionMs =
                config.getLong(StreamsConfig.WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG);
        List<InternalTopic> internal = new ArrayList<>();
        repartition.forEach((name, topic) -> internal.add(new InternalTopic(
                name, topic.numberOfPartitions().orElseThrow(), topic.properties(defaults, additionalRetentionMs))));
        List<Integer> tasks = new ArrayList<>();
        for (TopicsInfo part : topics) {
            int count = part.sourceTopics.stream()
                    .mapToInt(topic -> repartition.containsKey(topic)
                            ? repartition.get(topic).numberOfPartitions().orElseThrow()
                            : partitions.applyAsInt(topic))
                    .max()
                    .orElse(0);
            tasks.add(count);
            if (count > 0) {
                part.nonSourceChangelogTopics()
                        .forEach(topic -> internal.add(new InternalTopic(
                                topic.name(), count, topic.properties(defaults, additionalRetentionMs))));
            }
        }
        return new Layout(tasks, internal);
    }

    @Override
    public boolean beginsAtEnd(String topic) {
        if (internalTopics.containsKey(topic)) {
            return false;
        }
        AutoOffsetResetStrategy strategy = builder.offsetResetStrategy(topic);
        return strategy == null
                ? "latest".equals(config.getMainConsumerConfigs("", "", 0).get(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG))
                : strategy == AutoOffsetResetStrategy.LATEST;
    }

    @Override
    public boolean isToProve() {
        return true;
    }

    @Override
    public boolean holdsBackInput() {
        return source.isPaused();
    }

    /** The default {@code max.poll.interval.ms}, which is the limit in Kafka Streams. */
    @Override
    public Duration maxProcessingTime() {
        return Duration.ofMinutes(5);
    }

    @Override
    public Set<String> stores() {
        return Set.copyOf(builder.allStateStoreNames());
    }

    @Override
    public Tasks begin(ToIntFunction<String> partitions) {
        heap.considerPreviousSize(source.clear());
        int count =
                layout(partitions).tasks().stream().mapToInt(Integer::intValue).sum();
        try (var _ = source.scope()) {
            return new TopologyTasks(
                    config, PatternSources.match(source.builder(), matching), source, nodeGroupIds, count, heap);
        }
    }
}
