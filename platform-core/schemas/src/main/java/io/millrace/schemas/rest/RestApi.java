package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.broker.Access;
import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.schemas.access.Permissions;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.store.KeyStore;
import io.millrace.schemas.store.RegistryStore;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;

/** Routes a request, and renders the result or the error. Thread-safe. */
public final class RestApi {

    /** The principal on a node without authentication. */
    private static final String PLATFORM = "Platform:schemas";

    private final Routes routes = new Routes();
    private final Access access;

    /** @param access null if the node has no ACLs */
    public RestApi(RegistryStore store, KeyStore keys, SchemaParser parser, Access access, Supplier<String> clusterId) {
        this.access = access;
        new SubjectRoutes(store, parser).addTo(routes);
        new SchemaRoutes(store, parser).addTo(routes);
        new SettingRoutes(store).addTo(routes);
        new KeyRoutes(keys).addTo(routes);
        new ImportRoutes(store, keys, parser).addTo(routes);
        routes.on("GET", "/v1/metadata/id", _ -> identity(clusterId.get()));
    }

    private static JsonNode identity(String clusterId) {
        ObjectNode json = Json.object().put("id", "");
        ObjectNode scope = json.putObject("scope");
        scope.putArray("path");
        scope.putObject("clusters").put("kafka-cluster", clusterId).put("schema-registry-cluster", "schema-registry");
        return json;
    }

    /** @throws HttpError if there is no such route, or the media types are not supported */
    public HttpAnswer handle(HttpCall original) throws IOException {
        HttpCall call = ContextPrefix.remove(original);
        Routes.Match match = routes.match(call);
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
            JsonNode result = match.handler()
                    .apply(new Request(call, match.variables(), call.body().readAllBytes(), permissions));
            return new HttpAnswer(200, headers, Json.bytes(result));
        } catch (RegistryException e) {
            return new HttpAnswer(
                    e.code().status(),
                    headers,
                    Json.bytes(Json.object().put("error_code", e.code().code()).put("message", e.getMessage())));
        }
    }
}
