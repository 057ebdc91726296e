package io.millrace.broker.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The node's settings for the membership of consumer, share and streams groups. */
public final class GroupNodeKeys {

    static final List<String> TYPES = List.of("consumer", "share", "streams");
    static final List<String> INTERVALS =
            List.of("heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms");
    static final String PROTOCOLS = "group.coordinator.rebalance.protocols";
    private static final int MAX_SHARE_GROUP_SIZE = 1000;
    private static final Map<String, Allowed> ALLOWED = allowedValues();

    private GroupNodeKeys() {}

    private static Map<String, Allowed> allowedValues() {
        Map<String, Allowed> allowed = new HashMap<>();
        for (String type : TYPES) {
            for (String interval : INTERVALS) {
                for (String bound : List.of(".", ".min.", ".max.")) {
                    allowed.put(
                            "group." + type + bound + interval,
                            Allowed.atLeast(interval.startsWith("assignment") ? 0 : 1));
                }
            }
        }
        allowed.put("group.max.size", Allowed.atLeast(1));
        allowed.put("group.consumer.max.size", Allowed.atLeast(1));
        allowed.put("group.consumer.assignors", Allowed.someOf("uniform", "range"));
        allowed.put("group.consumer.migration.policy", Allowed.any());
        allowed.put("group.share.max.size", Allowed.between(1, MAX_SHARE_GROUP_SIZE));
        allowed.put("group.share.assignors", Allowed.oneOf("simple"));
        allowed.put("group.streams.max.size", Allowed.atLeast(1));
        allowed.put("group.streams.assignors", Allowed.oneOf("sticky"));
        allowed.put("group.streams.initial.rebalance.delay.ms", Allowed.atLeast(0));
        allowed.put("group.streams.num.standby.replicas", Allowed.atLeast(0));
        allowed.put("group.streams.max.standby.replicas", Allowed.atLeast(0));
        allowed.put("group.streams.rack.aware.assignment.tags", Allowed.any());
        return Map.copyOf(allowed);
    }

    /** Returns the keys that Kafka's group coordinator applies. */
    public static Set<String> membership() {
        return ALLOWED.keySet();
    }

    /** Returns the values that a key may have; any value for a key that is not one of these. */
    static Allowed allowed(String key) {
        return key.equals(PROTOCOLS)
                ? Allowed.someOf("classic", "consumer", "share", "streams")
                : ALLOWED.getOrDefault(key, Allowed.any());
    }

    /** Returns the entries of a setting that is a list. */
    public static List<String> list(NodeSettings node, String key) {
        return Stream.of(node.value(key).split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }
}
