package io.millrace.hosted;

import io.millrace.api.plugin.PluginException;
import io.millrace.hosted.task.PatternSources;
import io.millrace.streams.flow.FlowProgram;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.internals.AutoOffsetResetStrategy;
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
    /** Settings that only Kafka's own clients implement. Each may have a client prefix such as {@code producer.}. */
    private static final List<String> CLIENT_ONLY_SETTINGS = List.of(
            "interceptor.classes",
            "metric.reporters",
            "compression.type",
            "partitioner.class",
            "max.request.size",
            "default.client.supplier",
            "exclude.internal.topics");
    /** The maximum value of each setting that Millrace's engine supports. The minimum is 1. */
    private static final Map<String, Integer> MAX_VALUES =
            Map.of("commit.interval.ms", 60_000, "num.stream.threads", 64);

    /** @throws PluginException if the configured engine is unknown or cannot run the topology */
    static EngineChoice of(Settings settings, InternalTopologyBuilder topology) throws PluginException {
        String configured = settings.values().getOrDefault(SETTING, "auto");
        return switch (configured) {
            case "auto" ->
                unsupportedFeature(settings, topology)
                        .map(unsupported -> new EngineChoice(false, ", because " + unsupported))
                        .orElse(new EngineChoice(true, ""));
            case KAFKA_STREAMS -> new EngineChoice(false, ", as set in the job's config");
            case FlowProgram.ENGINE -> {
                Optional<String> unsupported = unsupportedFeature(settings, topology);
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

    /** Describes the first feature that only Kafka Streams itself supports, or returns empty if none is used. */
    private static Optional<String> unsupportedFeature(Settings settings, InternalTopologyBuilder topology) {
        for (String pattern : PatternSources.withUnsupportedResetStrategy(topology)) {
            return Optional.of(
                    "the source of " + pattern + " has an offset reset strategy other than earliest or latest");
        }
        for (String topic : topology.fullSourceTopicNames()) {
            AutoOffsetResetStrategy reset = topology.offsetResetStrategy(topic);
            if (reset != null && reset != AutoOffsetResetStrategy.EARLIEST && reset != AutoOffsetResetStrategy.LATEST) {
                return Optional.of("the source of " + topic + " has the offset reset strategy " + reset);
            }
        }
        return settings.values().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .filter(setting -> requiresKafkaStreams(setting.getKey(), setting.getValue()))
                .findFirst()
                .map(setting -> "its config has " + setting.getKey() + "=" + setting.getValue());
    }

    private static boolean requiresKafkaStreams(String key, String value) {
        if (key.equals("max.task.idle.ms")) {
            return !value.strip().equals("0");
        }
        if (key.endsWith("auto.offset.reset")) {
            return !List.of("earliest", "latest").contains(value.strip());
        }
        if (MAX_VALUES.containsKey(key)) {
            return !value.strip().matches("[1-9]\\d{0,8}") || Integer.parseInt(value.strip()) > MAX_VALUES.get(key);
        }
        return CLIENT_ONLY_SETTINGS.stream()
                .anyMatch(name -> key.equals(name) || key.endsWith("." + name) && !key.startsWith("topic."));
    }

    /** Returns the first line of the job's plan. */
    String describe() {
        return "Engine: " + (isMillrace ? FlowProgram.ENGINE : KAFKA_STREAMS + reason);
    }
}
