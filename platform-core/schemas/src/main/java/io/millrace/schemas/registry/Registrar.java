package io.millrace.schemas.registry;

import io.millrace.api.schema.SchemaId;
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

    private static final int MAX_PROBLEMS = 20;
    private static final int ANY_VERSION = 0;

    private final SchemaParser parser;
    private final SchemaTexts texts;

    public Registrar(SchemaParser parser) {
        this.parser = parser;
        this.texts = new SchemaTexts(parser);
    }

    /** Returns the subject's version that has this schema. */
    public SubjectVersion lookUp(RegistryState state, Registration request, boolean includeDeleted) {
        List<SubjectVersion> versions = state.requireVersions(request.subject(), includeDeleted);
        Registration given = withLatestText(state, request);
        return find(state, given, versions)
                .or(() -> find(state, withInheritedContract(state, given), versions))
                .orElseThrow(RegistryException::schemaNotFound);
    }

    /** Registers a schema, unless the subject already has it. */
    public Decision<SubjectVersion> register(RegistryState state, Registration given) {
        String subject = given.subject();
        QualifiedSubject.parse(subject).checkSubject();
        if (state.effectiveMode(subject) == Mode.IMPORT && given.id() > 0) {
            return importVersion(state, given);
        }
        Config config = state.effectiveConfig(subject);
        int number = nextVersion(state, subject);
        List<SubjectVersion> reusable = reusableVersions(state, given, number);
        Registration plain = withPropagatedTags(state, withLatestText(state, given));
        Registration request = withInheritedContract(state, plain);
        // A producer with an earlier schema keeps its version, unless that would bypass the configured rules.
        boolean isUnconfigured = config.applyTo(Contract.NONE).equals(Contract.NONE);
        Optional<SubjectVersion> existing = (isUnconfigured
                        ? find(state, plain, reusable)
                        : Optional.<SubjectVersion>empty())
                .or(() -> request.equals(plain) && isUnconfigured ? Optional.empty() : find(state, request, reusable))
                .filter(version -> given.id() == 0 || given.id() == version.id());
        if (existing.isPresent()) {
            return Decision.of(existing.get());
        }
        state.requireWritable(subject);
        if (state.effectiveMode(subject) == Mode.IMPORT) {
            throw notPermitted("subject " + subject + " is in IMPORT mode, so a new schema needs an id");
        }
        if (request.id() > 0 || (request.version() > 0 && request.version() != number)) {
            throw notPermitted(
                    "subject " + subject + " is not in IMPORT mode, so the registry chooses the id and the version");
        }
        return addVersion(state, request, number);
    }

    /** Returns the versions that can answer the request. One that names the next number wants a new version. */
    private static List<SubjectVersion> reusableVersions(RegistryState state, Registration request, int nextNumber) {
        List<SubjectVersion> live = state.versions(request.subject(), false);
        if (request.version() == RegistryState.LATEST) {
            return live.reversed().stream().limit(1).toList();
        }
        return request.version() == nextNumber && request.id() == 0 ? List.of() : live;
    }

    private Decision<SubjectVersion> addVersion(RegistryState state, Registration request, int number) {
        String subject = request.subject();
        Config config = state.effectiveConfig(subject);
        config.requireSupported();
        Contract contract = request.source().contract();
        if (contract.property("__enc__").isPresent()) {
            throw notPermitted("the sensitive metadata of subject " + subject
                    + " was encrypted by another registry and cannot be inherited; send the field metadata");
        }
        checkReferencesAreLive(state, request.resolvedSource());
        List<String> problems = problems(state, request);
        if (!problems.isEmpty()) {
            throw new RegistryException(
                    ErrorCode.INCOMPATIBLE_SCHEMA,
                    "the schema is incompatible with subject " + subject + ", whose compatibility level is "
                            + config.compatibility() + ": " + String.join("; ", problems));
        }
        boolean isNumbered = request.version() != 0 || contract.version().isPresent();
        SchemaSource given = request.source().withContract(isNumbered ? contract.withVersion(number) : contract);
        SchemaSource source = texts.choose(state, subject, given, normalizes(state, request));
        String context = QualifiedSubject.parse(subject).context();
        int id = state.versionsWith(SchemaId.of(source.guid())).stream()
                .filter(version ->
                        version.context().equals(context) && version.source().equals(source))
                .findFirst()
                .map(SubjectVersion::id)
                .orElseGet(() -> successor(state.highestId(context), "schema id"));
        return put(new SubjectVersion(subject, number, id, source, false, Map.of()));
    }

    private static Optional<SchemaSource> latest(RegistryState state, String subject) {
        return state.versions(subject, false).reversed().stream().findFirst().map(SubjectVersion::source);
    }

    private static Registration withLatestText(RegistryState state, Registration request) {
        if (!request.source().text().isEmpty()) {
            return request;
        }
        return request.withSource(latest(state, request.subject())
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.INVALID_SCHEMA,
                        "the field schema is required, because subject " + request.subject() + " has no version"))
                .withContract(request.source().contract()));
    }

    private Registration withPropagatedTags(RegistryState state, Registration request) {
        Optional<SchemaSource> latest = latest(state, request.subject()).filter(_ -> request.propagatesTags());
        if (latest.isEmpty()) {
            return request;
        }
        ParsedSchema schema = parser.parseRequested(state, request.resolvedSource(), false);
        return latest.get().type() == schema.type()
                        && isSame(state, schema, latest.get().resolvedIn(request.subject()), false)
                ? request
                : request.withSource(
                        request.source().withText(InlineTags.propagate(latest.get(), schema.type(), schema.text())));
    }

    private static Registration withInheritedContract(RegistryState state, Registration request) {
        Contract previous =
                latest(state, request.subject()).map(SchemaSource::contract).orElse(Contract.NONE);
        Contract own = request.source().contract();
        Contract merged = state.effectiveConfig(request.subject()).applyTo(own.inheriting(previous));
        // An inherited version number marks the subject as numbered, and does not select a version.
        boolean inheritsNumber = own.version().isEmpty() && merged.version().isPresent();
        return request.withSource(
                request.source().withContract(inheritsNumber ? merged.withVersion(ANY_VERSION) : merged));
    }

    private Decision<SubjectVersion> importVersion(RegistryState state, Registration request) {
        String subject = request.subject();
        SchemaSource source = request.source()
                .withText(parser.parseRequested(state, request.resolvedSource(), false)
                        .text());
        Optional<SubjectVersion> existing = request.version() > 0
                ? state.version(subject, request.version())
                : state.versions(subject, false).stream()
                        .filter(version -> version.id() == request.id())
                        .findFirst();
        int number = request.version() > 0
                ? request.version()
                : existing.map(SubjectVersion::version).orElseGet(() -> nextVersion(state, subject));
        SubjectVersion version = new SubjectVersion(subject, number, request.id(), source, false, Map.of());
        requireNoConflict(state, version);
        return existing.map(found -> Decision.of(found))
                .orElseGet(() -> put(request.guid() == null ? version : version.withGuid(request.guid())));
    }

    /** @throws RegistryException if the version's id or number stands for something else */
    void requireNoConflict(RegistryState state, SubjectVersion version) {
        SubjectVersion owner = state.versionsWithId(version.context(), version.id()).stream()
                .findFirst()
                .orElse(version);
        if (!owner.source().equals(version.source())
                && !(owner.source().contract().equals(version.source().contract())
                        && find(state, Registration.of(version.subject(), version.source()), List.of(owner))
                                .isPresent())) {
            throw notPermitted("id " + version.id() + " already belongs to a different schema");
        }
        int id = state.version(version.subject(), version.version())
                .orElse(version)
                .id();
        if (id != version.id()) {
            throw notPermitted("version " + version.version() + " of subject " + version.subject()
                    + " already exists with id " + id);
        }
    }

    /** Returns the reasons for which the subject's compatibility level would reject the schema. */
    public List<String> problems(RegistryState state, Registration request) {
        return problems(state, request, state.versions(request.subject(), false).reversed());
    }

    /** Returns the incompatibilities with the first version that has any, of those given that the settings select. */
    public List<String> problems(RegistryState state, Registration given, List<SubjectVersion> versions) {
        Registration request = withInheritedContract(state, withLatestText(state, given));
        Config config = state.effectiveConfig(request.subject());
        CompatibilityLevel level = config.compatibility();
        Optional<String> group = config.text("compatibilityGroup");
        SchemaSource source = request.resolvedSource();
        ParsedSchema schema = parser.parseRequested(state, source, true);
        if (level == CompatibilityLevel.NONE) {
            return List.of();
        }
        return versions.stream()
                .filter(version -> group.flatMap(version.source().contract()::property)
                        .equals(group.flatMap(source.contract()::property)))
                .limit(level.isTransitive() ? versions.size() : 1)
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
        ParsedSchema old = parser.parseStored(state, version.resolvedSource());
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
        SchemaSource source = request.resolvedSource();
        ParsedSchema schema = parser.parseRequested(state, source, false);
        boolean normalize = normalizes(state, request);
        Set<Reference> references = Set.copyOf(source.references());
        Contract contract = source.contract().withoutVersion();
        Optional<String> number =
                source.contract().version().filter(text -> !text.equals(Integer.toString(ANY_VERSION)));
        List<SubjectVersion> candidates = versions.reversed().stream()
                .filter(version -> version.source().type() == source.type()
                        && (references.isEmpty()
                                || Set.copyOf(version.resolvedSource().references())
                                        .equals(references))
                        && version.source().contract().withoutVersion().equals(contract))
                .filter(version -> number.isEmpty()
                        || number.get()
                                .equals(version.source()
                                        .contract()
                                        .version()
                                        .orElse(Integer.toString(version.version()))))
                .toList();
        return candidates.stream()
                .filter(version -> version.source().text().equals(schema.text())
                        && version.source().references().isEmpty() == references.isEmpty())
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(version -> isSame(state, schema, version.resolvedSource(), normalize))
                        .findFirst());
    }

    private static boolean normalizes(RegistryState state, Registration request) {
        return request.normalize() || state.effectiveConfig(request.subject()).normalizes();
    }

    private boolean isSame(RegistryState state, ParsedSchema schema, SchemaSource stored, boolean normalize) {
        try {
            return schema.isSameAs(parser.parseStored(state, stored), normalize);
        } catch (RegistryException _) {
            // An invalid version from another registry must not block its subject.
            return false;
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
