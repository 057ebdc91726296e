package io.millrace.schemas.rest;

import static io.millrace.api.http.Permission.AUTHENTICATED;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.broker.Access;
import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.schemas.access.Permissions;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.store.KeyStore;
import io.millrace.schemas.store.RegistryStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Routes a request, and renders the result or the error. Thread-safe. */
public final class RestApi {

    /** The principal on a node without authentication. */
    private static final String PLATFORM = "Platform:schemas";

    /** All routes need only authentication, because each checks the ACLs of its subject's topic. */
    public static final RouteTable<RestApi> ROUTES = RouteTable.of(table -> {
        SubjectRoutes.addTo(new Rows<>(table, api -> api.subjects));
        SchemaRoutes.addTo(new Rows<>(table, api -> api.schemas));
        SettingRoutes.addTo(new Rows<>(table, api -> api.settings));
        KeyRoutes.addTo(new Rows<>(table, api -> api.keys));
        ImportRoutes.addTo(new Rows<>(table, api -> api.imports));
        new Rows<>(table, api -> api.clusterId).on("GET /v1/metadata/id", (id, _) -> identity(id.get()));
        for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
            table.on(
                    method + " /contexts/*/*/**",
                    AUTHENTICATED,
                    Body.JSON,
                    (api, call, _) -> api.handle(ContextPrefix.remove(call)));
        }
    });

    /** Adds the routes that one part of the API serves. */
    record Rows<T>(RouteTable.Builder<RestApi> table, Function<RestApi, T> part) {

        Rows<T> on(String route, BiFunction<T, Request, JsonNode> handler) {
            Body body = route.startsWith("POST") || route.startsWith("PUT") ? Body.JSON : Body.NONE;
            table.on(
                    route,
                    AUTHENTICATED,
                    body,
                    (api, call, variables) ->
                            api.respond(call, variables, request -> handler.apply(part.apply(api), request)));
            return this;
        }
    }

    private final SubjectRoutes subjects;
    private final SchemaRoutes schemas;
    private final SettingRoutes settings;
    private final KeyRoutes keys;
    private final ImportRoutes imports;
    private final Supplier<String> clusterId;
    private final Access access;

    /** @param access null if the node has no ACLs */
    public RestApi(RegistryStore store, KeyStore keys, SchemaParser parser, Access access, Supplier<String> clusterId) {
        this.subjects = new SubjectRoutes(store, parser);
        this.schemas = new SchemaRoutes(store, parser);
        this.settings = new SettingRoutes(store);
        this.keys = new KeyRoutes(keys);
        this.imports = new ImportRoutes(store, keys, parser);
        this.clusterId = clusterId;
        this.access = access;
    }

    private static JsonNode identity(String clusterId) {
        ObjectNode json = Json.object().put("id", "");
        ObjectNode scope = json.putObject("scope");
        scope.putArray("path");
        scope.putObject("clusters").put("kafka-cluster", clusterId).put("schema-registry-cluster", "schema-registry");
        return json;
    }

    /** @throws HttpError if there is no such route, or the media types are not supported */
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private HttpAnswer respond(HttpCall call, List<String> variables, Function<Request, JsonNode> handler)
            throws IOException {
        MediaTypes.checkContentType(call);
        Map<String, String> headers = Map.of(
                "Content-Type",
                MediaTypes.negotiate(call),
                "Cache-Control",
                "no-store",
                "X-Content-Type-Options",
                "nosniff");
        Identity caller = new Identity(call.caller().orElse(PLATFORM), call.client());
        Permissions permissions = new Permissions(access, caller, call.method() + " /" + String.join("/", call.path()));
        try {
            JsonNode result =
                    handler.apply(new Request(call, variables, call.body().readAllBytes(), permissions));
            return new HttpAnswer(200, headers, Json.bytes(result));
        } catch (RegistryException e) {
            return new HttpAnswer(
                    e.code().status(),
                    headers,
                    Json.bytes(Json.object().put("error_code", e.code().code()).put("message", e.getMessage())));
        }
    }
}
