package io.millrace.proxy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.api.http.HttpCall;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The embedded format of keys and values in the v2 API. */
enum Format {
    BINARY(null),
    JSON(null),
    AVRO("AVRO"),
    PROTOBUF("PROTOBUF"),
    JSONSCHEMA("JSON");

    static final String PLAIN = "application/vnd.kafka.v2+json";

    private final String schemaType;

    Format(String schemaType) {
        this.schemaType = schemaType;
    }

    /** Returns the registry's name for the format; null if it has no schemas. */
    String schemaType() {
        return schemaType;
    }

    static Optional<Format> withName(String name) {
        return Stream.of(values())
                .filter(format -> format.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /** Selects the format by the request's content type; the default is binary. */
    static Format of(HttpCall call) {
        String type = call.headers()
                .getOrDefault("content-type", "")
                .split(";")[0]
                .strip()
                .toLowerCase(Locale.ROOT);
        if (type.matches("application/vnd\\.kafka\\.json(\\.v[12])?(\\+json)?")) {
            return JSON;
        }
        if (type.isEmpty()
                || type.matches("application/(json|octet-stream|vnd\\.kafka(\\.binary)?(\\.v[12])?(\\+json)?)")) {
            return BINARY;
        }
        return Stream.of(values())
                .filter(format -> format.type().equals(type))
                .findFirst()
                .orElseThrow(() -> new ProxyError(
                        415,
                        "content type " + type
                                + " is not supported; use application/vnd.kafka.json.v2+json, or the same with"
                                + " binary, avro, protobuf or jsonschema"));
    }

    /** @param name the {@code format} field of a request to create a consumer */
    static Format named(String name) {
        return withName(name)
                .orElseThrow(() -> new ProxyError(
                        ProxyError.INVALID_SETTING,
                        "format must be binary, json, avro, protobuf or jsonschema, not " + name));
    }

    String type() {
        return "application/vnd.kafka." + name().toLowerCase(Locale.ROOT) + ".v2+json";
    }

    /** @return the decoded bytes of a payload field; null if it is absent */
    byte[] bytes(Fields fields, String name) {
        JsonNode data = fields.node(name);
        if (!fields.has(name)) {
            return null;
        }
        if (this == JSON) {
            return data instanceof BinaryNode copied ? copied.binaryValue() : Json.bytes(data);
        }
        try {
            if (data.isTextual()) {
                return Base64.getDecoder().decode(data.textValue());
            }
        } catch (IllegalArgumentException _) {
            // Rejected below, like a value that is not a string.
        }
        throw fields.invalid(name, "must be a string in base64");
    }

    /** Encodes a record's key or value for a response. */
    JsonNode read(ConsumerRecord<byte[], byte[]> record, boolean isKey, CallerSchemas schemas) {
        byte[] bytes = isKey ? record.key() : record.value();
        String where = (isKey ? "the key" : "the value") + " of record " + record.topic() + "-" + record.partition()
                + "@" + record.offset();
        return schemaType == null || bytes == null
                ? read(bytes, where)
                : SchemaFormats.decode(record, isKey, where, schemas);
    }

    /**
     * Encodes bytes without a schema. The JSON format returns JSON unchanged, and other text as a JSON string.
     *
     * @param where identifies the data in the error if it is neither
     */
    JsonNode read(byte[] bytes, String where) {
        if (bytes == null) {
            return NullNode.getInstance();
        }
        if (this == BINARY) {
            return BinaryNode.valueOf(bytes);
        }
        String text = text(bytes, where);
        String json = text.startsWith("\uFEFF") ? text.substring(1) : text;
        return isJson(json) ? new POJONode(new RawValue(json)) : TextNode.valueOf(text);
    }

    private static boolean isJson(String text) {
        try (JsonParser parser = Json.MAPPER.getFactory().createParser(text)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (IOException _) {
            return false;
        }
    }

    private static String text(byte[] bytes, String where) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new ProxyError(
                    ProxyError.INVALID_PAYLOAD,
                    where
                            + " is neither JSON nor text; read it with a consumer of format binary, or skip it with"
                            + " /positions");
        }
    }
}
