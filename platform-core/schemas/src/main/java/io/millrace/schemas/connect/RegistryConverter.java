package io.millrace.schemas.connect;

import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.avro.AvroSchema;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.json.JsonSchema;
import io.millrace.schemas.protobuf.ProtobufSchema;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.SchemaSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.storage.Converter;

/** Converts between Connect data and one format with a schema id. For one task, on one thread at a time. */
public final class RegistryConverter implements Converter {

    private static final int MAX_CACHED_SCHEMAS = 1000;
    /** Outlasts a broker's failover, so that {@code errors.tolerance=all} does not skip records because of one. */
    private static final int MAX_ATTEMPTS = 8;

    private record TopicSchema(String topic, Schema schema) {}

    private record Output(Schema schema, int id, RecordEncoder writer) {}

    private final SchemaType type;
    private final Supplier<SchemaClient> builtIn;
    private final Map<TopicSchema, Output> outputs = new HashMap<>();
    /** Spares a topic's records the comparison of schemas while they share one instance. */
    private final Map<String, Output> lastOutputs = new HashMap<>();

    private final Map<Integer, RecordDecoder> inputs = new HashMap<>();
    private ConverterSettings settings;
    private Supplier<SchemaClient> registry;

    /** @param builtIn returns the client of this node's registry */
    public RegistryConverter(SchemaType type, Supplier<SchemaClient> builtIn) {
        this.type = type;
        this.builtIn = builtIn;
    }

    @Override
    public void configure(Map<String, ?> values, boolean isKey) {
        settings = new ConverterSettings(type, values, isKey);
        SchemaClient remote =
                settings.urls().isEmpty() ? null : new RestSchemaClient(settings.urls(), settings.userInfo());
        registry = remote == null ? builtIn : () -> remote;
    }

    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
        if (value == null) {
            return null;
        }
        if (schema == null) {
            throw new DataException("a record for topic " + topic
                    + " has no schema, which this converter requires; use JsonConverter for it");
        }
        Output output = lastOutputs.get(topic);
        if (output == null || output.schema() != schema) {
            Output known = cached(outputs, new TopicSchema(topic, schema), this::register);
            output = new Output(schema, known.id(), known.writer());
            lastOutputs.put(topic, output);
        }
        try {
            return WireFormat.frame(output.id(), output.writer().encode(value));
        } catch (ClassCastException e) {
            throw new DataException("the value does not match its schema: " + e.getMessage(), e);
        }
    }

    private Output register(TopicSchema key) {
        RecordEncoder writer = switch (type) {
            case AVRO -> new ConnectToAvro(key.schema(), settings.keepsNulls());
            case PROTOBUF -> new ConnectToProtobuf(key.schema(), settings);
            case JSON -> new ConnectToJsonSchema(key.schema(), settings);
        };
        Registration registration = new Registration(
                settings.subject(key.topic(), writer),
                new SchemaSource(type, writer.schemaText(), List.of()),
                settings.normalizes(),
                0,
                0);
        int id = withRetries(
                client -> settings.registers() ? client.register(registration) : client.lookUp(registration));
        return new Output(key.schema(), id, writer);
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte[] bytes) {
        if (bytes == null) {
            return SchemaAndValue.NULL;
        }
        int id = WireFormat.schemaId(bytes)
                .orElseThrow(() -> new DataException("a record of topic " + topic
                        + " does not begin with a schema id; it was not written with a schema registry"));
        try {
            return cached(inputs, id, this::fetch).decode(WireFormat.payload(bytes));
        } catch (InvalidDataException | InvalidSchemaException e) {
            throw new DataException("schema " + id + ": " + e.getMessage(), e);
        }
    }

    private RecordDecoder fetch(int id) {
        ParsedSchema schema = withRetries(client -> client.byId(id))
                .orElseThrow(() -> new DataException("schema " + id + " does not exist"));
        if (schema.type() != type) {
            throw new DataException("schema " + id + " has the type " + schema.type() + ", not " + type);
        }
        return switch (type) {
            case AVRO -> new AvroToConnect((AvroSchema) schema);
            case PROTOBUF -> new ProtobufToConnect((ProtobufSchema) schema, settings);
            case JSON -> new JsonSchemaToConnect((JsonSchema) schema, settings);
        };
    }

    private static <K, V> V cached(Map<K, V> cache, K key, Function<K, V> load) {
        if (cache.size() >= MAX_CACHED_SCHEMAS && !cache.containsKey(key)) {
            cache.clear();
        }
        return cache.computeIfAbsent(key, load);
    }

    private <T> T withRetries(Function<SchemaClient, T> call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.apply(registry.get());
            } catch (RegistryException e) {
                if (e.code().status() < 500) {
                    throw new DataException(e.getMessage(), e);
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw new RetriableException("the schema registry is unavailable: " + e.getMessage(), e);
                }
                pause(Duration.ofMillis(100L << attempt));
            }
        }
    }

    private static void pause(Duration duration) {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("interrupted while waiting for the schema registry", e);
        }
    }
}
