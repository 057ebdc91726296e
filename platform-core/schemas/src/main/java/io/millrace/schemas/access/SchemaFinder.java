package io.millrace.schemas.access;

import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Finds schemas by id for one caller. Consumers depend on this, so it does not wait for the log if the id is known. */
public record SchemaFinder(RegistryStore store, Permissions permissions) {

    /**
     * @param view gets a version that has the id and that the caller may read
     * @return empty if the id is unknown
     * @throws RegistryException if the caller may read none of the id's subjects
     */
    public <T> Optional<T> byId(int id, BiFunction<RegistryState, SubjectVersion, T> view) {
        Optional<T> found = store.find(state -> state.versionsWithId(id).stream()
                .filter(version -> permissions.mayRead(version.subject()))
                .findFirst()
                .map(version -> view.apply(state, version)));
        // The schema may have arrived only now, so the permissions decide again.
        List<SubjectVersion> known = found.isEmpty() ? store.peek(state -> state.versionsWithId(id)) : List.of();
        if (!known.isEmpty() && known.stream().noneMatch(version -> permissions.mayRead(version.subject()))) {
            throw permissions.forbidden(
                    "read schema " + id + "; it requires the Describe permission on a topic that uses it");
        }
        return found;
    }
}
