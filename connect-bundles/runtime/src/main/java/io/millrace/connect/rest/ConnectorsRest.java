package io.millrace.connect.rest;

import static io.millrace.api.http.Permission.OPERATE;
import static io.millrace.api.http.Permission.VIEW;
import static io.millrace.api.http.Permission.VIEW_CONFIGS;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.herder.ConnectorStatus;
import io.millrace.connect.herder.Herder;
import io.millrace.connect.store.TargetState;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** {@code /connectors}: made, seen, changed, paused, stopped, restarted, deleted. */
final class ConnectorsRest {

    private final Herder herder;
    private final Statuses statuses;

    ConnectorsRest(Herder herder, Statuses statuses) {
        this.herder = herder;
        this.statuses = statuses;
    }

    static void declare(RouteTable.Builder<ConnectorsRest> routes) {
        routes.on("GET /connectors?expand=info", VIEW_CONFIGS, ConnectorsRest::all)
                .on("GET /connectors", VIEW, ConnectorsRest::all)
                .on("POST /connectors", OPERATE, Body.JSON, (self, call, _) -> self.create(call))
                .on("GET /connectors/*", VIEW_CONFIGS, (self, _, path) -> Json.answer(200, self.statuses.info(path.getFirst())))
                .on("DELETE /connectors/*", OPERATE, (self, call, path) -> {
                    OwnedConnectors.requireDeletable(call, path.getFirst(), self.herder);
                    self.herder.delete(path.getFirst());
                    return HttpAnswer.empty(204);
                })
                .on("GET /connectors/*/config", VIEW_CONFIGS, (self, call, path) -> Json.answer(200, self.config(call, path.getFirst())))
                .on("PUT /connectors/*/config", OPERATE, Body.JSON, (self, call, path) -> self.put(call, path.getFirst()))
                .on("PATCH /connectors/*/config", OPERATE, Body.JSON, (self, call, path) -> self.patch(call, path.getFirst()))
                .on("PUT /connectors/*/config/diff", OPERATE, Body.JSON, (self, call, path) -> self.diff(call, path.getFirst()))
                .on("GET /connectors/*/status", VIEW, (self, _, path) -> Json.answer(200, self.statuses.of(self.herder.find(path.getFirst())
                        .orElseThrow(() -> new HttpError(404, "No status found for connector " + path.getFirst())))))
                .on("GET /connectors/*/metrics", VIEW, (self, _, path) -> Json.answer(200, self.statuses.metrics(path.getFirst())))
                .on("GET /connectors/*/errors", VIEW_CONFIGS, (self, _, path) -> Json.answer(200, self.statuses.errors(path.getFirst())))
                .on("GET /connectors/*/health", VIEW, (self, _, path) -> self.health(self.herder.status(path.getFirst())))
                .on("POST /connectors/*/restart", OPERATE, (self, call, path) -> self.restart(call, path.getFirst()))
                .on("PUT /connectors/*/pause", OPERATE, (self, _, path) -> self.target(path.getFirst(), TargetState.PAUSED, 202))
                .on("PUT /connectors/*/resume", OPERATE, (self, _, path) -> self.target(path.getFirst(), TargetState.STARTED, 202))
                .on("PUT /connectors/*/stop", OPERATE, (self, _, path) -> self.target(path.getFirst(), TargetState.STOPPED, 204))
                .on("GET /connectors/*/topics", VIEW, (self, _, path) -> Json.answer(200, Json.object(path.getFirst(),
                        Json.object("topics", self.herder.find(path.getFirst()).isEmpty() ? Set.of() : self.herder.topics(path.getFirst())))))
                .on("PUT /connectors/*/topics/reset", OPERATE, (self, _, path) -> {
                    if (self.herder.find(path.getFirst()).isPresent()) {
                        self.herder.resetTopics(path.getFirst());
                    }
                    return HttpAnswer.empty(202);
                });
    }

    private HttpAnswer all(HttpCall call, List<String> path) {
        return Json.answer(200, list(call.query().get("expand")));
    }

    private Object list(List<String> expand) {
        if (expand == null) {
            return herder.names();
        }
        Map<String, Object> all = new LinkedHashMap<>();
        boolean status = expand.contains("status");
        boolean info = expand.contains("info");
        boolean metrics = expand.contains("metrics");
        boolean topics = expand.contains("topics");
        for (String name : herder.names()) {
            // It may have been deleted since its name was read.
            herder.find(name).ifPresent(found -> {
                Map<String, Object> one = new LinkedHashMap<>();
                if (status) {
                    one.put("status", statuses.of(found));
                }
                if (info) {
                    one.put("info", statuses.info(found));
                }
                if (metrics) {
                    one.put("metrics", statuses.metrics(found));
                }
                if (topics) {
                    one.put("topics", herder.topics(name));
                }
                all.put(name, one);
            });
        }
        return all;
    }

    private HttpAnswer create(HttpCall call) throws Exception {
        JsonNode body = Json.body(call.body(), Set.of("name", "config", "initial_state", "initial_offsets"));
        JsonNode name = body.path("name");
        if (!body.path("config").isObject() || name.isContainerNode()) {
            throw new HttpError(400, "the body must have the form {\"name\": \"...\", \"config\": {...}}");
        }
        JsonNode state = body.path("initial_state");
        TargetState initial = state.isNull() ? TargetState.STARTED : switch (state.asText("RUNNING").toUpperCase(Locale.ROOT)) {
            case "RUNNING" -> TargetState.STARTED;
            case "PAUSED" -> TargetState.PAUSED;
            case "STOPPED" -> TargetState.STOPPED;
            default -> throw new HttpError(400, "initial_state must be RUNNING, PAUSED or STOPPED, not " + state);
        };
        String wanted = name.isNull() || name.isMissingNode() ? "" : name.asText().strip();
        JsonNode offsets = body.path("initial_offsets");
        if (offsets.isNull() || offsets.isMissingNode()) {
            herder.put(wanted, Json.strings(body.get("config")), initial, false);
        } else if (Json.plain(offsets) instanceof List<?> list) {
            herder.putAt(wanted, Json.strings(body.get("config")), initial, list);
        } else {
            throw new HttpError(400, "initial_offsets must have the form [{\"partition\": {...}, \"offset\": {...}}]");
        }
        return located(call, wanted);
    }

    /** SQL's FLUSH needs the password of a source's database. */
    private Map<String, String> config(HttpCall call, String name) {
        Map<String, String> config = herder.config(name);
        return call.isExternal() ? HiddenPasswords.of(name, config).hide(config) : config;
    }

    /** Returns the settings with the passwords that the client was not shown. */
    static Map<String, String> withPasswords(Herder herder, String name, Map<String, String> sent) {
        Map<String, String> stored = name != null && herder.names().contains(name) ? herder.config(name) : Map.of();
        return HiddenPasswords.of(name, stored).restore(sent, stored);
    }

    private HttpAnswer put(HttpCall call, String name) throws Exception {
        boolean made = herder.put(name, withPasswords(herder, name, Json.strings(Json.body(call.body()))), TargetState.STARTED, true);
        return made ? located(call, name) : Json.answer(200, statuses.info(name));
    }

    private HttpAnswer patch(HttpCall call, String name) throws Exception {
        if (!MediaTypes.hasBody(call)) {
            herder.config(name);
        }
        herder.patch(name, withPasswords(herder, name, Json.strings(Json.body(call.body()))));
        return Json.answer(200, statuses.info(name));
    }

    private HttpAnswer diff(HttpCall call, String name) throws Exception {
        Map<String, String> now = herder.config(name);
        Map<String, String> then = withPasswords(herder, name, Json.strings(Json.body(call.body())));
        then.putIfAbsent(ConnectorConfig.NAME, name);
        return Json.answer(200, herder.validated(then, checked -> ConfigDiff.of(name, now, then, checked)));
    }

    private HttpAnswer located(HttpCall call, String name) {
        Map<String, Object> created = statuses.info(name);
        // As in Kafka Connect, the response shows the connector before its start, which runs in the background.
        created.put("tasks", List.of());
        HttpAnswer plain = Json.answer(201, created);
        Map<String, String> headers = new LinkedHashMap<>(plain.headers());
        headers.put("Location", call.baseUrl() + "/connectors/" + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20"));
        return new HttpAnswer(201, headers, plain.body());
    }

    private HttpAnswer target(String name, TargetState target, int status) throws InterruptedException {
        if (herder.find(name).isEmpty()) {
            throw new HttpError(404, "Unknown connector " + name);
        }
        herder.target(name, target);
        return HttpAnswer.empty(status);
    }

    /** 503 unless the connector and all its tasks are ready: for probes that look at nothing else. */
    private HttpAnswer health(ConnectorStatus status) {
        boolean ready = status.readiness().ready() && status.tasks().stream().allMatch(task -> task.readiness().ready());
        return Json.answer(ready ? 200 : 503, statuses.readiness(status));
    }

    private HttpAnswer restart(HttpCall call, String name) throws InterruptedException {
        boolean includeTasks = call.parameter("includeTasks").map(Boolean::parseBoolean).orElse(false);
        boolean onlyFailed = call.parameter("onlyFailed").map(Boolean::parseBoolean).orElse(false);
        Optional<ConnectorStatus> before = herder.find(name);
        if (before.isEmpty()) {
            throw new HttpError(404, "Unknown connector: " + name);
        }
        ConnectorStatus planned = herder.restart(name, includeTasks, onlyFailed);
        return includeTasks || onlyFailed ? Json.answer(202, statuses.of(planned)) : HttpAnswer.empty(204);
    }
}
