package io.millrace.schemas.rest;

import static io.millrace.schemas.registry.RegistryState.GLOBAL;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.access.Permissions.Operation;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.CompatibilityLevel;
import io.millrace.schemas.registry.Config;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.Mode;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.Settings;
import io.millrace.schemas.store.RegistryStore;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code /config} and {@code /mode}, for a context and for a subject. */
final class SettingRoutes {

    /** The name of {@link Config#LEVEL} in an update. */
    private static final String UPDATED_LEVEL = "compatibility";

    private final RegistryStore store;

    SettingRoutes(RegistryStore store) {
        this.store = store;
    }

    static void addTo(RestApi.Rows<SettingRoutes> routes) {
        routes.on(
                        "GET /config",
                        (self, _) -> self.store
                                .read(state -> state.effectiveConfig(GLOBAL))
                                .toJson())
                .on("PUT /config", (self, request) -> self.updateConfig(request, administered(request, GLOBAL)))
                .on("DELETE /config", (self, request) -> self.deleteConfig(administered(request, GLOBAL)))
                .on("GET /config/*", SettingRoutes::subjectConfig)
                .on("PUT /config/*", (self, request) -> self.updateConfig(request, configured(request)))
                .on("DELETE /config/*", (self, request) -> self.deleteConfig(configured(request)))
                .on("GET /mode", (self, _) -> json(self.store.read(state -> state.effectiveMode(GLOBAL))))
                .on("PUT /mode", (self, request) -> self.setMode(request, administered(request, GLOBAL)))
                .on("GET /mode/*", SettingRoutes::subjectMode)
                .on("PUT /mode/*", (self, request) -> self.setMode(request, administered(request, request.scope())))
                .on("DELETE /mode/*", (self, request) -> self.deleteMode(administered(request, request.scope())));
    }

    private static String administered(Request request, String scope) {
        request.permissions().requireAdministration();
        return scope;
    }

    private static String configured(Request request) {
        if (QualifiedSubject.parse(request.scope()).isContext()) {
            return administered(request, request.scope());
        }
        request.subject(Operation.ALTER_CONFIGS);
        return request.scope();
    }

    /** Everybody may read the settings of a context. */
    private static String described(Request request) {
        if (!QualifiedSubject.parse(request.scope()).isContext()) {
            request.subject(Operation.DESCRIBE);
        }
        return request.scope();
    }

    private JsonNode subjectConfig(Request request) {
        String subject = described(request);
        return store.read(state -> request.flag("defaultToGlobal")
                        ? Optional.of(state.effectiveConfig(subject))
                        : state.ownConfig(subject))
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.CONFIG_NOT_FOUND,
                        "Subject '" + subject + "' does not have subject-level compatibility configured"))
                .toJson();
    }

    private JsonNode updateConfig(Request request, String scope) {
        JsonNode body = request.body(
                Stream.concat(Stream.of(UPDATED_LEVEL), Config.MEMBERS.stream()).toArray(String[]::new));
        ObjectNode update = body.<ObjectNode>deepCopy().retain(Config.MEMBERS);
        Stream.of(Config.LEVEL, "normalize")
                .filter(name -> update.path(name).isNull())
                .forEach(update::remove);
        // Clients that modify a response send the level under its name there, too.
        String level = body.hasNonNull(UPDATED_LEVEL) || update.isEmpty() ? UPDATED_LEVEL : Config.LEVEL;
        if (body.hasNonNull(level) || update.isEmpty()) {
            update.put(
                    Config.LEVEL,
                    constant(body, level, CompatibilityLevel.values(), ErrorCode.INVALID_COMPATIBILITY_LEVEL)
                            .name());
        }
        ObjectNode updated = store.write(state -> Settings.updateConfig(state, scope, update));
        return updated.has(Config.LEVEL) ? updated.set(UPDATED_LEVEL, updated.remove(Config.LEVEL)) : updated;
    }

    private JsonNode deleteConfig(String scope) {
        return store.write(state -> Settings.deleteConfig(state, scope)).toJson();
    }

    private JsonNode subjectMode(Request request) {
        String subject = described(request);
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
