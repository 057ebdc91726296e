package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.OtherNodes;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/**
 * The routes of queues. A receipt has the form {@code NODE.RECEIVER.SERIAL}. Its lock belongs to a receiver on that
 * node, to which the other nodes forward it.
 */
final class QueueRoutes {

    private static final Map<String, AcknowledgeType> ACTIONS = Map.of(
            "acknowledge", AcknowledgeType.ACCEPT,
            "release", AcknowledgeType.RELEASE,
            "reject", AcknowledgeType.REJECT,
            "extend", AcknowledgeType.RENEW);

    private static final int MAX_RECORDS = 500;
    private static final int DEFAULT_WAIT_MS = 5_000;
    private static final int MAX_WAIT_MS = 60_000;
    private static final Pattern RECEIPT = Pattern.compile("\\d{1,9}\\.[0-9a-f-]{36}\\.\\d{1,19}");
    /** Names the caller of a forwarded request. It counts only where the server has not authenticated one. */
    private static final String FORWARDED_CALLER = "millrace-queue-caller";

    private final HttpQueues queues;
    private final KafkaClients clients;
    private final Supplier<CallerSchemas> schemas;
    private final Supplier<OtherNodes> nodes;

    QueueRoutes(HttpQueues queues, KafkaClients clients, Supplier<CallerSchemas> schemas, Supplier<OtherNodes> nodes) {
        this.queues = queues;
        this.clients = clients;
        this.schemas = schemas;
        this.nodes = nodes;
    }

    static void register(ProxyRoutes<QueueRoutes> routes) {
        routes.withBody("POST", "/queues/*/receive", (self, call, path) -> self.receive(call, path.getFirst()));
        for (String action : ACTIONS.keySet()) {
            routes.withBody(
                    "POST", "/queues/*/" + action, (self, call, path) -> self.settle(call, path.getFirst(), action));
        }
    }

    private HttpAnswer receive(HttpCall call, String group) throws IOException, InterruptedException {
        Fields body = Fields.of(call, "topic", "max_records", "wait_ms", "format");
        String topic = body.text("topic");
        int maxRecords = body.has("max_records") ? (int) body.number("max_records", 1, MAX_RECORDS) : 1;
        long waitMs = body.has("wait_ms") ? body.number("wait_ms", 0, MAX_WAIT_MS) : DEFAULT_WAIT_MS;
        Format format = !body.has("format") || body.text("format").equalsIgnoreCase("string")
                ? null
                : Format.withName(body.text("format"))
                        .orElseThrow(() ->
                                body.invalid("format", "must be string, json, binary, avro, protobuf or jsonschema"));
        HttpQueues.Lease lease = queues.take(
                new HttpQueues.Id(
                        call.caller().orElse(""), clients.broker().clientSettings(clients.principal()), group, topic),
                clients.broker().nodeId());
        try {
            QueueRecords records = new QueueRecords(queues, lease, format, schemas.get(), maxRecords);
            lease.queue.receive(lease.receiver, waitMs, records);
            ObjectNode response = Json.object();
            response.set("records", records.json);
            return Json.response(response.put("lock_ms", lease.receiver.lockMs()));
        } finally {
            queues.giveBack(lease);
        }
    }

    /** @param action one of the {@link #ACTIONS} */
    private HttpAnswer settle(HttpCall call, String group, String action) throws IOException, InterruptedException {
        Fields body = Fields.of(call, "receipts");
        List<String> receipts = body.texts("receipts");
        if (!body.has("receipts") || receipts.size() > MAX_RECORDS) {
            throw body.invalid("receipts", "must be a list of up to " + MAX_RECORDS + " receipts");
        }
        for (String receipt : receipts) {
            if (!RECEIPT.matcher(receipt).matches()) {
                throw body.invalid("receipts", "has " + Fields.quoted(receipt) + ", which no receive has returned");
            }
        }
        String caller = call.caller().orElse(call.headers().getOrDefault(FORWARDED_CALLER, ""));
        ArrayNode failed = Json.MAPPER.createArrayNode();
        for (var ofNode : groupBy(receipts, receipt -> receipt.substring(0, receipt.indexOf('.')))) {
            int node = Integer.parseInt(ofNode.getKey());
            if (node == clients.broker().nodeId() || OtherNodes.isAsked(call)) {
                settleHere(ofNode.getValue(), caller, group, ACTIONS.get(action), failed);
            } else {
                String target = "/queues/" + encode(group) + "/" + action;
                forward(node, target, ofNode.getValue(), caller, failed);
            }
        }
        if (failed.isEmpty()) {
            return HttpAnswer.empty(204);
        }
        JsonNode first = failed.get(0);
        ProxyError error = new ProxyError(
                first.path("error_code").asInt(),
                failed.size() + " of " + receipts.size() + " receipts failed: "
                        + first.path("message").asText());
        return Json.response(
                ProxyError.status(error.code()),
                "application/json",
                error.json().set("failed", failed));
    }

    private void settleHere(
            List<String> receipts, String caller, String group, AcknowledgeType type, ArrayNode failed) {
        for (var ofReceiver : groupBy(receipts, receipt -> receipt.substring(0, receipt.lastIndexOf('.')))) {
            HttpQueues.Lease lease = queues.find(ofReceiver.getKey());
            if (lease == null
                    || !lease.id.caller().equals(caller)
                    || !lease.id.group().equals(group)) {
                ofReceiver.getValue().forEach(receipt -> add(failed, receipt, errorOf(QueueReceiver.notLocked())));
            } else {
                lease.receiver
                        .acknowledge(ofReceiver.getValue(), type)
                        .forEach((receipt, failure) -> add(failed, receipt, errorOf(failure)));
            }
        }
    }

    private void forward(int node, String target, List<String> receipts, String caller, ArrayNode failed)
            throws IOException, InterruptedException {
        try {
            HttpAnswer answer = nodes.get()
                    .post(
                            node,
                            target,
                            Map.of(FORWARDED_CALLER, caller),
                            Json.MAPPER.writeValueAsBytes(Map.of("receipts", receipts)));
            if (answer.status() != 204) {
                JsonNode error = Json.MAPPER.readTree(answer.body());
                if (!(error.path("failed") instanceof ArrayNode failures)) {
                    throw new HttpError(
                            503, "node " + node + ": " + error.path("message").asText());
                }
                failed.addAll(failures);
            }
        } catch (HttpError e) {
            receipts.forEach(receipt -> add(failed, receipt, new ProxyError(e.status(), e.getMessage())));
        }
    }

    private static ProxyError errorOf(KafkaException failure) {
        return failure instanceof InvalidRecordStateException || failure instanceof NotLeaderOrFollowerException
                ? new ProxyError(ProxyError.NOT_LOCKED, failure.getMessage())
                : ProxyError.of(failure);
    }

    private static void add(ArrayNode failed, String receipt, ProxyError error) {
        failed.add(error.json().put("receipt", receipt));
    }

    private static Iterable<Map.Entry<String, List<String>>> groupBy(
            List<String> receipts, Function<String, String> key) {
        return receipts.stream()
                .distinct()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .entrySet();
    }

    private static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
