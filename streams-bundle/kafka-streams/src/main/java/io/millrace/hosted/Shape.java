package io.millrace.hosted;

import io.millrace.hosted.task.PatternSources;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyDescription;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder.TopicsInfo;

/**
 * What a topology reads and keeps.
 *
 * @param inputs   topics that others make
 * @param together groups of them whose partitions are joined one with one
 * @param kept     internal topics, by name, and what is in them
 * @param builder  what it was all taken from
 */
record Shape(Set<String> inputs, Collection<Set<String>> together, Map<String, String> kept, TopologyDescription description, InternalTopologyBuilder builder) {

    static Shape of(Topology topology, StreamsConfig config) throws ReflectiveOperationException {
        TopologyDescription description = topology.describe();
        InternalTopologyBuilder builder = PatternSources.match(builder(topology).rewriteTopology(config), Set.of());
        // Only then does it know its changelogs.
        builder.buildTopology();
        return of(description, builder);
    }

    private static Shape of(TopologyDescription description, InternalTopologyBuilder builder) {
        Set<String> inputs = new TreeSet<>();
        Map<String, String> kept = new TreeMap<>();
        description.globalStores().forEach(store -> inputs.addAll(store.source().topicSet()));
        for (TopicsInfo part : builder.subtopologyToTopicsInfo().values()) {
            inputs.addAll(part.sourceTopics);
            part.repartitionSourceTopics.keySet().forEach(topic -> kept.put(topic, "repartition topic " + topic));
            part.stateChangelogTopics.forEach((topic, settings) -> kept.put(topic, settings.getClass().getSimpleName().startsWith("Windowed")
                    ? "window store of " + topic : "store of " + topic));
        }
        // A source topic that serves as a changelog is still an input.
        builder.subtopologyToTopicsInfo().values().forEach(part -> inputs.removeAll(part.repartitionSourceTopics.keySet()));
        // Those that no topic matches.
        builder.allSourcePatternStrings().forEach(inputs::remove);
        List<Set<String>> together = new ArrayList<>();
        for (Set<String> group : builder.copartitionGroups()) {
            Set<String> given = new TreeSet<>(group);
            given.retainAll(inputs);
            together.add(given);
        }
        return new Shape(inputs, together, kept, description, builder);
    }

    /** Kafka Streams tells nobody which topics have to have the same number of partitions until it runs, and then it ends if they do not. */
    static InternalTopologyBuilder builder(Topology topology) throws ReflectiveOperationException {
        Field builder = Topology.class.getDeclaredField("internalTopologyBuilder");
        builder.setAccessible(true);
        return (InternalTopologyBuilder) builder.get(topology);
    }

    /** With the topics that sources with patterns read now. @param matched the same topology, with them */
    Shape among(InternalTopologyBuilder matched) {
        return of(description, matched);
    }

    /** @param partitions of a topic; empty if there is none of that name */
    Optional<String> lacks(Function<String, OptionalInt> partitions) {
        Set<String> missing = new TreeSet<>();
        inputs.stream().filter(topic -> partitions.apply(topic).isEmpty()).forEach(missing::add);
        if (!missing.isEmpty()) {
            return Optional.of("waits for the topics " + missing + " to exist");
        }
        for (Set<String> group : together) {
            Map<String, Integer> counts = new TreeMap<>();
            group.forEach(topic -> partitions.apply(topic).ifPresent(count -> counts.put(topic, count)));
            if (new HashSet<>(counts.values()).size() > 1) {
                return Optional.of("waits for its joined topics to have the same number of partitions; they have " + counts);
            }
        }
        return PatternSources.waitReason(builder, partitions);
    }

    /** Topics of others that it writes to; those that a record chooses are not known. */
    Set<String> outputs() {
        Set<String> outputs = new TreeSet<>();
        // Unlike the description, these have the job's name before the names of internal topics.
        builder.subtopologyToTopicsInfo().values().forEach(part -> outputs.addAll(part.sinkTopics));
        outputs.removeAll(internalTopics());
        return outputs;
    }

    Set<String> internalTopics() {
        Set<String> internal = new TreeSet<>(kept.keySet());
        internal.removeAll(inputs);
        return internal;
    }

    /** New state is made as it is needed; what is there must find its place. @return why {@code candidate} has none for it; empty if it has */
    Optional<String> problem(Shape candidate) {
        Map<String, String> gone = new TreeMap<>(kept);
        gone.entrySet().removeAll(candidate.kept.entrySet());
        if (gone.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> fresh = new TreeMap<>(candidate.kept);
        fresh.entrySet().removeAll(kept.entrySet());
        return Optional.of("its state is incompatible: it had " + gone.values() + " and would have " + fresh.values());
    }
}
