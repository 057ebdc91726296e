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
 * is computed once per schema instead of once per record: the {@link JsonValueWriter} for its values, and the
 * serialized schema, which precedes every record and is several times as long as a table row. JSON without a schema is
 * read by a {@link JsonReader}.
 */
public final class JsonConverter extends org.apache.kafka.connect.json.JsonConverter {

    private static final int MAX_CACHED_SCHEMAS = 200;
    private static final int MAX_REUSED_BUFFER_BYTES = 1 << 20;
    /** Marks a schema that was seen only once. Some sources create a new schema for every record. */
    private static final CachedSchema SEEN_ONCE = new CachedSchema(null, null, null);

    private final org.apache.kafka.connect.json.JsonConverter payloadConverter =
            new org.apache.kafka.connect.json.JsonConverter();
    /** Guarded by itself. */
    private final Map<Schema, CachedSchema> schemas = new IdentityHashMap<>();

    private final AtomicReference<JsonBytes> spareBuffer = new AtomicReference<>();
    private volatile CachedSchema last = SEEN_ONCE;
    private JsonConverterConfig config;
    /** Whether the user configured one schema for all records. */
    private boolean hasFixedSchema;

    /** @param head all bytes before the payload */
    private record CachedSchema(Schema schema, byte[] head, JsonValueWriter writer) {}

    @Override
    public void configure(Map<String, ?> settings) {
        super.configure(settings);
        config = new JsonConverterConfig(settings);
        hasFixedSchema = config.schemaContent() != null;
        Map<String, Object> plain = new HashMap<>(settings);
        plain.put(JsonConverterConfig.SCHEMAS_ENABLE_CONFIG, false);
        payloadConverter.configure(plain);
    }

    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
        CachedSchema cached =
                schema == null || value == null || hasFixedSchema ? SEEN_ONCE : lookUp(topic, schema, value);
        if (cached == SEEN_ONCE) {
            return super.fromConnectData(topic, schema, value);
        }
        JsonBytes json = spareBuffer.getAndSet(null);
        if (json == null) {
            json = new JsonBytes();
        }
        json.clear();
        json.writeRaw(cached.head);
        cached.writer.write(value, json);
        if (cached.head.length > 0) {
            json.writeRaw((byte) '}');
        }
        byte[] serialized = json.toArray();
        if (json.capacity() <= MAX_REUSED_BUFFER_BYTES) {
            spareBuffer.set(json);
        }
        return serialized;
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

    private CachedSchema lookUp(String topic, Schema schema, Object value) {
        CachedSchema latest = last;
        if (latest.schema == schema) {
            return latest;
        }
        synchronized (schemas) {
            CachedSchema cached = schemas.get(schema);
            if (cached == null) {
                if (schemas.size() >= MAX_CACHED_SCHEMAS) {
                    schemas.clear();
                }
                cached = SEEN_ONCE;
                schemas.put(schema, cached);
            } else if (cached == SEEN_ONCE) {
                cached = new CachedSchema(
                        schema, head(topic, schema, value), new JsonValueWriter(schema, config, payloadConverter));
                schemas.put(schema, cached);
            }
            if (cached != SEEN_ONCE) {
                last = cached;
            }
            return cached;
        }
    }

    /** Extracts the bytes before the payload from the output of Kafka's converter. */
    private byte[] head(String topic, Schema schema, Object value) {
        if (!config.schemasEnabled()) {
            return new byte[0];
        }
        byte[] serialized = super.fromConnectData(topic, schema, value);
        return Arrays.copyOf(
                serialized, serialized.length - payloadConverter.fromConnectData(topic, schema, value).length - 1);
    }
}
