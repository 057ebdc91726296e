package io.millrace.schemas.registry;

import java.util.List;
import java.util.UUID;

/**
 * A request to add a schema to a subject.
 *
 * @param source has an empty text to give the latest version's schema new metadata or rules
 * @param id the id to use in {@link Mode#IMPORT}; 0 to let the registry choose
 * @param version the version number to use; 0 for any; {@link RegistryState#LATEST} if no earlier version will do
 * @param guid the GUID to use in {@link Mode#IMPORT}; null to compute it
 * @param propagatesTags whether to copy the tags in the latest version's text
 */
public record Registration(
        String subject,
        SchemaSource source,
        boolean normalize,
        int id,
        int version,
        UUID guid,
        boolean propagatesTags) {

    public static Registration of(String subject, SchemaSource source) {
        return of(subject, source, false);
    }

    public static Registration of(String subject, SchemaSource source, boolean normalize) {
        return new Registration(subject, source, normalize, 0, 0, null, false);
    }

    /** Replaces {@link RegistryState#LATEST} in the references with the current version, which is what gets stored. */
    public Registration pinned(RegistryState state) {
        return with(
                subject,
                source.withReferences(source.references().stream()
                        .map(reference -> {
                            List<SubjectVersion> versions = reference.version() == RegistryState.LATEST
                                    ? state.versions(QualifiedSubject.resolve(subject, reference.subject()), false)
                                    : List.of();
                            return versions.isEmpty()
                                    ? reference
                                    : new Reference(
                                            reference.name(),
                                            reference.subject(),
                                            versions.getLast().version());
                        })
                        .toList()));
    }

    public Registration withSubject(String newSubject) {
        return with(newSubject, source);
    }

    Registration withSource(SchemaSource newSource) {
        return with(subject, newSource);
    }

    private Registration with(String newSubject, SchemaSource newSource) {
        return new Registration(newSubject, newSource, normalize, id, version, guid, propagatesTags);
    }

    SchemaSource resolvedSource() {
        return source.resolvedIn(subject);
    }
}
