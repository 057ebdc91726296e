package io.millrace.cdc.stream;

import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;

/** Prevents two tables from sharing a topic when their names contain characters that topic names do not allow. */
public final class TableTopics {

    public static final String ESCAPE = "topic.name.escape";
    public static final String ESCAPE_DOC =
            "Escape characters that are illegal in topic names as _uXXXX instead of _, so that no two tables share a"
                    + " topic";

    private static final String STRATEGY = "topic.naming.strategy";
    private static final String ESCAPING = TableTopics.class.getPackageName() + ".EscapedTopicNames";
    private static final int MAX_LENGTH = 249;
    private static final Pattern TO_ESCAPE = Pattern.compile("[^A-Za-z0-9_-]|_(?=u[0-9a-f]{4})");

    private TableTopics() {}

    /** Sets Debezium's naming strategy if the user asks for escaping. */
    public static void configure(Map<String, String> settings, Map<String, String> debezium) {
        if (Boolean.parseBoolean(settings.getOrDefault(ESCAPE, "").strip())) {
            if (settings.containsKey(STRATEGY)) {
                throw new ConfigException(
                        ESCAPE + "=true has no effect with a custom " + STRATEGY + "; remove one of them");
            }
            debezium.put(STRATEGY, ESCAPING);
        }
    }

    /** Escapes a name. Distinct names give distinct results. */
    public static String escape(String name) {
        return TO_ESCAPE
                .matcher(name)
                .replaceAll(found -> found.group()
                        .chars()
                        .mapToObj(unit -> "_u" + HexFormat.of().toHexDigits((char) unit))
                        .collect(Collectors.joining()));
    }

    /** @return null if a custom naming strategy is configured */
    public static String topic(Map<String, String> debezium, String schema, String table) {
        String strategy = debezium.get(STRATEGY);
        boolean escapes = ESCAPING.equals(strategy);
        if (strategy != null && !escapes && !strategy.equals(TableTopics.class.getPackageName() + ".TopicNames")) {
            return null;
        }
        String name = String.join(
                        debezium.getOrDefault("topic.delimiter", "."),
                        debezium.getOrDefault("topic.prefix", ""),
                        escapes ? escape(schema) : schema,
                        escapes ? escape(table) : table)
                .replaceAll("[^A-Za-z0-9._-]", "_");
        return name.substring(0, Math.min(name.length(), MAX_LENGTH));
    }

    /** Returns the reason why a table cannot be captured together with another. */
    public static String collision(String topic, String other) {
        return "it would share the topic " + topic + " with " + other
                + ", and their rows would overwrite each other; set " + ESCAPE + "=true, or capture only one of them";
    }
}
