package io.millrace.schemas.connect;

import io.millrace.api.schema.SchemaId;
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
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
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

    private record Input(String topic, SchemaId id) {}

    private record Output(Schema schema, int id, RecordEncoder writer) {}

    private final SchemaType type;
    private final Supplier<SchemaClient> builtIn;
    private final Map<TopicSchema, Output> outputs = new HashMap<>();
    /** Spares a topic's records the comparison of schemas while they share one instance. */
    private final Map<String, Output> lastOutputs = new HashMap<>();

    private final Map<Input, RecordDecoder> inputs = new HashMap<>();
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

    /** A header of the record's origin would take precedence over the id that this converter writes. */
    @Override
    public byte[] fromConnectData(String topic, Headers headers, Schema schema, Object value) {
        if (headers != null) {
            headers.remove(WireFormat.header(settings.isKey()));
        }
        return fromConnectData(topic, schema, value);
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
        Registration registration = Registration.of(
                settings.subject(key.topic(), writer),
                new SchemaSource(type, writer.schemaText(), List.of()),
                settings.normalizes());
        SchemaClient.Registered version = withRetries(
                client -> settings.registers() ? client.register(registration) : client.lookUp(registration));
        settings.requireNoRule(
                "subject " + registration.subject(), version.contract().ruleOnWrite());
        return new Output(key.schema(), version.id(), writer);
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte[] bytes) {
        return toConnectData(topic, null, bytes);
    }

    @Override
    public SchemaAndValue toConnectData(String topic, Headers headers, byte[] bytes) {
        if (bytes == null) {
            return SchemaAndValue.NULL;
        }
        Header header = headers == null ? null : headers.lastHeader(WireFormat.header(settings.isKey()));
        byte[] idHeader = header == null ? null : header.value();
        SchemaId id = WireFormat.schemaId(idHeader, bytes)
                .orElseThrow(
                        () -> new DataException(
                                "a record of topic " + topic
                                        + " has no schema id in its first bytes or in a header; it was not written with a schema registry"));
        try {
            return cached(inputs, new Input(topic, id), this::fetch)
                    .decode(WireFormat.payload(WireFormat.join(idHeader, bytes)));
        } catch (InvalidDataException | InvalidSchemaException e) {
            throw new DataException("schema " + id + ": " + e.getMessage(), e);
        }
    }

    private RecordDecoder fetch(Input input) {
        SchemaId id = input.id();
        SchemaClient.Fetched fetched = withRetries(
                        client -> client.byId(id, WireFormat.subject(input.topic(), settings.isKey())))
                .orElseThrow(() -> new DataException("schema " + id + " does not exist"));
        settings.requireNoRule("schema " + id, fetched.contract().ruleOnRead());
        ParsedSchema schema = fetched.schema();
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
