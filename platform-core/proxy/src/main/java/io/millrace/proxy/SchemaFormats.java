package io.millrace.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.api.http.HttpError;
import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.SchemaRegistry;
import io.millrace.caller.CallerSchemas;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Keys and values with a registered schema. Their embedded form is the JSON encoding of Avro or Protobuf. */
final class SchemaFormats {

    private SchemaFormats() {}

    /**
     * Returns the schema that a v2 request gives for its keys or values, and registers it if it is given as text.
     *
     * @param part {@code key} or {@code value}
     * @return null if the request gives none
     */
    static RegisteredSchema ofRequest(Fields request, String part, Format format, String topic, CallerSchemas schemas) {
        String idField = part + "_schema_id";
        String textField = part + "_schema";
        if (!request.has(idField) && !request.has(textField)) {
            return null;
        }
        if (format.schemaType() == null) {
            throw request.invalid(
                    request.has(idField) ? idField : textField,
                    "requires a content type with a schema, such as " + Format.AVRO.type());
        }
        return checkType(
                format,
                lookUp(
                        ProxyError.INVALID_SCHEMA,
                        () -> request.has(idField)
                                ? schemas.byId(request.integer(idField, 1), topic + "-" + part)
                                : schemas.register(topic + "-" + part, format.schemaType(), request.text(textField))),
                ProxyError.INVALID_SCHEMA);
    }

    /**
     * Returns the schema that the key or value of a v3 record selects; by default the latest of its subject.
     *
     * @param format null if the record names no type
     */
    static RegisteredSchema ofRecord(Fields part, String defaultSubject, Format format, CallerSchemas schemas) {
        if (part.has("subject_name_strategy")
                && !part.text("subject_name_strategy").equalsIgnoreCase("TOPIC_NAME")) {
            throw part.invalid("subject_name_strategy", "must be TOPIC_NAME; name the subject instead");
        }
        if (Stream.of("schema_id", "schema_version", "schema").filter(part::has).count() > 1) {
            throw part.invalid("schema_id", "excludes schema_version and schema, which also exclude each other");
        }
        if (part.has("schema") && format == null) {
            throw part.invalid("schema", "requires the type AVRO, PROTOBUF or JSONSCHEMA");
        }
        String subject = part.has("subject") ? part.text("subject") : defaultSubject;
        RegisteredSchema schema = lookUp(ProxyError.BAD_REQUEST, () -> {
            if (part.has("schema_id")) {
                return schemas.byId(part.integer("schema_id", 1), subject);
            }
            return part.has("schema")
                    ? schemas.register(subject, format.schemaType(), part.text("schema"))
                    : schemas.version(
                            subject,
                            part.has("schema_version") ? part.integer("schema_version", 1) : SchemaRegistry.LATEST);
        });
        return format == null ? schema : checkType(format, schema, ProxyError.BAD_REQUEST);
    }

    private static RegisteredSchema checkType(Format format, RegisteredSchema schema, int code) {
        if (!schema.type().equals(format.schemaType())) {
            throw new ProxyError(
                    code, "schema " + schema.id() + " has the type " + schema.type() + ", not " + format.schemaType());
        }
        return schema;
    }

    /** @return null if the field is absent or null */
    static byte[] encode(RegisteredSchema schema, Fields fields, String name) {
        try {
            return fields.has(name) ? schema.fromJson(Format.JSON.bytes(fields, name), JsonStyle.STANDARD) : null;
        } catch (IllegalArgumentException e) {
            throw fields.invalid(name, "does not match schema " + schema.id() + ": " + e.getMessage());
        }
    }

    /** @param where identifies the data in an error */
    static JsonNode decode(ConsumerRecord<byte[], byte[]> record, boolean isKey, String where, CallerSchemas schemas) {
        String advice = "; read it with a consumer of format binary, or skip it with /positions";
        CallerSchemas.Framed data = lookUp(ProxyError.INVALID_PAYLOAD, () -> schemas.of(record, isKey))
                .orElseThrow(
                        () -> new ProxyError(ProxyError.INVALID_PAYLOAD, where + " has no known schema id" + advice));
        try {
            return new POJONode(new RawValue(new String(data.toJson(JsonStyle.STANDARD), UTF_8)));
        } catch (IllegalArgumentException e) {
            throw new ProxyError(ProxyError.INVALID_PAYLOAD, where + " cannot be decoded: " + e.getMessage() + advice);
        }
    }

    /** @param code the error code if the registry rejects the request */
    private static <T> T lookUp(int code, Supplier<T> call) {
        try {
            return call.get();
        } catch (HttpError e) {
            throw new ProxyError(
                    e.status() == 403 ? ProxyError.FORBIDDEN : e.status() >= 500 ? ProxyError.KAFKA_RETRIABLE : code,
                    e.getMessage());
        }
    }
}
