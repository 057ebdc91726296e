package io.millrace.schemas.registry;

import java.util.List;

/**
 * A request to add a schema to a subject.
 *
 * @param id the id to use in {@link Mode#IMPORT}; 0 to let the registry choose
 * @param version the version number to use; 0 for the next one
 */
public record Registration(String subject, SchemaSource source, boolean normalize, int id, int version) {

    /** Replaces {@link RegistryState#LATEST} in the references with the current version, which is what gets stored. */
    public Registration pinned(RegistryState state) {
        List<Reference> references = source.references().stream()
                .map(reference -> {
                    List<SubjectVersion> versions = reference.version() == RegistryState.LATEST
                            ? state.versions(reference.subject(), false)
                            : List.of();
                    return versions.isEmpty()
                            ? reference
                            : new Reference(
                                    reference.name(),
                                    reference.subject(),
                                    versions.getLast().version());
                })
                .toList();
        return new Registration(
                subject, new SchemaSource(source.type(), source.text(), references), normalize, id, version);
    }

    public static Registration of(String subject, SchemaSource source) {
        return new Registration(subject, source, false, 0, 0);
    }
}
