package io.millrace.sql.platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.sql.dataflow.StoredJson;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.ByteArrayInputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.InvalidSyntaxException;

/** Calls the node's own REST resources for connectors and jobs, with the platform's rights. Thread-safe. */
public record LocalRest(Node node) {

    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;

    /** Returns empty if the resource does not exist. */
    public Optional<JsonNode> get(String... path) {
        return call("GET", null, path);
    }

    public void createConnector(String name, String owner, Map<String, String> config) {
        Map<String, String> declared = new HashMap<>(config);
        declared.put("millrace.hide.passwords", "true");
        declared.put("millrace.owner", owner);
        if (call("PUT", declared, "connectors", name, "config").isEmpty()) {
            throw SqlState.CANNOT_CONNECT_NOW.error("the node has no Connect runtime");
        }
    }

    /** Makes a connector start from the beginning, with these changes of its settings. Can be repeated. */
    public void rewindConnector(String name, Supplier<Map<String, String>> whileStopped) {
        stopConnector(name);
        try {
            if (!Node.eventually(() -> tryToResetOffsets(name))) {
                call("DELETE", null, "connectors", name, "offsets");
            }
            patchConnector(name, whileStopped.get());
        } finally {
            // A stopped connector counts as stopped by the user, and would get no second attempt.
            resumeConnector(name);
        }
    }

    public void stopConnector(String name) {
        call("PUT", null, "connectors", name, "stop");
    }

    public void resumeConnector(String name) {
        call("PUT", null, "connectors", name, "resume");
    }

    /** Fails until the connector's tasks have stopped and left their group. */
    private boolean tryToResetOffsets(String name) {
        try {
            call("DELETE", null, "connectors", name, "offsets");
            return true;
        } catch (SqlException _) {
            return false;
        }
    }

    public void patchConnector(String name, Map<String, String> changes) {
        call("PATCH", changes, "connectors", name, "config");
    }

    public void deleteConnector(String name) {
        call("DELETE", null, "connectors", name);
    }

    /** Returns why the job or its absence keeps a view from advancing; empty if it runs or is about to. */
    public Optional<String> jobFailure(String job) {
        Optional<JsonNode> status = get("jobs", job);
        if (status.isEmpty()) {
            return Optional.of("its job " + job + " does not exist");
        }
        String state = status.get().path("state").asText();
        return state.equals("FAILED") || state.equals("WAITING")
                ? Optional.of("its job " + job + " is " + state + ": "
                        + status.get().path("detail").asText())
                : Optional.empty();
    }

    /** @param detail the first line of the error, if any */
    public record Status(String state, String detail) {}

    public Status connectorStatus(String connector) {
        Optional<JsonNode> status = get("connectors", connector, "status");
        if (status.isEmpty()) {
            return new Status("MISSING", "");
        }
        return Stream.concat(
                        Stream.of(status.get().path("connector")),
                        status.get().path("tasks").valueStream())
                .map(part -> new Status(
                        part.path("state").asText(),
                        part.path("trace").asText().lines().findFirst().orElse("")))
                .filter(part -> !part.state.equals("RUNNING") || !part.detail.isEmpty())
                .min(Comparator.comparing(part -> part.state.equals("RUNNING")))
                .orElse(new Status("RUNNING", ""));
    }

    /** A connector is reported as stopped before its tasks are. */
    public boolean hasStopped(String connector) {
        return get("connectors", connector, "status")
                .filter(status ->
                        status.path("connector").path("state").asText().equals("STOPPED")
                                && status.path("tasks").isEmpty())
                .isPresent();
    }

    private Optional<JsonNode> call(String method, Object body, String... path) {
        byte[] bytes = body == null ? new byte[0] : StoredJson.write(body).getBytes(UTF_8);
        HttpAnswer[] answer = new HttpAnswer[1];
        Node.eventually(() -> {
            answer[0] = send(new HttpCall(
                    method,
                    List.of(path),
                    Map.of(),
                    Map.of("content-type", "application/json", "content-length", Integer.toString(bytes.length)),
                    new ByteArrayInputStream(bytes)));
            return answer[0].status() != UNAVAILABLE && answer[0].status() != CONFLICT;
        });
        int status = answer[0].status();
        if (status == NOT_FOUND) {
            return Optional.empty();
        }
        JsonNode json = StoredJson.tree(answer[0].body().length == 0 ? "{}" : new String(answer[0].body(), UTF_8));
        if (status >= 300) {
            throw (status == 400 ? SqlState.INVALID_OBJECT_DEFINITION : SqlState.SYSTEM_ERROR)
                    .error(withoutValidationFrame(json.path("message").asText()));
        }
        return Optional.of(json);
    }

    /** Connect puts the errors of a connector's settings between two lines that are of no use in SQL. */
    private static String withoutValidationFrame(String message) {
        return message.replaceFirst(
                "(?s)^Connector configuration is invalid[^\n]*\n(.*)\nYou can also find[^\n]*$", "$1");
    }

    private HttpAnswer send(HttpCall call) {
        try {
            HttpResource resource = resource(call.path().getFirst());
            Optional<OtherNodes> others = node.find(OtherNodes.class);
            Optional<HttpAnswer> forwarded = resource.duty() == null || others.isEmpty()
                    ? Optional.empty()
                    : others.get().askLeader(resource.duty(), call);
            return forwarded.isPresent() ? forwarded.get() : resource.handle(call);
        } catch (InterruptedException e) {
            throw Node.interrupted(e);
        } catch (Exception e) {
            return HttpAnswer.json(
                    e instanceof HttpError error ? error.status() : 500,
                    StoredJson.write(Map.of("message", String.valueOf(e.getMessage()))));
        }
    }

    private HttpResource resource(String path) throws InvalidSyntaxException {
        return node.context().getServiceReferences(HttpResource.class, null).stream()
                .map(node.context()::getService)
                .filter(resource -> resource != null && resource.paths().contains(path))
                .findFirst()
                .orElseThrow(() -> new HttpError(UNAVAILABLE, "the node has no " + path + " yet"));
    }
}
