package io.millrace.console.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.record.RecordConverters.Content;
import io.millrace.api.record.RecordConverters.Reading;
import io.millrace.api.record.RecordConverters.Writing;
import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.caller.CallerSchemas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Converts between readable JSON and the records that carry a schema id of the built-in registry. */
final class RegistryConverter {

    /** What the console shows in the place of a converter's class. */
    static final String NAME = "Schema registry";

    private RegistryConverter() {}

    /**
     * Data that begins like a schema id by chance, such as a big-endian number, is left as it is.
     *
     * @return one reading per key or value; null for those without a known schema
     */
    static List<Reading> read(CallerSchemas schemas, List<ConsumerRecord<byte[], byte[]>> records, boolean isKey) {
        return records.stream()
                .map(record ->
                        schemas.of(record, isKey).map(RegistryConverter::read).orElse(null))
                .toList();
    }

    private static Reading read(CallerSchemas.Framed data) {
        try {
            return new Reading(data.toJson(JsonStyle.READABLE), "");
        } catch (IllegalArgumentException e) {
            return new Reading(null, "schema " + data.schema().id() + ": " + e.getMessage());
        }
    }

    /** @return one result per item, up to and including the first that violates the schema */
    static List<Writing> write(RegisteredSchema schema, List<String> json) {
        List<Writing> writings = new ArrayList<>();
        for (String item : json) {
            try {
                writings.add(new Writing(
                        new Content(schema.fromJson(item.getBytes(UTF_8), JsonStyle.READABLE), Map.of()), ""));
            } catch (IllegalArgumentException e) {
                writings.add(new Writing(null, e.getMessage()));
                break;
            }
        }
        return writings;
    }
}
