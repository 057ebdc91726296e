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
 * Which engine runs a topology.
 *
 * @param isOwn  whether it is the platform's
 * @param reason if it is not; empty if nothing else was to be expected
 */
record Choice(boolean isOwn, String reason) {

    static final String KEY = "engine";
    private static final String HOSTED = "kafka-streams";
    /** Only Kafka's clients do what these say. Each may have the name of a client before it. */
    private static final List<String> OF_CLIENTS = List.of("interceptor.classes", "metric.reporters", "compression.type", "partitioner.class", "max.request.size",
            "default.client.supplier", "exclude.internal.topics");
    /** Up to which number the platform's engine takes a setting, from 1 on. */
    private static final Map<String, Integer> MOST = Map.of("commit.interval.ms", 60_000, "num.stream.threads", 64);

    /** @throws PluginException if the user asks for what there is not, or for what cannot be */
    static Choice of(Settings settings, InternalTopologyBuilder topology) throws PluginException {
        String asked = settings.values().getOrDefault(KEY, "auto");
        return switch (asked) {
            case "auto" -> obstacle(settings, topology).map(obstacle -> new Choice(false, ", because " + obstacle)).orElse(new Choice(true, ""));
            case HOSTED -> new Choice(false, ", as the job's config asks for");
            case FlowProgram.ENGINE -> {
                Optional<String> obstacle = obstacle(settings, topology);
                if (obstacle.isPresent()) {
                    throw new PluginException("job " + settings.job() + " asks for the engine " + FlowProgram.ENGINE + ", which cannot run it, because "
                            + obstacle.get() + "; take " + KEY + " out of its config");
                }
                yield new Choice(true, "");
            }
            default -> throw new PluginException("job " + settings.job() + ": " + KEY + " is \"" + asked + "\"; it should be auto, " + FlowProgram.ENGINE + " or "
                    + HOSTED);
        };
    }

    /** What only Kafka Streams itself can do. */
    private static Optional<String> obstacle(Settings settings, InternalTopologyBuilder topology) {
        for (String pattern : PatternSources.withOtherBeginnings(topology)) {
            return Optional.of("the source of " + pattern + " begins to read neither at the first record nor at the last");
        }
        for (String topic : topology.fullSourceTopicNames()) {
            AutoOffsetResetStrategy reset = topology.offsetResetStrategy(topic);
            if (reset != null && reset != AutoOffsetResetStrategy.EARLIEST && reset != AutoOffsetResetStrategy.LATEST) {
                return Optional.of("the source of " + topic + " begins to read " + reset);
            }
        }
        return settings.values().entrySet().stream().sorted(Map.Entry.comparingByKey()).filter(setting -> isHosted(setting.getKey(), setting.getValue())).findFirst()
                .map(setting -> "its config has " + setting.getKey() + "=" + setting.getValue());
    }

    private static boolean isHosted(String key, String value) {
        if (key.equals("max.task.idle.ms")) {
            return !value.strip().equals("0");
        }
        if (key.endsWith("auto.offset.reset")) {
            return !List.of("earliest", "latest").contains(value.strip());
        }
        if (MOST.containsKey(key)) {
            return !value.strip().matches("[1-9]\\d{0,8}") || Integer.parseInt(value.strip()) > MOST.get(key);
        }
        return OF_CLIENTS.stream().anyMatch(one -> key.equals(one) || key.endsWith("." + one) && !key.startsWith("topic."));
    }

    /** For people. */
    String line() {
        return "Engine: " + (isOwn ? FlowProgram.ENGINE : HOSTED + reason);
    }
}
