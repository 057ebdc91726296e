package io.millrace.connect;

import io.millrace.api.config.NodeConfig;
import io.millrace.connect.store.InternalTopic;
import io.millrace.connect.store.InternalTopics;

/** The configured internal topics when the platform runs against an external Kafka cluster. */
final class ClusterTopics {

    private final NodeConfig config;
    private final String group;

    private ClusterTopics(NodeConfig config) {
        this.config = config;
        this.group = config.get("group.id");
    }

    static InternalTopics of(NodeConfig config) {
        ClusterTopics topics = new ClusterTopics(config);
        return new InternalTopics(
                topics.of("config", "-configs", 1),
                topics.of("offset", "-offsets", config.getInt("offset.storage.partitions")),
                topics.of("status", "-status", config.getInt("status.storage.partitions")),
                topics.group);
    }

    private InternalTopic of(String kind, String suffix, int partitions) {
        String setting = kind + ".storage.topic";
        String name = config.get(setting);
        return new InternalTopic(
                name.isEmpty() ? group + suffix : name,
                partitions,
                (short) config.getInt(kind + ".storage.replication.factor"),
                setting);
    }
}
