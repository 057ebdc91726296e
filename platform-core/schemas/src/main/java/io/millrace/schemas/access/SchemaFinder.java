package io.millrace.schemas.access;

import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.registry.IdMatch;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Finds schemas by id for one caller. Consumers depend on this, so it does not wait for the log if the id is known. */
public record SchemaFinder(RegistryStore store, Permissions permissions) {

    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);

    /**
     * See {@link IdMatch#forClient}.
     *
     * @param view gets a version that has the schema and that the caller may read
     * @return empty if the id is unknown
     * @throws RegistryException if the id is ambiguous, or the caller may read none of the schema's subjects
     */
    public <T> Optional<T> forClient(SchemaId id, String subject, BiFunction<RegistryState, SubjectVersion, T> view) {
        return find(id, subject, state -> IdMatch.forClient(state, id, subject), view);
    }

    /** Like {@link #forClient}; see {@link IdMatch#forRecord}. */
    public <T> Optional<T> forRecord(SchemaId id, String subject, BiFunction<RegistryState, SubjectVersion, T> view) {
        return find(id, subject, state -> IdMatch.forRecord(state, id, subject), view);
    }

    private <T> Optional<T> find(
            SchemaId id,
            String subject,
            Function<RegistryState, IdMatch> matcher,
            BiFunction<RegistryState, SubjectVersion, T> view) {
        catchUpUnlessCertain(matcher);
        return store.peek(state -> {
            IdMatch match = matcher.apply(state);
            if (match.versions().isEmpty()) {
                return Optional.empty();
            }
            SubjectVersion readable = match.versions().stream()
                    .filter(version -> permissions.mayRead(version.subject()))
                    .findFirst()
                    .orElseThrow(() -> permissions.forbidden(
                            "read schema " + id + "; it requires the Describe permission on a topic that uses it"));
            match.requireUnambiguous(id, subject);
            return Optional.of(view.apply(state, readable));
        });
    }

    private void catchUpUnlessCertain(Function<RegistryState, IdMatch> matcher) {
        Function<RegistryState, Optional<IdMatch>> certain = state -> Optional.of(matcher.apply(state))
                .filter(match -> match.isCertain()
                        && match.versions().stream().anyMatch(version -> permissions.mayRead(version.subject())));
        if (store.peek(matcher).versions().isEmpty()) {
            store.find(certain);
            return;
        }
        try {
            store.findWithin(CONFIRMATION_TIMEOUT, certain);
        } catch (RegistryException e) {
            // Without other contexts, a known id has no other meaning.
            if (store.peek(state -> state.contexts().count() > 1)) {
                throw e;
            }
        }
    }
}
