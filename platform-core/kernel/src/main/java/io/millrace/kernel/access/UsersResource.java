package io.millrace.kernel.access;

import static io.millrace.api.http.Permission.ADMINISTER;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.broker.Access;
import io.millrace.api.broker.Access.Wish;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * {@code /users}: GET lists the users. {@code /users/{name}}: PUT creates the user or changes its password, with
 * {@code {"password": ..., "read": [...], "write": [...]}}, where the optional lists name topics to grant access to.
 * DELETE removes the user and its ALLOW ACLs.
 */
public final class UsersResource implements HttpResource {

    private static final RouteTable<UsersResource> ROUTES = RouteTable.of(routes -> routes.on(
                    "GET /users", ADMINISTER, (self, _, _) -> self.list())
            .on("PUT /users/*", ADMINISTER, Body.JSON, (self, call, path) -> self.put(path.getFirst(), body(call)))
            .on("DELETE /users/*", ADMINISTER, (self, _, path) -> self.remove(path.getFirst())));

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Access access;

    public UsersResource(Access access) {
        this.access = access;
    }

    @Override
    public Set<String> paths() {
        return Set.of("users");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private HttpAnswer list() throws IOException {
        return HttpAnswer.json(200, JSON.writeValueAsBytes(access.users()));
    }

    private HttpAnswer put(String name, JsonNode body) {
        try {
            List<Wish> actions = actions(body);
            // ACLs first: if they failed last, the caller would get an error although the user exists.
            if (!actions.isEmpty()) {
                access.allow(name, actions);
            }
            access.user(name, body.path("password").asText());
        } catch (IllegalArgumentException e) {
            throw new HttpError(400, e.getMessage());
        }
        return HttpAnswer.empty(204);
    }

    private HttpAnswer remove(String name) {
        if (!access.removeUser(name)) {
            throw new HttpError(404, "user " + name + " does not exist");
        }
        return HttpAnswer.empty(204);
    }

    /** Returns the actions that Kafka's tools grant to a producer and a consumer. */
    private static List<Wish> actions(JsonNode body) {
        List<Wish> actions = new ArrayList<>();
        for (JsonNode topic : body.path("read")) {
            actions.add(new Wish("READ", "TOPIC", topic.asText()));
            actions.add(new Wish("READ", "GROUP", "*"));
        }
        for (JsonNode topic : body.path("write")) {
            actions.add(new Wish("WRITE", "TOPIC", topic.asText()));
            actions.add(new Wish("CREATE", "TOPIC", topic.asText()));
        }
        return actions;
    }

    /** Runs before any change: ACLs left by a rejected request would apply to a later user of that name. */
    private static void checkFields(JsonNode body) {
        body.properties().forEach(field -> {
            JsonNode value = field.getValue();
            switch (field.getKey()) {
                case "password" -> {
                    if (value.asText().isBlank() || value.asText().chars().anyMatch(Character::isISOControl)) {
                        throw new HttpError(
                                400, "a password must not be blank or contain control characters such as line breaks");
                    }
                }
                case "read", "write" -> {
                    if (!value.isNull()
                            && !(value.isArray() && value.valueStream().allMatch(JsonNode::isTextual))) {
                        throw new HttpError(400, "the field " + field.getKey() + " must be a list of topic names");
                    }
                }
                default ->
                    throw new HttpError(
                            400, "unknown field " + field.getKey() + "; the fields are password, read and write");
            }
        });
    }

    private static JsonNode body(HttpCall call) throws IOException {
        try {
            JsonNode body = JSON.readTree(call.body());
            if (body.path("password").isTextual()) {
                checkFields(body);
                return body;
            }
        } catch (JsonProcessingException _) {
            // Reported below without the body, which may contain a password.
        }
        throw new HttpError(400, "the body must have the form {\"password\": \"...\"}");
    }
}
