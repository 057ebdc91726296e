package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.caller.CallerSchemas;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A record of a v3 produce request.
 *
 * @param keyType null if the request has no key, and likewise {@code valueType}
 */
record RecordV3(ProducerRecord<byte[], byte[]> record, Encoding keyType, Encoding valueType) {

    static final Set<String> PAYLOADS = Set.of("data");

    private static final String[] SCHEMA_FIELDS = {
        "subject", "subject_name_strategy", "schema_id", "schema_version", "schema"
    };

    /** @param schemaId null for a type without a schema */
    record Encoding(String type, Integer schemaId) {}

    private record Part(Encoding type, byte[] bytes) {}

    /** @throws ProxyError naming the invalid field */
    static RecordV3 of(String topic, JsonNode json, CallerSchemas schemas) {
        Fields fields =
                new Fields(json, "", ProxyError.BAD_REQUEST, "partition_id", "headers", "key", "value", "timestamp");
        Part key = part(fields, "key", topic, schemas);
        Part value = part(fields, "value", topic, schemas);
        Integer partition = fields.integer("partition_id", Integer.MIN_VALUE);
        if (partition != null && partition < 0) {
            throw new ProxyError(ProxyError.NO_PARTITION, "partition_id " + partition + " is negative");
        }
        Long timestamp = fields.has("timestamp") ? Long.valueOf(fields.time("timestamp")) : null;
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(topic, partition, timestamp, key.bytes(), value.bytes());
        for (Fields header : fields.objects("headers", "name", "value")) {
            record.headers().add(header.text("name"), Format.BINARY.bytes(header, "value"));
        }
        return new RecordV3(record, key.type(), value.type());
    }

    private static Part part(Fields record, String name, String topic, CallerSchemas schemas) {
        if (!record.has(name)) {
            return new Part(null, null);
        }
        Fields part = record.object(
                name, "type", "data", "subject", "subject_name_strategy", "schema_id", "schema_version", "schema");

        if (part.node("data").isMissingNode()) {
            throw part.invalid("data", "is missing; for a " + name + " that is null, send \"data\": null");
        }
        String type = part.has("type") ? part.text("type").toUpperCase(Locale.ROOT) : "JSON";
        Format format = Format.withName(type)
                .filter(named -> named.schemaType() != null)
                .orElse(null);
        Optional<String> schemaField =
                Stream.of(SCHEMA_FIELDS).filter(part::has).findFirst();
        if (format != null || schemaField.isPresent() && !part.has("type")) {
            RegisteredSchema schema = SchemaFormats.ofRecord(part, topic + "-" + name, format, schemas);
            return new Part(
                    new Encoding(schema.type().replace("JSON", "JSONSCHEMA"), schema.id()),
                    SchemaFormats.encode(schema, part, "data"));
        }
        if (schemaField.isPresent()) {
            throw part.invalid(schemaField.get(), "requires the type AVRO, PROTOBUF or JSONSCHEMA, or none");
        }
        return new Part(
                new Encoding(type, null),
                switch (type) {
                    case "JSON" -> Format.JSON.bytes(part, "data");
                    case "BINARY" -> Format.BINARY.bytes(part, "data");
                    case "STRING" -> string(part);
                    default ->
                        throw part.invalid(
                                "type",
                                "must be BINARY, JSON, STRING, AVRO, PROTOBUF or JSONSCHEMA, not "
                                        + Fields.quoted(type));
                });
    }

    private static byte[] string(Fields part) {
        if (!part.has("data")) {
            return null;
        }
        String text = part.node("data").textValue();
        if (text == null || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw part.invalid("data", "of type STRING must be a string of valid Unicode");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
