package io.millrace.connect.converters;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverterConfig;

/**
 * A faster version of Kafka's JSON converter that produces the same bytes. Everything that depends only on the schema
 * is computed once per schema instead of once per record: the {@link JsonForm} for its values, and the serialized
 * schema, which precedes every record and is several times as long as a table row. JSON without a schema is read by a
 * {@link JsonReader}.
 */
public final class JsonConverter extends org.apache.kafka.connect.json.JsonConverter {

    private static final int MOST_SCHEMAS = 200;
    private static final int MOST_KEPT_BYTES = 1 << 20;
    /** Marks a schema that was seen only once. Some sources create a new schema for every record. */
    private static final Known SEEN = new Known(null, null, null);

    private final org.apache.kafka.connect.json.JsonConverter payloads = new org.apache.kafka.connect.json.JsonConverter();
    /** Guarded by itself. */
    private final Map<Schema, Known> schemas = new IdentityHashMap<>();
    private final AtomicReference<JsonBytes> spare = new AtomicReference<>();
    private volatile Known last = SEEN;
    private JsonConverterConfig config;
    /** Whether the user configured one schema for all records. */
    private boolean givenSchema;

    /** @param head all bytes before the payload */
    private record Known(Schema schema, byte[] head, JsonForm form) {}

    @Override
    public void configure(Map<String, ?> settings) {
        super.configure(settings);
        config = new JsonConverterConfig(settings);
        givenSchema = config.schemaContent() != null;
        Map<String, Object> plain = new HashMap<>(settings);
        plain.put(JsonConverterConfig.SCHEMAS_ENABLE_CONFIG, false);
        payloads.configure(plain);
    }

    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
        Known known = schema == null || value == null || givenSchema ? SEEN : known(topic, schema, value);
        if (known == SEEN) {
            return super.fromConnectData(topic, schema, value);
        }
        JsonBytes json = spare.getAndSet(null);
        if (json == null) {
            json = new JsonBytes();
        }
        json.clear();
        json.raw(known.head);
        known.form.write(value, json);
        if (known.head.length > 0) {
            json.raw((byte) '}');
        }
        byte[] whole = json.toArray();
        if (json.capacity() <= MOST_KEPT_BYTES) {
            spare.set(json);
        }
        return whole;
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte[] value) {
        if (value != null && !config.schemasEnabled()) {
            try {
                return new SchemaAndValue(null, JsonReader.read(value));
            } catch (IOException | RuntimeException _) {
                // Fall back to Kafka's converter, which reports the error if it sees one too.
            }
        }
        return super.toConnectData(topic, value);
    }

    private Known known(String topic, Schema schema, Object value) {
        Known latest = last;
        if (latest.schema == schema) {
            return latest;
        }
        synchronized (schemas) {
            Known known = schemas.get(schema);
            if (known == null) {
                if (schemas.size() >= MOST_SCHEMAS) {
                    schemas.clear();
                }
                known = SEEN;
                schemas.put(schema, known);
            } else if (known == SEEN) {
                known = new Known(schema, head(topic, schema, value), new JsonForm(schema, config, payloads));
                schemas.put(schema, known);
            }
            if (known != SEEN) {
                last = known;
            }
            return known;
        }
    }

    /** Extracts the bytes before the payload from the output of Kafka's converter. */
    private byte[] head(String topic, Schema schema, Object value) {
        if (!config.schemasEnabled()) {
            return new byte[0];
        }
        byte[] whole = super.fromConnectData(topic, schema, value);
        return Arrays.copyOf(whole, whole.length - payloads.fromConnectData(topic, schema, value).length - 1);
    }
}
