package io.millrace.connect.sink;

import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.task.TaskSetup;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;

/** How the tasks of a sink connector share its topics: as the members of a consumer group. */
public final class SinkGroup {

    private static final Pattern INSTANCE = Pattern.compile("[a-zA-Z0-9._-]{1,249}");

    private SinkGroup() {}

    /** The group's id. */
    public static String of(String connector, ConnectorConfig config) {
        return of(connector, config.values());
    }

    public static String of(String connector, Map<String, String> config) {
        return String.valueOf(config.getOrDefault("consumer.override.group.id", "connect-" + connector));
    }

    /** A task's consumer, which {@link #join}s. */
    static SinkConsumer consumer(TaskSetup setup) {
        return setup.clients().consumer("connector-consumer-" + setup.id(), settings(setup), SinkConsumer::new);
    }

    static Map<String, Object> settings(TaskSetup setup) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("group.id", of(setup.id().connector(), setup.config()));
        // Sources write in transactions by default; what one of them takes back must not be delivered.
        settings.put("isolation.level", "read_committed");
        settings.put("max.poll.records", 2_000);
        // A task that starts again takes the place of the one that a killed process left in the group, without waiting for its session to end.
        settings.put("group.instance.id", instance("connect-" + setup.id()));
        // Topics that are made later and match, and partitions that are added, are found at this pace. The broker is in this process, so asking costs little.
        settings.put("metadata.max.age.ms", 10_000L);
        return setup.clients().defaults().forConsumer(settings, setup.config().withPrefix("consumer.override."));
    }

    /** A connector's name may have spaces and any letters, and be longer than Kafka allows here. */
    static String instance(String name) {
        return INSTANCE.matcher(name).matches() ? name : "connect-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    static void join(Consumer<byte[], byte[]> consumer, ConnectorConfig config, ConsumerRebalanceListener listener) {
        List<String> topics = config.list(ConnectorConfig.TOPICS);
        if (topics.isEmpty()) {
            consumer.subscribe(Pattern.compile(config.string(ConnectorConfig.TOPICS_REGEX)), listener);
        } else {
            consumer.subscribe(topics, listener);
        }
    }
}
