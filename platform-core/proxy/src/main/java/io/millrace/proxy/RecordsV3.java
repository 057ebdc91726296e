package io.millrace.proxy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.DuplexBody;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code POST /v3/clusters/ID/topics/NAME/records}: takes one record or a stream of records, and returns a delivery
 * report for each in the same order. The reports for a chunked request are streamed while it is still being read.
 */
final class RecordsV3 {

    private static final Logger LOG = LoggerFactory.getLogger(RecordsV3.class);

    private final KafkaClients clients;
    private final ClusterV3 cluster;
    private final BatchLimits limits;
    private final Supplier<CallerSchemas> schemas;

    private interface Reports {
        void add(CompletableFuture<ObjectNode> report) throws IOException, InterruptedException;
    }

    RecordsV3(KafkaClients clients, ClusterV3 cluster, BatchLimits limits, Supplier<CallerSchemas> schemas) {
        this.schemas = schemas;
        this.clients = clients;
        this.cluster = cluster;
        this.limits = limits;
    }

    static void register(ProxyRoutes<RecordsV3> routes) {
        routes.withBody("POST", "/v3/clusters/*/topics/*/records", (self, call, path) -> {
            self.cluster.check(path.getFirst());
            boolean isChunked = call.headers().containsKey("transfer-encoding");
            return isChunked && call.body() instanceof DuplexBody duplex
                    ? self.stream(call, duplex, path.get(1))
                    : self.collect(call, path.get(1));
        });
    }

    private HttpAnswer stream(HttpCall call, DuplexBody duplex, String topic) throws InterruptedException {
        try (ReportStream reports = new ReportStream(duplex)) {
            boolean isComplete = produce(call.body(), topic, report -> {
                reports.add(report);
                duplex.restartLimit();
            });
            if (reports.isEmpty()) {
                throw noRecord();
            }
            if (!isComplete) {
                // Closing a connection with unread input resets it, and the client could lose its reports.
                call.body().transferTo(OutputStream.nullOutputStream());
            }
        } catch (IOException | HttpError e) {
            LOG.debug("a stream of records for topic {} ended early: {}", topic, e.getMessage());
        }
        return HttpAnswer.empty(200);
    }

    private HttpAnswer collect(HttpCall call, String topic) throws IOException, InterruptedException {
        List<CompletableFuture<ObjectNode>> reports = new ArrayList<>();
        produce(call.body(), topic, reports::add);
        if (reports.isEmpty()) {
            throw noRecord();
        }
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        reports.forEach(report -> lines.writeBytes(ReportStream.line(report.join())));
        int status = reports.size() == 1
                ? ProxyError.status(reports.getFirst().join().path("error_code").asInt())
                : 200;
        return new HttpAnswer(status, Map.of("Content-Type", "application/json"), lines.toByteArray());
    }

    private static ProxyError noRecord() {
        return new ProxyError(ProxyError.INVALID_PAYLOAD, "the request contains no record");
    }

    /** @return whether the body was read to its end; if not, the last report has the reason */
    private boolean produce(InputStream body, String topic, Reports reports) throws IOException, InterruptedException {
        TopicWriter writer = new TopicWriter(clients, limits, topic);
        ProxyError fatal;
        try (RequestParser records = new RequestParser(body, RecordV3.PAYLOADS)) {
            String clusterId = cluster.id();
            CallerSchemas known = schemas.get();
            while (records.advance()) {
                reports.add(send(records, writer, clusterId, topic, known));
            }
            return true;
        } catch (JsonProcessingException e) {
            fatal = new ProxyError(ProxyError.BAD_REQUEST, "this record is not valid JSON: " + e.getOriginalMessage());
        } catch (HttpError e) {
            fatal = new ProxyError(e.status(), e.getMessage());
        }
        reports.add(CompletableFuture.completedFuture(failure(new ProxyError(
                fatal.code(), fatal.getMessage() + "; neither this record nor any after it is written"))));
        return false;
    }

    private static CompletableFuture<ObjectNode> send(
            RequestParser records, TopicWriter writer, String clusterId, String topic, CallerSchemas schemas)
            throws IOException, InterruptedException {
        try {
            RecordV3 parsed = RecordV3.of(topic, records.current(), schemas);
            // Capture only the types, or the record's bytes would stay in memory as long as its report.
            RecordV3.Encoding keyType = parsed.keyType();
            RecordV3.Encoding valueType = parsed.valueType();
            return writer.send(parsed.record())
                    .handle((written, thrown) ->
                            thrown != null ? failure(thrown) : success(clusterId, written, keyType, valueType));
        } catch (ProxyError e) {
            return CompletableFuture.completedFuture(failure(e));
        }
    }

    private static ObjectNode success(
            String clusterId, RecordMetadata written, RecordV3.Encoding keyType, RecordV3.Encoding valueType) {
        ObjectNode report = Json.object()
                .put("error_code", 200)
                .put("cluster_id", clusterId)
                .put("topic_name", written.topic())
                .put("partition_id", written.partition())
                .put("offset", written.offset())
                .put("timestamp", Instant.ofEpochMilli(written.timestamp()).toString());
        describe(report, "key", keyType, written.serializedKeySize());
        describe(report, "value", valueType, written.serializedValueSize());
        return report;
    }

    private static void describe(ObjectNode report, String name, RecordV3.Encoding encoding, int size) {
        if (encoding != null) {
            ObjectNode part =
                    report.putObject(name).put("type", encoding.type()).put("size", Math.max(0, size));
            if (encoding.schemaId() != null) {
                part.put("schema_id", encoding.schemaId());
            }
        }
    }

    private static ObjectNode failure(Throwable thrown) {
        return ProxyError.of(thrown).inVersion3().json();
    }
}
