package io.millrace.connect.rest;

import static io.millrace.api.http.Permission.OPERATE;
import static io.millrace.api.http.Permission.VIEW_CONFIGS;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.connect.herder.Copies;
import io.millrace.connect.herder.Herder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code /copies}: database copies. Verification and cutover run in the background and report in the status. */
final class CopiesRest {

    private final Copies copies;

    CopiesRest(Herder herder) {
        this.copies = new Copies(herder);
    }

    /** A copy's status may quote rows. */
    static void declare(RouteTable.Builder<CopiesRest> routes) {
        routes.on("GET /copies", VIEW_CONFIGS, (self, _, _) -> self.list())
                .on("POST /copies", OPERATE, Body.JSON, (self, call, _) -> self.create(call))
                .on(
                        "GET /copies/*",
                        VIEW_CONFIGS,
                        (self, _, path) -> Json.answer(200, self.copies.status(path.getFirst())))
                .on(
                        "DELETE /copies/*",
                        OPERATE,
                        (self, _, path) -> Json.answer(200, self.copies.delete(path.getFirst())));
        for (String operation : List.of("verify", "repair", "cutover", "cancel")) {
            routes.on(
                    "POST /copies/*/" + operation,
                    OPERATE,
                    (self, call, path) -> self.start(call, path.getFirst(), operation));
        }
    }

    private HttpAnswer list() throws InterruptedException {
        List<Object> all = new ArrayList<>();
        for (String name : copies.names()) {
            try {
                all.add(copies.status(name));
            } catch (HttpError e) {
                all.add(Json.object(
                        "name",
                        name,
                        "state",
                        "failed",
                        "healthy",
                        false,
                        "problems",
                        List.of(e.getMessage()),
                        "tables",
                        List.of()));
            }
        }
        return Json.answer(200, all);
    }

    private HttpAnswer create(HttpCall call) throws IOException, InterruptedException {
        JsonNode body = Json.body(call.body(), Set.of("name", "config", "check_only"));
        JsonNode checkOnly = body.path("check_only");
        if (!call.query().isEmpty()
                || !body.path("name").isTextual()
                || !body.path("config").isObject()
                || !(checkOnly.isMissingNode() || checkOnly.isBoolean())) {
            throw new HttpError(
                    400,
                    "send no parameters, and a body of the form {\"name\": \"...\", \"config\": {\"source\": \"...\","
                            + " \"target\": \"...\"}, \"check_only\": false}");
        }
        String name = body.get("name").asText();
        Map<String, String> settings = Json.strings(body.get("config"));
        return checkOnly.asBoolean()
                ? Json.answer(200, copies.check(name, settings))
                : Json.answer(201, copies.create(name, settings));
    }

    private HttpAnswer start(HttpCall call, String name, String operation) throws IOException, InterruptedException {
        if (!call.query().isEmpty()) {
            throw new HttpError(
                    400,
                    operation + " takes no parameters: "
                            + String.join(", ", call.query().keySet()));
        }
        Map<String, Object> signal = new LinkedHashMap<>(Map.of("type", operation));
        if (MediaTypes.hasBody(call)) {
            Set<String> flags = switch (operation) {
                case "cutover" -> Set.of("rows_only", "full", "check_only");
                case "cancel" -> Set.of();
                default -> Set.of("rows_only");
            };
            for (Map.Entry<String, JsonNode> flag :
                    Json.body(call.body(), flags).properties()) {
                if (!flag.getValue().isBoolean()) {
                    throw new HttpError(400, flag.getKey() + " must be true or false");
                }
                signal.put(flag.getKey(), flag.getValue().asBoolean());
            }
        }
        // A type of its own, because a plugin of an earlier release would ignore the flag and cut over.
        if (Boolean.TRUE.equals(signal.remove("check_only"))) {
            signal.put("type", "check");
        }
        return Json.answer(202, copies.start(name, signal));
    }
}
