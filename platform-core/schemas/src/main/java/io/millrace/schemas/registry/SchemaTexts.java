package io.millrace.schemas.registry;

import io.millrace.schemas.format.ParsedSchema;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses the text of a new version. A schema that another subject has in a different form gets that subject's text
 * and order of references, and so its id. Thread-safe.
 */
final class SchemaTexts {

    private final SchemaParser parser;
    /** The hashes of the stored schemas' canonical forms, so that each is parsed once and not for every new version. */
    private final Map<SchemaSource, Optional<Integer>> hashes = Collections.synchronizedMap(new WeakHashMap<>());

    SchemaTexts(SchemaParser parser) {
        this.parser = parser;
    }

    /** @throws RegistryException if the schema is invalid */
    SchemaSource choose(RegistryState state, String subject, SchemaSource source, boolean normalize) {
        ParsedSchema given = parser.parseRequested(state, source.resolvedIn(subject), true);
        ParsedSchema schema = normalize ? SchemaParser.guarded(source.type(), given::normalized) : given;
        Object form = schema.canonicalForm(normalize);
        SchemaSource own = source.withText(schema.text());
        // A form that is the text itself is found by the registry's index.
        if (form.equals(schema.text())
                || candidates(state, subject, own, false)
                        .anyMatch(version -> version.source().equals(own))) {
            return own;
        }
        Optional<Integer> hash = Optional.of(schema.canonicalForm(true).hashCode());
        return candidates(state, subject, own, normalize)
                .filter(version -> hash.equals(
                        hashes.computeIfAbsent(version.source(), _ -> hash(state, version.resolvedSource()))))
                .filter(version -> form.equals(
                        parser.parseStored(state, version.resolvedSource()).canonicalForm(normalize)))
                .min(Comparator.comparingInt(SubjectVersion::id))
                .map(SubjectVersion::source)
                .orElse(own);
    }

    /** Returns the context's versions that differ from the source at most in their text, and in the order of references if normalized. */
    private static Stream<SubjectVersion> candidates(
            RegistryState state, String subject, SchemaSource source, boolean normalize) {
        Function<List<Reference>, Object> references = normalize ? Set::copyOf : List::copyOf;
        String context = QualifiedSubject.parse(subject).context();
        return state.subjects(context.isEmpty() ? QualifiedSubject.DEFAULT_PREFIX : context)
                .flatMap(other -> state.versions(other, true).stream())
                .filter(version -> version.source().type() == source.type()
                        && version.source().contract().equals(source.contract())
                        && references
                                .apply(version.source().references())
                                .equals(references.apply(source.references())));
    }

    private Optional<Integer> hash(RegistryState state, SchemaSource stored) {
        try {
            return Optional.of(
                    parser.parseStored(state, stored).canonicalForm(true).hashCode());
        } catch (RegistryException _) {
            // An invalid version from another registry must not block other subjects.
            return Optional.empty();
        }
    }
}
