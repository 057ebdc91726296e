package io.millrace.hosted;

import io.millrace.hosted.store.Fields;
import io.millrace.hosted.store.StoreType;
import io.millrace.hosted.task.PatternSources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.internals.AutoOffsetResetStrategy;
import org.apache.kafka.streams.TopologyConfig.TaskConfig;
import org.apache.kafka.streams.errors.LogAndFailExceptionHandler;
import org.apache.kafka.streams.processor.FailOnInvalidTimestamp;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.ProcessorNode;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.processor.internals.SinkNode;
import org.apache.kafka.streams.processor.internals.SourceNode;
import org.apache.kafka.streams.processor.internals.StaticTopicNameExtractor;

/** Finds the features that a topology's sources, processors, stores and sinks use. */
final class TopologyFeatures {

    private static final String GLOBAL_STORE = "global store";
    private static final String NO_CHANGELOG = "store without a changelog";

    private final InternalTopologyBuilder builder;
    private final ProcessorTopology topology;
    private final List<Feature> features = new ArrayList<>();

    private TopologyFeatures(InternalTopologyBuilder builder, ProcessorTopology topology) {
        this.builder = builder;
        this.topology = topology;
    }

    /** Instantiates the processors and stores, but does not initialize them. */
    static List<Feature> of(InternalTopologyBuilder builder) {
        return of(builder, builder.buildTopology());
    }

    /** @param topology the whole topology, built by the builder */
    static List<Feature> of(InternalTopologyBuilder builder, ProcessorTopology topology) {
        TopologyFeatures found = new TopologyFeatures(builder, topology);
        found.addGlobalStores();
        found.topology.stateStores().forEach(found::addStore);
        found.topology.processors().forEach(found::addNode);
        found.addSubscriptions();
        return List.copyOf(found.features);
    }

    /** Returns whether the feature keeps state on the local disk that topics may no longer have. */
    static boolean needsLocalState(Feature feature) {
        return feature.name().equals(GLOBAL_STORE) || feature.name().equals(NO_CHANGELOG);
    }

    private void add(String name, String usage) {
        features.add(new Feature(name, usage));
    }

    private void addGlobalStores() {
        builder.globalStateStores().keySet().forEach(store -> add(GLOBAL_STORE, "its store " + store + " is global"));
    }

    private void addStore(StateStore store) {
        String subject = "its store " + store.name();
        String type = StoreType.of(store);
        add("store " + type, subject + " has the type " + type);
        String changelog = topology.storeToChangelogTopic().get(store.name());
        if (changelog == null) {
            add(NO_CHANGELOG, subject + " has no changelog");
        } else if (topology.storeNameToReprocessOnRestore()
                .getOrDefault(store.name(), Optional.empty())
                .isPresent()) {
            add("read-only store", subject + " is restored by reprocessing its topic");
        } else if (topology.source(changelog) != null) {
            addSourceChangelog(subject + " is restored from its source topic", topology.source(changelog));
        }
    }

    /** Restoration copies raw records, so it would neither skip those that processing skipped nor extract timestamps. */
    private void addSourceChangelog(String usage, SourceNode<?, ?> source) {
        String name = "source topic as changelog";
        add(name, usage);
        TaskConfig config = builder.topologyConfigs().getTaskConfig();
        if (!(config.deserializationExceptionHandler instanceof LogAndFailExceptionHandler)) {
            add(name + ", with skipped records", usage + ", and a deserialization exception handler may skip records");
        }
        Object extractor =
                source.timestampExtractor() != null ? source.timestampExtractor() : config.timestampExtractor;
        if (extractor.getClass() != FailOnInvalidTimestamp.class) {
            add(name + ", with a timestamp extractor", usage + ", which has a timestamp extractor");
        }
    }

    private void addNode(ProcessorNode<?, ?, ?, ?> node) {
        switch (node) {
            case SourceNode<?, ?> source -> {
                if (source.timestampExtractor() != null) {
                    add(
                            "source with a timestamp extractor",
                            "its source " + node.name() + " has a timestamp extractor");
                }
            }
            case SinkNode<?, ?> _ -> {
                if (Fields.get(node, "partitioner").isPresent()) {
                    add("sink with a partitioner", "its sink " + node.name() + " has a partitioner");
                }
                if (!(Fields.get(node, "topicExtractor").orElseThrow() instanceof StaticTopicNameExtractor)) {
                    add("sink with a topic name extractor", "its sink " + node.name() + " has a topic name extractor");
                }
            }
            default -> {
                String type = Fields.get(node, "processor")
                        .map(processor -> processorType(processor, "Processor"))
                        .orElseGet(() -> processorType(
                                Fields.get(node, "fixedKeyProcessor").orElseThrow(), "FixedKeyProcessor"));
                add("processor " + type, "its processor " + node.name() + " has the type " + type);
            }
        }
    }

    /** Returns the top-level class for one of Kafka's processors, and the interface for one of the program. */
    private static String processorType(Object processor, String api) {
        Class<?> type = processor.getClass().getNestHost();
        // A program may use Kafka's package names too, as Kafka's own examples do.
        boolean isKafkas = type.getName().startsWith("org.apache.kafka.streams.")
                && type.getClassLoader() == ProcessorNode.class.getClassLoader();
        return isKafkas ? type.getSimpleName() : "custom " + api;
    }

    private void addSubscriptions() {
        for (String pattern : builder.allSourcePatternStrings()) {
            add("source with a pattern", "it subscribes to the pattern " + pattern);
        }
        for (String pattern : PatternSources.withUnsupportedResetStrategy(builder)) {
            add(
                    "pattern with another reset strategy",
                    "the source of " + pattern + " has an offset reset strategy other than earliest or latest");
        }
        for (String topic : builder.fullSourceTopicNames()) {
            AutoOffsetResetStrategy reset = builder.offsetResetStrategy(topic);
            if (reset != null) {
                add(
                        "source with the reset strategy " + reset.name(),
                        "the source of " + topic + " has the offset reset strategy " + reset.name());
            }
        }
    }
}
