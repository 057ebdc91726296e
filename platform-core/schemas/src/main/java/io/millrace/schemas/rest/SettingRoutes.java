package io.millrace.schemas.rest;

import static io.millrace.schemas.registry.RegistryState.GLOBAL;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.access.Permissions.Operation;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.CompatibilityLevel;
import io.millrace.schemas.registry.Config;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.Mode;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.Settings;
import io.millrace.schemas.store.RegistryStore;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code /config} and {@code /mode}, for the registry and for a subject. */
final class SettingRoutes {

    private static final String LEVEL = "compatibilityLevel";

    private final RegistryStore store;

    SettingRoutes(RegistryStore store) {
        this.store = store;
    }

    void addTo(Routes routes) {
        routes.on(
                        "GET",
                        "/config",
                        _ -> store.read(state -> state.effectiveConfig(GLOBAL)).toJson(LEVEL))
                .on("PUT", "/config", request -> updateConfig(request, administered(request, GLOBAL)))
                .on("DELETE", "/config", request -> deleteConfig(administered(request, GLOBAL)))
                .on("GET", "/config/*", this::subjectConfig)
                .on("PUT", "/config/*", request -> updateConfig(request, request.subject(Operation.ALTER_CONFIGS)))
                .on("DELETE", "/config/*", request -> deleteConfig(request.subject(Operation.ALTER_CONFIGS)))
                .on("GET", "/mode", _ -> json(store.read(state -> state.effectiveMode(GLOBAL))))
                .on("PUT", "/mode", request -> setMode(request, administered(request, GLOBAL)))
                .on("GET", "/mode/*", this::subjectMode)
                .on(
                        "PUT",
                        "/mode/*",
                        request -> setMode(
                                request,
                                administered(request, request.variables().getFirst())))
                .on(
                        "DELETE",
                        "/mode/*",
                        request -> deleteMode(
                                administered(request, request.variables().getFirst())));
    }

    private static String administered(Request request, String scope) {
        request.permissions().requireAdministration();
        return scope;
    }

    private JsonNode subjectConfig(Request request) {
        String subject = request.subject(Operation.DESCRIBE);
        return store.read(state -> request.flag("defaultToGlobal")
                        ? Optional.of(state.effectiveConfig(subject))
                        : state.ownConfig(subject))
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.CONFIG_NOT_FOUND,
                        "Subject '" + subject + "' does not have subject-level compatibility configured"))
                .toJson(LEVEL);
    }

    private JsonNode updateConfig(Request request, String scope) {
        JsonNode body = request.body("compatibility", "normalize");
        if (body.hasNonNull("normalize") && !body.get("normalize").isBoolean()) {
            throw new RegistryException(ErrorCode.INVALID_REQUEST, "the field normalize must be true or false");
        }
        Boolean normalize = body.hasNonNull("normalize") ? body.get("normalize").booleanValue() : null;
        CompatibilityLevel level = normalize != null && !body.hasNonNull("compatibility")
                ? null
                : constant(body, "compatibility", CompatibilityLevel.values(), ErrorCode.INVALID_COMPATIBILITY_LEVEL);
        return store.write(state -> Settings.updateConfig(state, scope, new Config(level, normalize)))
                .toJson("compatibility");
    }

    private JsonNode deleteConfig(String scope) {
        return store.write(state -> Settings.deleteConfig(state, scope)).toJson(LEVEL);
    }

    private JsonNode subjectMode(Request request) {
        String subject = request.subject(Operation.DESCRIBE);
        return json(store.read(state -> request.flag("defaultToGlobal")
                        ? Optional.of(state.effectiveMode(subject))
                        : state.ownMode(subject))
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.MODE_NOT_FOUND,
                        "Subject '" + subject + "' does not have subject-level mode configured")));
    }

    private JsonNode setMode(Request request, String scope) {
        Mode mode = constant(request.body("mode"), "mode", Mode.values(), ErrorCode.INVALID_MODE);
        return json(store.write(state -> Settings.setMode(state, scope, mode, request.flag("force"))));
    }

    private JsonNode deleteMode(String subject) {
        return json(store.write(state -> Settings.deleteMode(state, subject)));
    }

    private static JsonNode json(Mode mode) {
        return Json.object().put("mode", mode.name());
    }

    private static <E extends Enum<E>> E constant(JsonNode body, String field, E[] constants, ErrorCode error) {
        return Stream.of(constants)
                .filter(constant ->
                        constant.name().equalsIgnoreCase(body.path(field).asText()))
                .findFirst()
                .orElseThrow(() -> new RegistryException(
                        error, "the field " + field + " must be one of " + Arrays.toString(constants)));
    }
}
