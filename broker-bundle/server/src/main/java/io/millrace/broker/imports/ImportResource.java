package io.millrace.broker.imports;

import static io.millrace.api.http.Permission.ADMINISTER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.broker.Access;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.TopicImage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jose4j.json.JsonUtil;

/**
 * {@code /imports}: the {@link Imports} of a cluster, through any node. Status 503 means that the same request may
 * succeed later.
 */
public record ImportResource(ClusterMetadata metadata, Access access, Supplier<Optional<OtherNodes>> others)
        implements HttpResource {

    private static final RouteTable<ImportResource> ROUTES = RouteTable.of(
            routes -> routes.on("POST /imports", ADMINISTER, Body.JSON, (self, call, _) -> self.begin(call))
                    .on("POST /imports/*/partitions/*", ADMINISTER, Body.FILE, ImportResource::append)
                    .on("POST /imports/*/complete", ADMINISTER, ImportResource::complete));

    /** A request may be larger only if the topic allows larger batches. */
    private static final int MAX_REQUEST_BYTES = 4 << 20;

    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public Set<String> paths() {
        return Set.of("imports");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return ROUTES.dispatch(this, call);
        } catch (ApiException e) {
            int status = switch (e) {
                case CorruptRecordException _, OffsetOutOfRangeException _ -> 400;
                case RetriableException _ -> 503;
                case TopicExistsException _ -> 409;
                default -> 400;
            };
            throw new HttpError(status, e.getMessage());
        }
    }

    private HttpAnswer begin(HttpCall call) throws IOException {
        ImportRequest.checkKnown(call.query().keySet());
        ImportRequest request = ImportRequest.parse(new String(call.body().readAllBytes(), UTF_8));
        if (!allows(call, Access.Wish.ofCluster("CREATE"))) {
            authorize(call, "CREATE", request.mark().topic());
        }
        authorize(call, "WRITE", request.mark().topic());
        TopicImage topic = new Imports(metadata)
                .begin(request.mark(), request.partitions(), request.replicationFactor(), request.config());
        return HttpAnswer.json(201, JsonUtil.toJson(Map.of("id", topic.id().toString())));
    }

    private HttpAnswer append(HttpCall call, List<String> path) throws IOException, InterruptedException {
        ImportRequest.checkKnown(call.query().keySet(), "end_offset", "start_offset");
        TopicImage topic = writableTopic(call, path.getFirst());
        long index = number("the partition", path.getLast());
        if (index >= topic.partitions()) {
            throw new HttpError(404, "topic " + topic.name() + " has no partition " + index);
        }
        long end = number("end_offset", call.parameter("end_offset").orElse(""));
        long start = number("start_offset", call.parameter("start_offset").orElse("0"));
        byte[] batches = batches(call, topic);
        if (call.caller().isPresent()) {
            Thread.sleep(access.charge(call.caller().get(), "", Access.Transfer.PRODUCE, batches.length));
        }
        int leader = metadata.leaderNode(new TopicPartition(topic.name(), (int) index))
                .orElse(-1);
        if (leader >= 0 && leader != metadata.self().id() && !OtherNodes.isAsked(call)) {
            return otherNodes()
                    .post(leader, target(call) + "?end_offset=" + end + "&start_offset=" + start, Map.of(), batches);
        }
        // The HTTP server interrupts its threads when it stops, which would close the log's files.
        FutureTask<Long> append = new FutureTask<>(() -> new Imports(metadata)
                .append(topic, (int) index, end, MemoryRecords.readableRecords(ByteBuffer.wrap(batches)), start));
        Thread.ofVirtual().name("import " + topic.name()).start(append);
        try {
            return HttpAnswer.json(200, JsonUtil.toJson(Map.of("end_offset", append.get())));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    private byte[] batches(HttpCall call, TopicImage topic) throws IOException {
        String maxBatchBytes = topic.config()
                .getOrDefault(
                        "max.message.bytes", metadata.settings().topicDefaults().get("max.message.bytes"));
        int limit = Math.max(MAX_REQUEST_BYTES, Integer.parseInt(maxBatchBytes.strip()));
        byte[] batches = call.body().readNBytes(limit);
        // The client reads the response only after it has sent everything.
        if (call.body().transferTo(OutputStream.nullOutputStream()) > 0) {
            throw new HttpError(
                    413,
                    "the request is larger than " + MAX_REQUEST_BYTES + " bytes and than max.message.bytes="
                            + maxBatchBytes + " of topic " + topic.name());
        }
        return batches;
    }

    private HttpAnswer complete(HttpCall call, List<String> path) throws InterruptedException {
        ImportRequest.checkKnown(call.query().keySet());
        new Imports(metadata).complete(writableTopic(call, path.getFirst()));
        if (!OtherNodes.isAsked(call)) {
            // So that no leader with older metadata rejects a producer after this response.
            otherNodes().ask("POST", target(call), call.headers(), NOTIFY_TIMEOUT);
        }
        return HttpAnswer.empty(204);
    }

    private OtherNodes otherNodes() {
        return others.get().orElseThrow(() -> new HttpError(503, "the node is starting or stopping"));
    }

    private static String target(HttpCall call) {
        return "/" + String.join("/", call.path());
    }

    private TopicImage writableTopic(HttpCall call, String id) {
        // A node that was asked by another one may not have heard of the topic yet.
        HttpError unknown = new HttpError(OtherNodes.isAsked(call) ? 503 : 404, "no topic has the id " + id);
        if (!id.matches("[\\w-]{22}")) {
            throw unknown;
        }
        TopicImage topic = metadata.image().topic(Uuid.fromString(id)).orElseThrow(() -> unknown);
        authorize(call, "WRITE", topic.name());
        return topic;
    }

    private void authorize(HttpCall call, String operation, String topic) {
        if (!allows(call, new Access.Wish(operation, "TOPIC", topic))) {
            throw new HttpError(
                    403, call.caller().orElseThrow() + " lacks the permission " + operation + " on topic " + topic);
        }
    }

    /** There is no caller on an unsecured node, and in a request that another node has authorized. */
    private boolean allows(HttpCall call, Access.Wish action) {
        return call.caller()
                .map(caller -> access.allows(caller, call.client(), action, call.method() + " " + target(call)))
                .orElse(true);
    }

    private static long number(String name, String text) {
        try {
            if (Long.parseLong(text) >= 0) {
                return Long.parseLong(text);
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw new HttpError(400, name + " must be a non-negative number, not '" + text + "'");
    }
}
