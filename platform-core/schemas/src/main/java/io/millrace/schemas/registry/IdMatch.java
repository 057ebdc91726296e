package io.millrace.schemas.registry;

import io.millrace.api.schema.SchemaId;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The schema that an id stands for. Each context counts its ids from 1, so the subject must tell which one is meant.
 *
 * @param versions those that have the schema, the best match first; empty if the id is unknown
 * @param rival a version of another context that fits as well but has a different schema; null if there is none
 * @param isCertain whether a version that this node has not yet read is unlikely to fit better
 */
public record IdMatch(List<SubjectVersion> versions, SubjectVersion rival, boolean isCertain) {

    /** For a client of the REST API. As in Confluent's, the default context wins unless only another has the subject. */
    public static IdMatch forClient(RegistryState state, SchemaId id, String subject) {
        return of(state, id, subject.isEmpty() ? QualifiedSubject.DEFAULT_PREFIX : subject, true);
    }

    /** For a record of a topic with this subject, whose producer may have used any context. */
    public static IdMatch forRecord(RegistryState state, SchemaId id, String subject) {
        return of(state, id, subject, false);
    }

    private static IdMatch of(RegistryState state, SchemaId id, String subject, boolean prefersDefault) {
        List<SubjectVersion> all = state.versionsWith(id);
        QualifiedSubject target = QualifiedSubject.parse(state.target(subject));
        List<SubjectVersion> inContext = where(all, version -> version.context().equals(target.context()));
        List<SubjectVersion> named = where(
                all, version -> QualifiedSubject.parse(version.subject()).name().equals(target.name()));
        List<SubjectVersion> exact = where(named, version -> version.context().equals(target.context()));
        boolean isPinned = QualifiedSubject.isQualified(subject)
                || state.alias(subject, "alias").isPresent();
        List<SubjectVersion> fitting;
        if (isPinned || (prefersDefault && (named.isEmpty() || !exact.isEmpty()))) {
            // A GUID is the same in all contexts.
            fitting = !exact.isEmpty() ? exact : inContext.isEmpty() && id.isGuid() ? all : inContext;
        } else {
            fitting = named.isEmpty() ? all : named;
        }
        if (fitting.isEmpty()) {
            return new IdMatch(List.of(), null, false);
        }
        SubjectVersion best = fitting.getFirst();
        Predicate<SubjectVersion> isSame = version -> haveSameSchema(state, best, version);
        SubjectVersion rival =
                fitting.stream().filter(isSame.negate()).findFirst().orElse(null);
        return new IdMatch(
                Stream.concat(
                                Stream.of(best),
                                all.stream()
                                        .filter(version -> !version.equals(best))
                                        .filter(isSame))
                        .toList(),
                rival,
                rival == null && (isPinned || id.isGuid() || !named.isEmpty()));
    }

    private static List<SubjectVersion> where(List<SubjectVersion> versions, Predicate<SubjectVersion> condition) {
        return versions.stream().filter(condition).toList();
    }

    /** Equal references can name different schemas in different contexts. */
    private static boolean haveSameSchema(RegistryState state, SubjectVersion one, SubjectVersion other) {
        return (one.id() == other.id() && one.context().equals(other.context()))
                || (one.guid().equals(other.guid())
                        && one.source().type() == other.source().type()
                        && SchemaParser.imports(state, one.resolvedSource())
                                .equals(SchemaParser.imports(state, other.resolvedSource())));
    }

    /** @throws RegistryException if it is unknown which of two schemas is meant */
    public void requireUnambiguous(SchemaId id, String subject) {
        if (rival != null) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT,
                    "schema " + id + " differs between the contexts "
                            + QualifiedSubject.contextName(versions.getFirst().context()) + " and "
                            + QualifiedSubject.contextName(rival.context())
                            + (subject.isEmpty()
                                    ? ""
                                    : "; choose one with PUT /config/" + subject + " {\"alias\": \":.CONTEXT:" + subject
                                            + "\"}"));
        }
    }
}
