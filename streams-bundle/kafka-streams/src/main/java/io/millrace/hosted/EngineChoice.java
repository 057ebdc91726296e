package io.millrace.hosted;

import io.millrace.api.plugin.PluginException;
import io.millrace.streams.flow.FlowProgram;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;

/**
 * The engine that runs a topology: Millrace's or Kafka Streams itself.
 *
 * @param isMillrace whether Millrace's engine runs it
 * @param reason     why Kafka Streams runs it; empty for Millrace's engine
 */
record EngineChoice(boolean isMillrace, String reason) {

    static final String SETTING = "engine";
    private static final String KAFKA_STREAMS = "kafka-streams";

    /** @throws PluginException if the configured engine is unknown or cannot run the topology */
    static EngineChoice of(Settings settings, List<Feature> features) throws PluginException {
        String configured = settings.values().getOrDefault(SETTING, "auto");
        return switch (configured) {
            case "auto" ->
                unsupportedFeature(features)
                        .map(unsupported -> new EngineChoice(false, ", because " + unsupported))
                        .orElse(new EngineChoice(true, ""));
            case KAFKA_STREAMS -> new EngineChoice(false, ", as set in the job's config");
            case FlowProgram.ENGINE -> {
                Optional<String> unsupported = unsupportedFeature(features);
                if (unsupported.isPresent()) {
                    throw new PluginException("job " + settings.job() + " is configured for the engine "
                            + FlowProgram.ENGINE + ", which cannot run it because " + unsupported.get()
                            + "; remove the setting " + SETTING + " from its config");
                }
                yield new EngineChoice(true, "");
            }
            default ->
                throw new PluginException("job " + settings.job() + ": " + SETTING + " is \"" + configured
                        + "\"; it must be auto, " + FlowProgram.ENGINE + " or " + KAFKA_STREAMS);
        };
    }

    /** Describes how the job uses the first feature that is not on the list of Millrace's engine. */
    private static Optional<String> unsupportedFeature(List<Feature> features) {
        return features.stream()
                .filter(feature -> !feature.isSupported())
                .findFirst()
                .map(Feature::usage);
    }

    /** Returns all features that a job uses. */
    static List<Feature> features(Settings settings, InternalTopologyBuilder topology) {
        return Stream.concat(TopologyFeatures.of(topology).stream(), SettingFeatures.of(settings).stream())
                .toList();
    }

    /** Returns the first line of the job's plan. */
    String describe() {
        return "Engine: " + (isMillrace ? FlowProgram.ENGINE : KAFKA_STREAMS + reason);
    }
}
