package io.millrace.api.record;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Deserializes and serializes record keys and values with the plugins' Connect converters, for tools that display
 * records. An OSGi service that is registered while connectors can run. Calls run plugin code, which may contact a
 * schema registry, and return within a few seconds. Thread-safe.
 */
public interface RecordConverters {

    /** Keys and values have separate converters. */
    enum Part {
        KEY,
        VALUE
    }

    /**
     * A converter with its settings.
     *
     * @param name     the class name, or an alias that connectors accept
     * @param settings without their prefix in the connector configuration; secrets remain as variables
     * @param origin   the source of the settings, such as {@code connector orders}; empty if the converter is unused
     */
    record Choice(String name, Map<String, String> settings, String origin) {}

    /** @param headers the record headers by name; some converters store the schema id there */
    record Content(byte[] bytes, Map<String, byte[]> headers) {}

    /** @param json null if deserialization failed; {@code problem} then has the reason, and is empty otherwise */
    record Reading(byte[] json, String problem) {}

    /** @param content null if serialization failed; {@code problem} then has the reason, and is empty otherwise */
    record Writing(Content content, String problem) {}

    /** Returns the class names of all installed converters. */
    List<String> names();

    /**
     * Returns the plugin converter that a connector of this topic uses, or else the node's default. Empty if there is
     * none, or if its output is readable without it.
     */
    Optional<Choice> used(String topic, Part part);

    /** Returns the converter with the settings of a connector or the node; without settings if it is unused. */
    Choice named(String name, Part part);

    /**
     * Deserializes keys or values to JSON.
     *
     * @return one result per content, in order
     * @throws IllegalArgumentException if the converter does not exist or its settings are invalid
     */
    List<Reading> read(String topic, Part part, Choice converter, List<Content> contents) throws InterruptedException;

    /**
     * Serializes JSON to keys or values.
     *
     * @param json     each in the format that {@link #read} returns, or a JsonConverter envelope with {@code schema}
     *                 and {@code payload}
     * @param template supplies the schema of the first item unless that has its own; later items default to the schema
     *                 of the previous one. Null if there is none.
     * @return the bytes and headers of each item, up to and including the first that violates the schema
     * @throws IllegalArgumentException in the same cases as {@link #read}
     */
    List<Writing> write(String topic, Part part, Choice converter, List<byte[]> json, Content template)
            throws InterruptedException;

    /**
     * Serializes a single key or value.
     *
     * @throws IllegalArgumentException also if it violates the schema
     */
    default Content write(String topic, Part part, Choice converter, byte[] json, Content template)
            throws InterruptedException {
        Writing result = write(topic, part, converter, List.of(json), template).getFirst();
        if (result.content() == null) {
            throw new IllegalArgumentException(result.problem());
        }
        return result.content();
    }
}
