package io.millrace.streams.flow;

import java.util.HashMap;
import java.util.Map;

/** A topic of a job's own, with the settings that its records need whatever the node's defaults are: those of Kafka Streams, and a few more. */
public record InternalTopic(String name, int partitions, Map<String, String> config) {

    /** What a topic is for. */
    public enum Use {
        /** Records under way from one task to another. Deleted once they are read, and not before. */
        REPARTITION(Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1", "segment.bytes", "52428800")),
        /** The last value of each key of a store. */
        CHANGELOG(Map.of("cleanup.policy", "compact")),
        /** What the state stands on: a few keys, written with each commit, and read whole at each start. */
        CHECKPOINT(Map.of("cleanup.policy", "compact", "segment.bytes", "16777216"));

        private final Map<String, String> config;

        Use(Map<String, String> own) {
            config = own;
        }
    }

    public InternalTopic {
        Map<String, String> all = new HashMap<>(config);
        // Times are those of events, of any age.
        all.put("message.timestamp.type", "CreateTime");
        all.put("message.timestamp.before.max.ms", Long.toString(Long.MAX_VALUE));
        all.put("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
        config = Map.copyOf(all);
    }

    public InternalTopic(String name, int partitions, Use use) {
        this(name, partitions, use.config);
    }
}
