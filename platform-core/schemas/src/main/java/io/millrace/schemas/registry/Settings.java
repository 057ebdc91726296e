package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.stream.Stream;

/**
 * Changes the configuration and mode of a scope, which is a subject or a context. Every method
 * throws a {@link RegistryException} to reject its request.
 */
public final class Settings {

    private Settings() {}

    /** @param update the members to change; a null or empty one is removed */
    public static Decision<ObjectNode> updateConfig(RegistryState state, String scope, ObjectNode update) {
        QualifiedSubject.parse(scope).checkScope();
        state.requireWritable(scope);
        Config given = Config.fromJson(update);
        given.check();
        if (QualifiedSubject.parse(scope).isContext() && given.text("alias").isPresent()) {
            throw new RegistryException(ErrorCode.INVALID_REQUEST, "the field alias is only for a subject");
        }
        ObjectNode members = state.ownConfig(scope).map(Config::toJson).orElseGet(Json::object);
        return Decision.of(given.toJson(), new Change.PutConfig(scope, Config.fromJson(members.setAll(update))));
    }

    /** @return the configuration that was in effect */
    public static Decision<Config> deleteConfig(RegistryState state, String scope) {
        state.requireWritable(scope);
        if (!QualifiedSubject.parse(scope).isContext() && state.ownConfig(scope).isEmpty()) {
            throw RegistryException.subjectNotFound(scope);
        }
        return Decision.of(state.effectiveConfig(scope), new Change.PutConfig(scope, null));
    }

    /** @param force whether to enter {@link Mode#IMPORT} although the scope has schemas, whose ids may collide */
    public static Decision<Mode> setMode(RegistryState state, String scope, Mode mode, boolean force) {
        QualifiedSubject parsed = QualifiedSubject.parse(scope);
        parsed.checkScope();
        if (mode == Mode.IMPORT && !force && state.effectiveMode(scope) != Mode.IMPORT) {
            Stream<String> subjects = parsed.isContext()
                    ? state.subjects(scope.isEmpty() ? QualifiedSubject.DEFAULT_PREFIX : scope)
                    : Stream.of(scope);
            if (subjects.anyMatch(subject -> !state.versions(subject, false).isEmpty())) {
                throw new RegistryException(
                        ErrorCode.NOT_PERMITTED,
                        RegistryState.describe(scope) + " already has schemas; set force=true to import anyway");
            }
        }
        return Decision.of(mode, new Change.PutMode(scope, mode));
    }

    /** @return the mode that the subject had */
    public static Decision<Mode> deleteMode(RegistryState state, String subject) {
        Mode mode = state.ownMode(subject).orElseThrow(() -> RegistryException.subjectNotFound(subject));
        return Decision.of(mode, new Change.PutMode(subject, null));
    }
}
