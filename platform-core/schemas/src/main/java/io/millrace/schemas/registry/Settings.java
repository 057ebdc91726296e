package io.millrace.schemas.registry;

import java.util.stream.Stream;

/**
 * Changes the configuration and mode of a scope, which is a subject or {@link RegistryState#GLOBAL}. Every method
 * throws a {@link RegistryException} to reject its request.
 */
public final class Settings {

    private Settings() {}

    /** @param update its null components keep their values */
    public static Decision<Config> updateConfig(RegistryState state, String scope, Config update) {
        checkScope(scope);
        state.requireWritable(scope);
        return Decision.of(
                update,
                new Change.PutConfig(scope, update.orElse(state.ownConfig(scope).orElse(null))));
    }

    /** @return the configuration that was in effect */
    public static Decision<Config> deleteConfig(RegistryState state, String scope) {
        state.requireWritable(scope);
        if (!scope.equals(RegistryState.GLOBAL) && state.ownConfig(scope).isEmpty()) {
            throw RegistryException.subjectNotFound(scope);
        }
        return Decision.of(state.effectiveConfig(scope), new Change.PutConfig(scope, null));
    }

    /** @param force whether to enter {@link Mode#IMPORT} although the scope has schemas, whose ids may collide */
    public static Decision<Mode> setMode(RegistryState state, String scope, Mode mode, boolean force) {
        checkScope(scope);
        if (mode == Mode.IMPORT && !force && state.effectiveMode(scope) != Mode.IMPORT) {
            Stream<String> subjects = scope.equals(RegistryState.GLOBAL) ? state.subjects("") : Stream.of(scope);
            if (subjects.anyMatch(subject -> !state.versions(subject, false).isEmpty())) {
                throw new RegistryException(
                        ErrorCode.NOT_PERMITTED,
                        RegistryState.describe(scope) + " already has schemas; set force=true to import anyway");
            }
        }
        return Decision.of(mode, new Change.PutMode(scope, mode));
    }

    private static void checkScope(String scope) {
        if (!scope.equals(RegistryState.GLOBAL)) {
            Registrar.checkSubject(scope);
        }
    }

    /** @return the mode that the subject had */
    public static Decision<Mode> deleteMode(RegistryState state, String subject) {
        Mode mode = state.ownMode(subject).orElseThrow(() -> RegistryException.subjectNotFound(subject));
        return Decision.of(mode, new Change.PutMode(subject, null));
    }
}
