package io.millrace.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;

/** The v2 produce routes. A request is validated as a whole; after that, each record gets its own result. */
final class RecordsV2 {

    private final KafkaClients clients;
    private final BatchLimits limits;

    private final Supplier<CallerSchemas> schemas;

    /** A parsed request. A schema is null if the request gives none. */
    record Batch(
            List<ProducerRecord<byte[], byte[]>> records, RegisteredSchema keySchema, RegisteredSchema valueSchema) {}

    RecordsV2(KafkaClients clients, BatchLimits limits, Supplier<CallerSchemas> schemas) {
        this.schemas = schemas;
        this.clients = clients;
        this.limits = limits;
    }

    static void register(ProxyRoutes<RecordsV2> routes) {
        routes.withBody("POST", "/topics/*", (self, call, path) -> self.produce(call, path.getFirst(), null));
        routes.withBody(
                "POST",
                "/topics/*/partitions/*",
                (self, call, path) -> self.produce(call, path.getFirst(), ProxyRoutes.partition(path.get(1))));
    }

    /** @param partition the partition in the URL path; null if there is none */
    static Batch parse(InputStream body, Format format, String topic, Integer partition, CallerSchemas schemas)
            throws IOException {
        Fields request = new Fields(
                RequestParser.single(body, "key", "value"),
                "",
                ProxyError.INVALID,
                "records",
                "key_schema",
                "key_schema_id",
                "value_schema",
                "value_schema_id");
        RegisteredSchema keySchema = SchemaFormats.ofRequest(request, "key", format, topic, schemas);
        RegisteredSchema valueSchema = SchemaFormats.ofRequest(request, "value", format, topic, schemas);
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (Fields record : request.objects("records", "key", "value", "partition")) {
            Integer recordPartition = record.integer("partition", 0);
            records.add(new ProducerRecord<>(
                    topic,
                    recordPartition == null ? partition : recordPartition,
                    bytes(record, "key", format, keySchema),
                    bytes(record, "value", format, valueSchema)));
        }
        if (records.isEmpty()) {
            throw request.invalid("records", "must be a list of at least one record");
        }
        return new Batch(records, keySchema, valueSchema);
    }

    private static byte[] bytes(Fields record, String part, Format format, RegisteredSchema schema) {
        if (format.schemaType() == null) {
            return format.bytes(record, part);
        }
        if (schema == null && record.has(part)) {
            throw record.invalid(part, "requires " + part + "_schema or " + part + "_schema_id");
        }
        return SchemaFormats.encode(schema, record, part);
    }

    private static Integer id(RegisteredSchema schema) {
        return schema == null ? null : schema.id();
    }

    private HttpAnswer produce(HttpCall call, String topic, Integer partition)
            throws IOException, InterruptedException {
        Batch batch = parse(call.body(), Format.of(call), topic, partition, schemas.get());
        TopicWriter writer = new TopicWriter(clients, limits, topic);
        try {
            writer.require(partition);
        } catch (AuthorizationException _) {
            // Each record reports the error, as it does when only the Write permission is missing.
        }
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (ProducerRecord<byte[], byte[]> record : batch.records()) {
            sent.add(writer.send(record));
        }
        ObjectNode response = Json.object();
        ArrayNode offsets = response.putArray("offsets");
        int status = 200;
        for (Future<RecordMetadata> result : sent) {
            try {
                RecordMetadata written = result.get();
                offsets.addObject()
                        .put("partition", written.partition())
                        .put("offset", written.offset())
                        .putNull("error_code")
                        .putNull("error");
            } catch (ExecutionException e) {
                int code = code(e.getCause());
                offsets.addObject()
                        .putNull("partition")
                        .putNull("offset")
                        .put("error_code", code)
                        .put("error", e.getCause().getMessage());
                if (code == ProxyError.UNAUTHENTICATED || code == ProxyError.FORBIDDEN) {
                    status = ProxyError.status(code);
                }
            }
        }
        return Json.response(
                status,
                Format.PLAIN,
                response.put("key_schema_id", id(batch.keySchema())).put("value_schema_id", id(batch.valueSchema())));
    }

    private static int code(Throwable failure) {
        return switch (failure) {
            case ProxyError error -> error.code();
            case AuthenticationException _ -> ProxyError.UNAUTHENTICATED;
            case AuthorizationException _ -> ProxyError.FORBIDDEN;
            case RetriableException _ -> ProxyError.KAFKA_RETRIABLE;
            default -> ProxyError.KAFKA;
        };
    }
}
