package io.millrace.hosted;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;

/** Applies {@code supported-features.txt} to the topology and settings of one of Kafka's tests. */
public final class UnsupportedFeatures {

    /**
     * Kafka's test fixtures set these for most tests. The first two affect only metrics. The effect of the others shows
     * in the types of the stores, which are checked.
     */
    private static final Set<String> IGNORED_SETTINGS =
            Set.of("metrics.recording.level", "built.in.metrics.version", "dsl.store.format", "default.dsl.store");

    /** The tests' own processors are in Kafka's packages, so their names look like those of the DSL's. */
    private static final Pattern TEST_PROCESSOR = Pattern.compile("processor \\w+Test");

    private UnsupportedFeatures() {}

    /**
     * Returns the first feature that would make a job run on Kafka Streams. A store without a changelog is accepted,
     * because that matters only at a restart, and the test driver never restarts.
     */
    public static Optional<String> first(InternalTopologyBuilder builder, ProcessorTopology topology) {
        Map<String, String> settings = new HashMap<>();
        builder.topologyConfigs().applicationConfigs.originals().forEach((key, value) -> settings.put(key, "" + value));
        settings.keySet().removeAll(IGNORED_SETTINGS);
        return Stream.concat(
                        TopologyFeatures.of(builder, topology).stream(),
                        SettingFeatures.of(new Settings("test", settings)).stream())
                .filter(feature -> !feature.isSupported())
                .map(Feature::name)
                .filter(name -> !TEST_PROCESSOR.matcher(name).matches() && !name.equals("store without a changelog"))
                .findFirst();
    }
}
