package io.millrace.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.Route;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The v2 consumer routes. Each instance is a group member on this node until it is deleted or expires. */
final class ConsumersV2 {

    private static final String INSTANCE = "/consumers/*/instances/*";
    private static final long MAX_WAIT_MS = 60_000;
    private static final long MAX_RESPONSE_BYTES = 64L << 20;
    private static final Pattern EMBEDDED_FORMAT = Pattern.compile("application/vnd\\.kafka\\.[a-z]+\\.v2");

    private final ConsumerInstances instances;

    private final Supplier<CallerSchemas> schemas;

    ConsumersV2(ConsumerInstances instances, Supplier<CallerSchemas> schemas) {
        this.schemas = schemas;
        this.instances = instances;
    }

    private interface InstanceHandler {
        HttpAnswer handle(ConsumerInstance instance, HttpCall call) throws Exception;
    }

    static void register(ProxyRoutes<ConsumersV2> routes) {
        routes.withBody("POST", "/consumers/*", (self, call, path) -> self.create(call, path.getFirst()));
        routes.on("DELETE", INSTANCE, (self, _, path) -> {
            self.instances.delete(path.getFirst(), path.get(1));
            return HttpAnswer.empty(204);
        });
        routes.on(
                "GET",
                INSTANCE + "/records",
                (self, call, path) -> self.records(self.instances.find(path.getFirst(), path.get(1)), call),
                "timeout",
                "max_bytes");
        withBody(
                routes,
                "POST",
                "/subscription",
                (instance, call) -> noContent(() -> subscribe(instance, Fields.of(call, "topics", "topic_pattern"))));
        on(routes, "GET", "/subscription", (instance, _) -> {
            ObjectNode response = Json.object();
            ArrayNode topics = response.putArray("topics");
            instance.subscription().stream().sorted().forEach(topics::add);
            return Json.response(200, Format.PLAIN, response);
        });
        on(routes, "DELETE", "/subscription", (instance, _) -> noContent(instance::unsubscribe));
        withBody(
                routes, "POST", "/assignments", (instance, call) -> noContent(() -> instance.assign(partitions(call))));
        on(routes, "GET", "/assignments", (instance, _) -> {
            ObjectNode response = Json.object();
            ArrayNode partitions = response.putArray("partitions");
            instance.assignment()
                    .forEach(partition -> partitions
                            .addObject()
                            .put("topic", partition.topic())
                            .put("partition", partition.partition()));
            return Json.response(200, Format.PLAIN, response);
        });
        withBody(
                routes,
                "POST",
                "/positions",
                (instance, call) ->
                        noContent(() -> seek(instance, Fields.of(call, "offsets", "partitions", "timestamps"))));
        withBody(
                routes,
                "POST",
                "/positions/beginning",
                (instance, call) -> noContent(() -> instance.seekToBeginning(partitions(call))));
        withBody(
                routes,
                "POST",
                "/positions/end",
                (instance, call) -> noContent(() -> instance.seekToEnd(partitions(call))));
        withBody(
                routes,
                "POST",
                "/offsets",
                (instance, call) -> {
                    // The response always waits for the commit, so that a failure is never hidden.
                    ProxyRoutes.flag(call, "async");
                    commit(instance, Fields.of(call, "offsets", "partitions"));
                    // Clients expect the empty array that Confluent's proxy always returns.
                    return Json.response(200, Format.PLAIN, Json.MAPPER.createArrayNode());
                },
                "async");
        withBody(routes, "GET", "/offsets", (instance, call) -> {
            ObjectNode response = Json.object();
            ArrayNode offsets = response.putArray("offsets");
            for (Map.Entry<TopicPartition, OffsetAndMetadata> committed :
                    instance.committed(partitions(call)).entrySet()) {
                if (committed.getValue() != null) {
                    offsets.addObject()
                            .put("topic", committed.getKey().topic())
                            .put("partition", committed.getKey().partition())
                            .put("offset", committed.getValue().offset())
                            .put("metadata", committed.getValue().metadata());
                }
            }
            return Json.response(200, Format.PLAIN, response);
        });
    }

    private static void on(
            ProxyRoutes<ConsumersV2> routes,
            String method,
            String path,
            InstanceHandler handler,
            String... parameters) {
        routes.on(method, INSTANCE + path, handler(handler), parameters);
    }

    private static void withBody(
            ProxyRoutes<ConsumersV2> routes,
            String method,
            String path,
            InstanceHandler handler,
            String... parameters) {
        routes.withBody(method, INSTANCE + path, handler(handler), parameters);
    }

    private static Route.Handler<ConsumersV2> handler(InstanceHandler handler) {
        return (self, call, names) -> handler.handle(self.instances.find(names.getFirst(), names.get(1)), call);
    }

    private interface Action {
        void run() throws Exception;
    }

    private static HttpAnswer noContent(Action action) throws Exception {
        action.run();
        return HttpAnswer.empty(204);
    }

    private HttpAnswer create(HttpCall call, String group) throws IOException {
        String name = instances.create(group, ConsumerSettings.of(RequestParser.single(call.body())));
        return Json.response(
                200,
                Format.PLAIN,
                Json.object()
                        .put("instance_id", name)
                        .put(
                                "base_uri",
                                call.baseUrl() + "/consumers/" + encode(group) + "/instances/" + encode(name)));
    }

    private static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private HttpAnswer records(ConsumerInstance instance, HttpCall call) {
        String accepted = call.headers().getOrDefault("accept", "*/*");
        Format format = instance.settings().format();
        if (EMBEDDED_FORMAT.matcher(accepted).find() && !accepted.contains(format.type())) {
            throw new ProxyError(
                    ProxyError.FORMAT_MISMATCH,
                    "this consumer was created with another format; send the header Accept: " + format.type());
        }
        if (accepted.contains("text/html")) {
            throw new ProxyError(
                    ProxyError.FORMAT_MISMATCH,
                    "reading advances the consumer, so browser requests are rejected; send the header Accept: "
                            + format.type());
        }
        ArrayNode response = Json.MAPPER.createArrayNode();
        long wait = Math.clamp(
                number(call, "timeout", instance.settings().defaultWait().toMillis()), 0, MAX_WAIT_MS);
        long requested = number(call, "max_bytes", 0);
        long maxBytes = requested == 0 ? MAX_RESPONSE_BYTES : Math.min(requested, MAX_RESPONSE_BYTES);
        CallerSchemas known = schemas.get();
        instance.read(Duration.ofMillis(wait), maxBytes, record -> response.add(toJson(format, record, known)));
        return Json.response(200, format.type(), response);
    }

    private static ObjectNode toJson(Format format, ConsumerRecord<byte[], byte[]> record, CallerSchemas schemas) {
        ObjectNode entry = Json.object().put("topic", record.topic());
        entry.set("key", format.read(record, true, schemas));
        entry.set("value", format.read(record, false, schemas));
        return entry.put("partition", record.partition()).put("offset", record.offset());
    }

    private static long number(HttpCall call, String name, long defaultValue) {
        String text = call.parameter(name).orElse("");
        try {
            long number = text.isBlank() ? defaultValue : Long.parseLong(text);
            return number < 0 ? defaultValue : number;
        } catch (NumberFormatException e) {
            throw new ProxyError(ProxyError.INVALID, name + " must be an integer, not " + text);
        }
    }

    private static void subscribe(ConsumerInstance instance, Fields body) {
        List<String> topics = body.texts("topics");
        if (!body.has("topic_pattern")) {
            if (topics.isEmpty()) {
                throw body.invalid("topics", "must be a list of names, unless topic_pattern is given");
            }
            instance.subscribe(Set.copyOf(topics));
        } else if (!topics.isEmpty()) {
            throw new ProxyError(ProxyError.ILLEGAL_STATE, "topics and topic_pattern are mutually exclusive");
        } else {
            try {
                instance.subscribe(Pattern.compile(body.text("topic_pattern")));
            } catch (PatternSyntaxException e) {
                throw body.invalid("topic_pattern", "is not a valid regular expression: " + e.getDescription());
            }
        }
    }

    private static List<TopicPartition> partitions(HttpCall call) throws IOException {
        Fields body = Fields.of(call, "partitions");
        List<TopicPartition> partitions = body.objects("partitions", "topic", "partition").stream()
                .map(ConsumersV2::partition)
                .toList();
        if (partitions.isEmpty()) {
            throw body.invalid("partitions", "must be a list of objects with topic and partition");
        }
        return partitions;
    }

    private static void commit(ConsumerInstance instance, Fields body) {
        if (!body.has("offsets") && !body.has("partitions")) {
            instance.commit();
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
        for (Fields entry : offsets(body)) {
            // The client names the last record that it has processed, and Kafka stores the next one to read.
            next.put(
                    partition(entry),
                    new OffsetAndMetadata(
                            entry.number("offset", -1, Long.MAX_VALUE - 1) + 1, entry.scalar("metadata")));
        }
        instance.commit(next);
    }

    /** Ignores an entry's metadata, which a Kafka consumer stores only with a commit. */
    private static void seek(ConsumerInstance instance, Fields body) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        offsets(body).forEach(entry -> offsets.put(partition(entry), entry.number("offset", 0, Long.MAX_VALUE)));
        Map<TopicPartition, Long> times = new HashMap<>();
        body.objects("timestamps", "topic", "partition", "timestamp", "metadata")
                .forEach(entry -> times.put(partition(entry), entry.time("timestamp")));
        if (offsets.isEmpty() && times.isEmpty()) {
            throw body.invalid(
                    "offsets",
                    "must be a list of objects with topic, partition and offset, unless timestamps is given");
        }
        instance.seek(offsets, times);
    }

    /** The list may also be named {@code partitions}. */
    private static List<Fields> offsets(Fields body) {
        return Stream.of("offsets", "partitions")
                .flatMap(name -> body.objects(name, "topic", "partition", "offset", "metadata").stream())
                .toList();
    }

    private static TopicPartition partition(Fields entry) {
        return new TopicPartition(entry.text("topic"), (int) entry.number("partition", 0, Integer.MAX_VALUE));
    }
}
