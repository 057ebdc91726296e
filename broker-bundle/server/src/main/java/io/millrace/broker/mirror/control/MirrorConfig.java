package io.millrace.broker.mirror.control;

import io.millrace.api.broker.PlatformTopics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.internals.Topic;

/** What a mirror follows. Immutable. */
final class MirrorConfig {

    static final String BANDWIDTH = "max.bytes.per.second";
    /** The option that a promotion of the whole mirror sets. Users cannot. */
    static final String ENDED = "ended";

    private static final String REPLICATION_FACTOR = "replication.factor";
    private static final String OVERRIDE = "topic.";
    private static final int MAX_LENGTH = 64 << 10;
    private static final Map<String, String> DEFAULTS = new TreeMap<>(Map.of(
            "topics",
            "*",
            "exclude.topics",
            "",
            "groups",
            "*",
            "exclude.groups",
            "",
            "exclude.settings",
            "",
            "acls",
            "false",
            "schemas",
            "false",
            BANDWIDTH,
            "0",
            REPLICATION_FACTOR,
            "0"));

    private final Map<String, String> values = new TreeMap<>(DEFAULTS);
    private final String schemasTopic;
    private final NameList topics;
    private final NameList excludedTopics;
    private final NameList groups;
    private final NameList excludedGroups;
    private final NameList excludedSettings;

    /** @param schemasTopic where this cluster's schema registry reads its schemas */
    MirrorConfig(Map<String, String> options, String schemasTopic) {
        values.putAll(options);
        this.schemasTopic = schemasTopic;
        topics = new NameList(values.get("topics"));
        excludedTopics = new NameList(values.get("exclude.topics"));
        groups = new NameList(values.get("groups"));
        excludedGroups = new NameList(values.get("exclude.groups"));
        excludedSettings = new NameList(values.get("exclude.settings"));
    }

    /** @throws IllegalArgumentException if the setting is unknown or invalid; an empty value stands for the default */
    static void check(String name, String value) {
        if (!DEFAULTS.containsKey(name) && !name.startsWith(OVERRIDE)) {
            throw new IllegalArgumentException("unknown setting " + name + "; a mirror has "
                    + String.join(", ", DEFAULTS.keySet()) + " and " + OVERRIDE + "SETTING");
        }
        String expected = switch (name) {
            case "acls", "schemas" -> value.matches("true|false|") ? null : "true or false";
            case BANDWIDTH -> value.matches("\\d{0,15}") ? null : "a number of bytes, or 0 for no limit";
            case REPLICATION_FACTOR -> value.matches("\\d{0,3}") ? null : "a number of replicas";
            case "topics", "exclude.topics" ->
                value.matches("[\\w.*, -]*")
                        ? null
                        : "comma-separated topic names, in which only * and .* are wildcards";
            default -> null;
        };
        if (expected != null || value.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    name + " must be " + (expected == null ? "at most " + MAX_LENGTH + " characters" : expected));
        }
        for (String topic : new NameList(name.equals("topics") ? value : "").literals()) {
            if (belongsToCluster(topic)) {
                throw new IllegalArgumentException("topic " + topic
                        + " holds a cluster's own state and cannot be mirrored; remove it from topics");
            }
        }
    }

    private static boolean belongsToCluster(String topic) {
        return Topic.isInternal(topic) || PlatformTopics.BUILT_IN.contains(topic) || topic.startsWith("_sql_");
    }

    /** Whether the mirror takes up nothing more from its source. */
    boolean hasEnded() {
        return values.containsKey(ENDED);
    }

    /** Includes the defaults. */
    Map<String, String> values() {
        return values;
    }

    /** A wildcard leaves out the names that begin with an underscore, which are internal, and set-aside records. */
    boolean selectsTopic(String topic) {
        if (followsSchemas()
                && List.of(schemasTopic, schemasTopic + "-highest-id", "_dek_registry_keys")
                        .contains(topic)) {
            return true;
        }
        boolean isIncluded = topic.startsWith("_") || topic.endsWith(".set-aside")
                ? topics.literals().contains(topic)
                : topics.matches(topic);
        return isIncluded && !belongsToCluster(topic) && !excludedTopics.matches(topic);
    }

    /** Returns the selected topics that are named in full, and so should exist. */
    Set<String> namedTopics() {
        Set<String> named = new TreeSet<>(topics.literals());
        if (followsSchemas()) {
            named.add(schemasTopic);
        }
        named.removeIf(topic -> !selectsTopic(topic));
        return named;
    }

    String schemasTopic() {
        return schemasTopic;
    }

    boolean selectsGroup(String group) {
        return groups.matches(group) && !excludedGroups.matches(group);
    }

    boolean excludesSetting(String setting) {
        return excludedSettings.matches(setting);
    }

    boolean followsAcls() {
        return Boolean.parseBoolean(values.get("acls"));
    }

    private boolean followsSchemas() {
        return Boolean.parseBoolean(values.get("schemas"));
    }

    /** Returns 0 for the cluster's default. */
    int replicationFactor() {
        return Integer.parseInt(values.get(REPLICATION_FACTOR));
    }

    /** Returns the settings that all mirror topics have, whatever the source's are. */
    Map<String, String> topicOverrides() {
        Map<String, String> overrides = new TreeMap<>();
        values.forEach((name, value) -> {
            if (name.startsWith(OVERRIDE)) {
                overrides.put(name.substring(OVERRIDE.length()), value);
            }
        });
        return overrides;
    }
}
