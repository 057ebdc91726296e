package io.millrace.kernel.access;

import static io.millrace.api.http.Permission.NONE;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import java.io.IOException;
import java.util.Map;
import java.util.Set;

/**
 * {@code /session}, for browsers. GET returns whether a login is required and the current user. POST logs in with
 * {@code {"name": ..., "password": ...}}. DELETE logs out. The route needs no authentication.
 */
public final class SessionResource implements HttpResource {

    private static final RouteTable<SessionResource> ROUTES = RouteTable.of(routes -> routes.on(
                    "GET /session", NONE, (self, call, _) -> self.describe(call))
            .on("POST /session", NONE, Body.LOGIN, (self, call, _) -> self.logIn(call))
            .on(
                    "DELETE /session",
                    NONE,
                    (self, call, _) -> new HttpAnswer(204, self.authorizer.endSession(call.headers()), new byte[0])));

    private static final ObjectMapper JSON = new ObjectMapper();

    private final RestAuthorizer authorizer;

    public SessionResource(RestAuthorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public Set<String> paths() {
        return Set.of("session");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private HttpAnswer describe(HttpCall call) throws IOException {
        ObjectNode response = JSON.createObjectNode().put("login", authorizer.isSecured());
        authorizer
                .user(call.headers())
                .ifPresentOrElse(user -> response.put("user", user), () -> response.putNull("user"));
        return new HttpAnswer(
                200,
                Map.of("Content-Type", "application/json", "Cache-Control", "no-store"),
                JSON.writeValueAsBytes(response));
    }

    private HttpAnswer logIn(HttpCall call) throws IOException {
        if (!authorizer.isSecured()) {
            throw new HttpError(409, "this node is unsecured and needs no login");
        }
        try {
            JsonNode body = JSON.readTree(call.body());
            if (body != null
                    && body.path("name").isTextual()
                    && body.path("password").isTextual()) {
                return new HttpAnswer(
                        204,
                        authorizer.beginSession(
                                body.path("name").asText(),
                                body.path("password").asText(),
                                call.client()),
                        new byte[0]);
            }
        } catch (JsonProcessingException _) {
            // Reported below without the body, which may contain a password.
        }
        throw new HttpError(400, "the body must have the form {\"name\": \"...\", \"password\": \"...\"}");
    }
}
