package io.millrace.broker.mirror.control;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.mirror.MirrorChanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jose4j.json.JsonUtil;

/** Serves the routes of {@code /mirrors}. Thread-safe. */
public final class MirrorRequests {

    private static final int DEFAULT_WAIT_SECONDS = 30;

    private final MirrorControl control;

    public MirrorRequests(MirrorControl control) {
        this.control = control;
    }

    public HttpAnswer list() {
        List<String> mirrors = control.names().stream()
                .map(name -> JsonUtil.toJson(MirrorStatus.of(control.sync(name))))
                .toList();
        return HttpAnswer.json(200, "[" + String.join(",", mirrors) + "]");
    }

    public HttpAnswer status(String name) throws InterruptedException {
        MirrorSync sync = control.sync(name);
        sync.refresh();
        return json(200, MirrorStatus.of(sync));
    }

    public HttpAnswer create(HttpCall call) throws IOException {
        RequestBody body = RequestBody.of(call, "name", "source", "config", "client_config", "check_only", "failback");
        Map<String, Object> result = new MirrorSetup(control, body.text("name", "")).create(body);
        return body.flag("check_only") ? json(200, result) : json(201, requireNoProblems(result));
    }

    public HttpAnswer update(String name, HttpCall call) throws IOException {
        MirrorSync sync = control.sync(name);
        Map<String, Object> result =
                new MirrorSetup(control, name).update(RequestBody.of(call, "source", "config", "client_config"));
        sync.wake();
        return json(200, requireNoProblems(result));
    }

    private static Map<String, Object> requireNoProblems(Map<String, Object> result) {
        if (result.get("problems") instanceof List<?> problems && !problems.isEmpty()) {
            throw new HttpError(400, problems.stream().map(Object::toString).collect(Collectors.joining(". ")));
        }
        return result;
    }

    public HttpAnswer delete(String name, HttpCall call) {
        Target target = control.sync(name).target();
        String deletesTopics = call.parameter("delete_topics").orElse("false");
        if (!deletesTopics.matches("true|false")
                || !Set.of("delete_topics").containsAll(call.query().keySet())) {
            throw new HttpError(400, "the only parameter is delete_topics, which is true or false");
        }
        ClusterMetadata metadata = target.metadata();
        Set<String> topics = target.topics(Target.READ_ONLY);
        if (Boolean.parseBoolean(deletesTopics)) {
            // Otherwise the mirror would create them again.
            target.end();
            topics = target.topics(Target.READ_ONLY);
            topics.forEach(topic -> metadata.topicId(topic).ifPresent(metadata.topicChanges()::delete));
        } else if (!topics.isEmpty()) {
            throw new HttpError(
                    409,
                    "mirror " + name + " still has " + topics.size() + " read-only topic(s); keep them with cutover or"
                            + " failover first, or pass --delete-topics");
        }
        metadata.decide(image -> removal(image, name));
        control.update();
        return json(200, Map.of("name", name, "deleted_topics", List.copyOf(topics)));
    }

    private static List<MetadataRecord> removal(ClusterImage image, String name) {
        List<MetadataRecord> records = new ArrayList<>(MirrorChanges.delete(image, name));
        records.addAll(AclSync.forget(image, name));
        records.addAll(StaleReaders.forget(image, name));
        records.add(PublishedFindings.removal(name));
        return records;
    }

    public HttpAnswer verify(String name, HttpCall call) throws IOException {
        Scope scope = RequestBody.of(call, "topics").scope();
        MirrorSync sync = control.sync(name);
        return start(sync, "verify", operation -> new Verification(sync, operation, scope).run());
    }

    public HttpAnswer cutover(String name, HttpCall call) throws IOException {
        RequestBody body = RequestBody.of(call, "topics", "check_only", "force", "wait_seconds");
        Cutover.Options options = new Cutover.Options(
                body.scope(),
                body.flag("check_only"),
                body.flag("force"),
                body.number("wait_seconds", DEFAULT_WAIT_SECONDS));
        MirrorSync sync = control.sync(name);
        return start(sync, "cutover", operation -> new Cutover(sync, operation, options).run());
    }

    public HttpAnswer failover(String name, HttpCall call) throws IOException {
        Scope scope = RequestBody.of(call, "topics").scope();
        MirrorSync sync = control.sync(name);
        return start(sync, "failover", operation -> new Failover(sync, operation, scope).run());
    }

    public HttpAnswer resync(String name, HttpCall call) throws IOException {
        RequestBody body = RequestBody.of(call, "topics", "discard");
        Scope scope = body.scope();
        boolean discards = body.flag("discard");
        MirrorSync sync = control.sync(name);
        return start(sync, "resync", operation -> new Realignment(sync, operation, scope).resync(discards));
    }

    public HttpAnswer failback(String name, HttpCall call) throws IOException {
        Scope scope = RequestBody.of(call, "topics").scope();
        MirrorSync sync = control.sync(name);
        return start(sync, "failback", operation -> new Realignment(sync, operation, scope).failback());
    }

    private static HttpAnswer start(MirrorSync sync, String type, Function<Operation, Map<String, Object>> work) {
        return json(202, sync.start(type, work).toJson());
    }

    public HttpAnswer operation(String name) {
        return json(200, control.sync(name).operation().map(Operation::toJson).orElse(Map.of()));
    }

    public HttpAnswer cancel(String name) {
        Operation operation = control.sync(name)
                .operation()
                .filter(Operation::isRunning)
                .orElseThrow(() -> new HttpError(409, "mirror " + name + " has no running operation"));
        if (!List.of("verify", "cutover").contains(operation.type())) {
            throw new HttpError(409, "a " + operation.type() + " cannot be undone; it continues");
        }
        operation.cancel();
        return json(200, operation.toJson());
    }

    private static HttpAnswer json(int status, Map<String, ?> body) {
        return HttpAnswer.json(status, JsonUtil.toJson(body));
    }
}
