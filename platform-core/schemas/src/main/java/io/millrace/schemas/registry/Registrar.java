package io.millrace.schemas.registry;

import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.Roles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Looks up, checks and registers schemas. Every method throws a {@link RegistryException} to reject its request.
 * Thread-safe.
 */
public final class Registrar {

    private static final String NEW_SCHEMA = "the new schema";
    private static final int MAX_SUBJECT_LENGTH = 1000;
    private static final int MAX_PROBLEMS = 20;

    private final SchemaParser parser;
    private final SchemaTexts texts;

    public Registrar(SchemaParser parser) {
        this.parser = parser;
        this.texts = new SchemaTexts(parser);
    }

    /** Whether the subject names a Confluent schema context. Each context has its own ids, so none is supported. */
    public static boolean hasContext(String subject) {
        return subject.startsWith(":.");
    }

    /** Returns the subject's version that has this schema. */
    public SubjectVersion lookUp(RegistryState state, Registration request, boolean includeDeleted) {
        List<SubjectVersion> versions = state.requireVersions(request.subject(), includeDeleted);
        return find(state, request, versions).orElseThrow(RegistryException::schemaNotFound);
    }

    /** Registers a schema, unless the subject already has it. */
    public Decision<SubjectVersion> register(RegistryState state, Registration request) {
        String subject = request.subject();
        checkSubject(subject);
        if (state.effectiveMode(subject) == Mode.IMPORT && request.id() > 0) {
            return importVersion(state, request);
        }
        Optional<SubjectVersion> existing = find(state, request, state.versions(subject, false));
        if (existing.isPresent()
                && (request.id() == 0 || request.id() == existing.get().id())) {
            return Decision.of(existing.get());
        }
        state.requireWritable(subject);
        if (state.effectiveMode(subject) == Mode.IMPORT) {
            throw notPermitted("subject " + subject + " is in IMPORT mode, so a new schema needs an id");
        }
        int number = nextVersion(state, subject);
        if (request.id() > 0 || request.version() > 0 && request.version() != number) {
            throw notPermitted(
                    "subject " + subject + " is not in IMPORT mode, so the registry chooses the id and the version");
        }
        checkReferencesAreLive(state, request.source());
        List<String> problems = problems(state, subject, request.source());
        if (!problems.isEmpty()) {
            throw new RegistryException(
                    ErrorCode.INCOMPATIBLE_SCHEMA,
                    "the schema is incompatible with subject " + subject + ", whose compatibility level is "
                            + state.effectiveConfig(subject).compatibility() + ": " + String.join("; ", problems));
        }
        SchemaSource source =
                request.source().withText(texts.choose(state, request.source(), normalizes(state, request)));
        int id = state.idOf(source).orElseGet(() -> nextId(state));
        return put(new SubjectVersion(subject, number, id, source, false, Map.of()));
    }

    private Decision<SubjectVersion> importVersion(RegistryState state, Registration request) {
        String subject = request.subject();
        SchemaSource source = request.source()
                .withText(parser.parseRequested(state, request.source(), false).text());
        List<SubjectVersion> sameId = state.versionsWithId(request.id());
        if (!sameId.isEmpty() && find(state, request, sameId).isEmpty()) {
            throw notPermitted("id " + request.id() + " already belongs to a different schema");
        }
        Optional<SubjectVersion> existing = request.version() > 0
                ? state.version(subject, request.version())
                : sameId.stream()
                        .filter(version -> version.subject().equals(subject) && !version.deleted())
                        .findFirst();
        if (existing.isEmpty()) {
            int number = request.version() > 0 ? request.version() : nextVersion(state, subject);
            return put(new SubjectVersion(subject, number, request.id(), source, false, Map.of()));
        }
        if (existing.get().id() != request.id()) {
            throw notPermitted("version " + request.version() + " of subject " + subject + " already exists with id "
                    + existing.get().id());
        }
        return Decision.of(existing.get());
    }

    /** Returns the reasons for which the subject's compatibility level would reject the schema. */
    public List<String> problems(RegistryState state, String subject, SchemaSource source) {
        List<SubjectVersion> versions = state.versions(subject, false).reversed();
        boolean isTransitive = state.effectiveConfig(subject).compatibility().isTransitive();
        return problems(
                state,
                subject,
                source,
                isTransitive ? versions : versions.stream().limit(1).toList());
    }

    /** Returns the incompatibilities with the first of the given versions that has any. */
    public List<String> problems(
            RegistryState state, String subject, SchemaSource source, List<SubjectVersion> versions) {
        CompatibilityLevel level = state.effectiveConfig(subject).compatibility();
        ParsedSchema schema = parser.parseRequested(state, source, true);
        if (level == CompatibilityLevel.NONE) {
            return List.of();
        }
        return versions.stream()
                .map(version -> SchemaParser.guarded(source.type(), () -> compare(state, schema, version, level)))
                .filter(problems -> !problems.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private List<String> compare(
            RegistryState state, ParsedSchema schema, SubjectVersion version, CompatibilityLevel level) {
        String name = "version " + version.version();
        if (version.source().type() != schema.type()) {
            return List.of(NEW_SCHEMA + " is " + schema.type() + ", but " + name + " is "
                    + version.source().type());
        }
        ParsedSchema old = parser.parseStored(state, version.source());
        List<String> problems = new ArrayList<>();
        if (level.newMustReadOld()) {
            problems.addAll(schema.problemsReading(old, new Roles(NEW_SCHEMA, name)));
        }
        if (level.oldMustReadNew()) {
            problems.addAll(old.problemsReading(schema, new Roles(name, NEW_SCHEMA)));
        }
        return problems.stream().limit(MAX_PROBLEMS).toList();
    }

    /** Compares parsed schemas, because another registry may have stored the same schema with a different text. */
    private Optional<SubjectVersion> find(RegistryState state, Registration request, List<SubjectVersion> versions) {
        SchemaSource source = request.source();
        ParsedSchema schema = parser.parseRequested(state, source, false);
        boolean normalize = normalizes(state, request);
        Set<Reference> references = Set.copyOf(source.references());
        List<SubjectVersion> candidates = versions.reversed().stream()
                .filter(version -> version.source().type() == source.type()
                        && (references.isEmpty()
                                || Set.copyOf(version.source().references()).equals(references)))
                .toList();
        return candidates.stream()
                .filter(version -> version.source().text().equals(schema.text())
                        && version.source().references().isEmpty() == references.isEmpty())
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(version -> isSame(state, schema, version, normalize))
                        .findFirst());
    }

    private static boolean normalizes(RegistryState state, Registration request) {
        return request.normalize()
                || Boolean.TRUE.equals(state.effectiveConfig(request.subject()).normalize());
    }

    private boolean isSame(RegistryState state, ParsedSchema schema, SubjectVersion version, boolean normalize) {
        try {
            return schema.isSameAs(parser.parseStored(state, version.source()), normalize);
        } catch (RegistryException _) {
            // An invalid version from another registry must not block its subject.
            return false;
        }
    }

    static void checkSubject(String subject) {
        if (subject.isBlank()
                || subject.length() > MAX_SUBJECT_LENGTH
                || subject.chars().anyMatch(Character::isISOControl)) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT,
                    "a subject must have 1 to " + MAX_SUBJECT_LENGTH + " characters and no control characters");
        }
        if (hasContext(subject)) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT,
                    "subject " + subject + " names a schema context, and contexts are not supported");
        }
    }

    private static void checkReferencesAreLive(RegistryState state, SchemaSource source) {
        for (Reference reference : source.references()) {
            if (state.version(reference.subject(), reference.version())
                    .filter(SubjectVersion::deleted)
                    .isPresent()) {
                throw new RegistryException(
                        ErrorCode.INVALID_SCHEMA,
                        "reference " + reference.name() + ": version " + reference.version() + " of subject "
                                + reference.subject() + " is deleted");
            }
        }
    }

    private static int nextVersion(RegistryState state, String subject) {
        List<SubjectVersion> versions = state.versions(subject, true);
        return successor(versions.isEmpty() ? 0 : versions.getLast().version(), "version of subject " + subject);
    }

    private static int nextId(RegistryState state) {
        return successor(state.highestId(), "schema id");
    }

    private static int successor(int highest, String name) {
        if (highest == Integer.MAX_VALUE) {
            throw notPermitted("the highest possible " + name + " is in use");
        }
        return highest + 1;
    }

    private static Decision<SubjectVersion> put(SubjectVersion version) {
        return Decision.of(version, new Change.PutVersion(version));
    }

    private static RegistryException notPermitted(String message) {
        return new RegistryException(ErrorCode.NOT_PERMITTED, message);
    }
}
