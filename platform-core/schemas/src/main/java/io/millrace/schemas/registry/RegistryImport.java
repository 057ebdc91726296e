package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * The contents of another registry, which are added in one write or not at all.
 *
 * @param highestIds by context
 * @param configs by scope, as are the modes
 * @param force whether to accept schemas and settings that this registry can only pass on, as after a takeover
 */
public record RegistryImport(
        Map<String, Integer> highestIds,
        List<SubjectVersion> versions,
        Map<String, Config> configs,
        Map<String, Mode> modes,
        List<JsonNode> keys,
        boolean force) {

    private static final int MAX_PROBLEMS = 10;

    /**
     * Ignores the registry's modes. Repeating an import changes nothing.
     *
     * @return the number of versions that are new
     * @throws RegistryException listing what cannot be imported
     */
    public Decision<Integer> decide(Keys existing, SchemaParser parser) {
        RegistryState state = existing.own();
        List<String> problems = new ArrayList<>();
        List<Change> changes = new ArrayList<>();
        BiConsumer<Object, Runnable> check = (item, action) -> {
            try {
                action.run();
            } catch (RegistryException e) {
                problems.add(item + ": " + e.getMessage());
            }
        };
        // A version may reference one that comes later.
        RegistryState after = state.copyOfVersions();
        List<SubjectVersion> added = new ArrayList<>();
        for (SubjectVersion version : versions) {
            if (after.version(version.subject(), version.version()).isEmpty()) {
                after.apply(new Change.PutVersion(version));
                added.add(version);
            }
        }
        Registrar registrar = new Registrar(parser);
        for (SubjectVersion version : versions) {
            check.accept("version " + version.version() + " of " + version.subject(), () -> {
                QualifiedSubject.parse(version.subject()).checkSubject();
                registrar.requireNoConflict(after, version);
                Optional<SubjectVersion> old = state.version(version.subject(), version.version());
                if (old.isEmpty() && !force) {
                    parser.parseRequested(after, version.resolvedSource(), false);
                }
                if (old.isEmpty() || (version.deleted() && !old.get().deleted())) {
                    changes.add(new Change.PutVersion(
                            old.map(SubjectVersion::softDeleted).orElse(version)));
                }
            });
        }
        configs.forEach((scope, config) -> check.accept("the configuration of " + RegistryState.describe(scope), () -> {
            QualifiedSubject.parse(scope).checkScope();
            if (!force) {
                config.check();
            }
            changes.add(new Change.PutConfig(scope, config));
        }));
        modes.forEach((scope, mode) -> check.accept("the mode of " + RegistryState.describe(scope), () -> {
            QualifiedSubject.parse(scope).checkScope();
            changes.add(new Change.PutMode(scope, mode));
        }));
        keys.forEach(key -> check.accept(KeyId.fromJson(key), () -> changes.add(existing.copy(key))));
        highestIds.forEach((context, id) -> {
            if (id > state.highestId(context)) {
                check.accept(RegistryState.describe(context), QualifiedSubject.parse(context)::checkScope);
                changes.add(new Change.PutHighestId(context, id));
            }
        });
        if (!problems.isEmpty()) {
            throw new RegistryException(
                    ErrorCode.NOT_PERMITTED,
                    problems.stream().limit(MAX_PROBLEMS).collect(Collectors.joining("; "))
                            + (problems.size() > MAX_PROBLEMS
                                    ? "; and " + (problems.size() - MAX_PROBLEMS) + " more"
                                    : ""));
        }
        return new Decision<>(added.size(), changes);
    }
}
