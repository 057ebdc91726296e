package io.millrace.connect.herder;

import io.millrace.connect.catalog.Provided;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.Secrets;
import io.millrace.connect.sink.SinkGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a connector's configuration says about the systems that it reads and writes. Holds nothing of a plugin.
 *
 * @param databases from the optional method {@code List<String> connectorDatabases(Map<String, String> config)}
 * @param group a sink's consumer group; empty if it is on another cluster, or unknown
 */
record ConnectorEndpoints(
        List<String> databases,
        List<String> topics,
        Optional<Pattern> topicPattern,
        Optional<String> deadLetterTopic,
        Optional<String> group) {

    static final Duration HOOK_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(ConnectorEndpoints.class);
    private static final String DATABASES = "connectorDatabases";

    /** May block, because it resolves variables. What cannot be determined is left out; the connector reports why. */
    static ConnectorEndpoints of(Map<String, String> stored, Node node) throws InterruptedException {
        Map<String, String> config = stored;
        List<String> databases = List.of();
        try {
            Optional<ConnectorHooks.Target> target = ConnectorHooks.find(stored, node);
            if (target.isPresent()) {
                config = target.get().config();
                databases = databases(target.get().entry().provided(), config);
            }
        } catch (RuntimeException e) {
            LOG.debug("cannot name the databases of connector {}: {}", stored.get(ConnectorConfig.NAME), e.toString());
        }
        return new ConnectorEndpoints(
                databases,
                Stream.of(setting(config, ConnectorConfig.TOPICS).orElse("").split(",", -1))
                        .map(String::strip)
                        .filter(topic -> !topic.isEmpty())
                        .distinct()
                        .toList(),
                setting(config, ConnectorConfig.TOPICS_REGEX).flatMap(ConnectorEndpoints::pattern),
                setting(config, ConnectorConfig.DLQ_TOPIC),
                setting(config, "consumer.override.bootstrap.servers").isPresent()
                        ? Optional.empty()
                        : Optional.of(SinkGroup.of(config.get(ConnectorConfig.NAME), config)));
    }

    /** Creates no instance of a class that lacks the method. */
    private static List<String> databases(Provided provided, Map<String, String> config) throws InterruptedException {
        try {
            provided.besides(provided.className()).getMethod(DATABASES, Map.class);
        } catch (NoSuchMethodException | LinkageError _) {
            return List.of();
        }
        return ConnectorHooks.call(DATABASES, provided, HOOK_TIMEOUT, DATABASES, config)
                                .orElse(null)
                        instanceof List<?> names
                ? names.stream().map(name -> Secrets.mask(String.valueOf(name))).toList()
                : List.of();
    }

    private static Optional<String> setting(Map<String, String> config, String key) {
        return Optional.ofNullable(config.get(key)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static Optional<Pattern> pattern(String regex) {
        try {
            return Optional.of(Pattern.compile(regex));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
