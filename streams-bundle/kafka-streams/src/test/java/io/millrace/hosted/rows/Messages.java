package io.millrace.hosted.rows;

import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;

/** Builds and reads messages with Kafka Connect's own converter. */
final class Messages {

    private static final JsonConverter CONVERTER = new JsonConverter();

    static {
        CONVERTER.configure(Map.of("schemas.enable", "true"), false);
    }

    private Messages() {}

    static byte[] bytes(Struct struct) {
        return CONVERTER.fromConnectData("t", struct.schema(), struct);
    }

    static SchemaAndValue read(byte[] bytes) {
        return CONVERTER.toConnectData("t", bytes);
    }

    /** Returns a struct with one column. */
    static Struct struct(String column, Schema schema, Object value) {
        return new Struct(
                        SchemaBuilder.struct().field(column, schema).optional().build())
                .put(column, value);
    }

    /** Returns a change event. For a deletion, the row is the one before. */
    static byte[] event(String operation, Struct row) {
        Struct source = struct("connector", Schema.STRING_SCHEMA, "postgresql");
        Schema envelope = SchemaBuilder.struct()
                .field("before", row.schema())
                .field("after", row.schema())
                .field("source", source.schema())
                .field("op", Schema.STRING_SCHEMA)
                .build();
        return bytes(new Struct(envelope)
                .put("dt".contains(operation) ? "before" : "after", row)
                .put("source", source)
                .put("op", operation));
    }
}
