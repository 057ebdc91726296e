package io.millrace.schemas.registry;

import io.millrace.api.schema.SchemaId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of replaying the registry's log. Holds schemas as text and parses none. Not thread-safe. */
public final class RegistryState {

    /** The scope of the settings that apply to all subjects of the default context. */
    public static final String GLOBAL = QualifiedSubject.DEFAULT_CONTEXT;
    /** The version number that selects the latest version. */
    public static final int LATEST = -1;

    /** The heap that the objects and index entries of a version, a setting or a key take, without their strings. */
    private static final int ENTRY_BYTES = 600;

    private static final int REFERENCE_BYTES = 100;

    private final NavigableMap<String, NavigableMap<Integer, SubjectVersion>> subjects = new TreeMap<>();
    private final Map<Integer, List<SubjectVersion>> versionsById = new HashMap<>();
    private final Map<UUID, List<SubjectVersion>> versionsByGuid = new HashMap<>();
    private final Map<String, Config> configs = new HashMap<>();
    private final Map<String, Mode> modes = new HashMap<>();
    private final Map<KeyId, String> keys = new HashMap<>();
    private final NavigableMap<String, Integer> highestIds = new TreeMap<>();
    private final SharedTexts texts = new SharedTexts();
    /** The size without the shared texts. */
    private long entryBytes;

    public void apply(Change change) {
        entryBytes += entryGrowth(change);
        switch (change) {
            case Change.PutVersion(SubjectVersion version) -> put(version);
            case Change.RemoveVersion(String subject, int version) -> remove(subject, version);
            case Change.PutConfig(String scope, Config config) -> configs.compute(scope, (_, _) -> config);
            case Change.PutMode(String scope, Mode mode) -> modes.compute(scope, (_, _) -> mode);
            case Change.PutKey(KeyId id, String json) -> keys.compute(id, (_, _) -> json);
            case Change.PutHighestId(String context, int id) -> highestIds.merge(context, id, Math::max);
            case Change.DeleteSubject(String subject, int last) ->
                versions(subject, false).stream()
                        .filter(version -> version.version() <= last)
                        .forEach(version -> put(version.softDeleted()));
        }
    }

    private void put(SubjectVersion given) {
        remove(given.subject(), given.version());
        SchemaSource source = given.source();
        SubjectVersion version = given.withSource(source.withText(texts.retain(source.text()))
                .withContract(new Contract(
                        texts.retain(source.contract().metadata()),
                        texts.retain(source.contract().ruleSet()))));
        subjects.computeIfAbsent(version.subject(), _ -> new TreeMap<>()).put(version.version(), version);
        versionsById.computeIfAbsent(version.id(), _ -> new ArrayList<>(1)).add(version);
        versionsByGuid.computeIfAbsent(version.guid(), _ -> new ArrayList<>(1)).add(version);
        apply(new Change.PutHighestId(version.context(), version.id()));
    }

    private void remove(String subject, int number) {
        NavigableMap<Integer, SubjectVersion> versions = subjects.get(subject);
        SubjectVersion removed = versions == null ? null : versions.remove(number);
        if (removed == null) {
            return;
        }
        if (versions.isEmpty()) {
            subjects.remove(subject);
        }
        versionsById.compute(removed.id(), (_, same) -> same.remove(removed) && same.isEmpty() ? null : same);
        versionsByGuid.compute(removed.guid(), (_, same) -> same.remove(removed) && same.isEmpty() ? null : same);
        textsOf(removed).forEach(texts::release);
    }

    private static Stream<String> textsOf(SubjectVersion version) {
        SchemaSource source = version.source();
        return Stream.of(
                        source.text(),
                        source.contract().metadata(),
                        source.contract().ruleSet())
                .filter(Objects::nonNull);
    }

    /** Returns an estimate of the heap that this state takes. */
    public long bytes() {
        return entryBytes + texts.bytes();
    }

    /** Returns a bound on how much the changes would add to {@link #bytes}. */
    public long growth(List<Change> changes) {
        long newTexts = changes.stream()
                .flatMap(change ->
                        change instanceof Change.PutVersion(SubjectVersion version) ? textsOf(version) : Stream.empty())
                .filter(text -> !texts.contains(text))
                .distinct()
                .mapToLong(SharedTexts::bytesOf)
                .sum();
        return newTexts + changes.stream().mapToLong(this::entryGrowth).sum();
    }

    private long entryGrowth(Change change) {
        return switch (change) {
            case Change.PutVersion(SubjectVersion version) ->
                entryBytes(version) - storedBytes(version.subject(), version.version());
            case Change.RemoveVersion(String subject, int version) -> -storedBytes(subject, version);
            case Change.PutConfig(String scope, Config config) ->
                entryBytes(scope, config == null ? null : config.json())
                        - entryBytes(scope, ownConfig(scope).map(Config::json).orElse(null));
            case Change.PutKey(KeyId id, String json) ->
                entryBytes(id.kek() + id.subject(), json) - entryBytes(id.kek() + id.subject(), keys.get(id));
            case Change.PutHighestId(String context, int _) ->
                highestIds.containsKey(context) || context.isEmpty() ? 0 : entryBytes(context, "");
            // Only administrators set modes, which must be possible in a full registry.
            case Change.PutMode _, Change.DeleteSubject _ -> 0;
        };
    }

    private long storedBytes(String subject, int number) {
        return version(subject, number).map(RegistryState::entryBytes).orElse(0L);
    }

    private static long entryBytes(SubjectVersion version) {
        return entryBytes(version.subject(), "")
                + version.source().references().stream()
                        .mapToLong(reference ->
                                REFERENCE_BYTES + SharedTexts.bytesOf(reference.name() + reference.subject()))
                        .sum();
    }

    private static long entryBytes(String name, String value) {
        return value == null ? 0 : ENTRY_BYTES + SharedTexts.bytesOf(name) + SharedTexts.bytesOf(value);
    }

    /** Returns a state with the same versions and nothing else. */
    RegistryState copyOfVersions() {
        RegistryState copy = new RegistryState();
        subjects.values()
                .forEach(versions -> versions.values().forEach(version -> copy.apply(new Change.PutVersion(version))));
        return copy;
    }

    /**
     * Returns the subjects in alphabetical order, including those whose versions are all soft-deleted.
     *
     * @param prefix may begin with {@code :*:} for any context, or with {@code :.:} for only the default one
     */
    public Stream<String> subjects(String prefix) {
        boolean isWildcard = prefix.startsWith(":*:");
        if (isWildcard || prefix.startsWith(QualifiedSubject.DEFAULT_PREFIX)) {
            String start = prefix.substring(3);
            return subjects.keySet().stream()
                    .filter(subject -> isWildcard
                            ? QualifiedSubject.parse(subject).name().startsWith(start)
                            : !QualifiedSubject.isQualified(subject) && subject.startsWith(start));
        }
        return subjects.tailMap(prefix).keySet().stream().takeWhile(subject -> subject.startsWith(prefix));
    }

    /** Returns the default context and those that have subjects or settings, in order. */
    public Stream<String> contexts() {
        return Stream.of(Set.of(GLOBAL), subjects.keySet(), configs.keySet(), modes.keySet())
                .flatMap(Set::stream)
                .map(scope -> QualifiedSubject.parse(scope).context())
                .filter(context -> !context.equals(QualifiedSubject.GLOBAL_CONTEXT))
                .distinct()
                .sorted();
    }

    /** @param setting {@code alias} or {@code aliasForDeks} */
    public Optional<String> alias(String subject, String setting) {
        QualifiedSubject parsed = QualifiedSubject.parse(subject);
        return ownConfig(parsed.toString())
                .filter(_ -> !parsed.isContext())
                .flatMap(config -> config.text(setting))
                .map(target -> QualifiedSubject.resolve(subject, target));
    }

    /** Returns the subjects that stand for another, by that one. */
    public Map<String, List<String>> aliases() {
        return configs.keySet().stream()
                .filter(scope -> alias(scope, "alias").isPresent())
                .sorted()
                .collect(Collectors.groupingBy(this::target));
    }

    /** Returns the subject that a write to the given one changes: the target of its alias, or itself. */
    public String target(String subject) {
        return alias(subject, "alias")
                .orElseGet(() -> QualifiedSubject.parse(subject).toString());
    }

    /** Like {@link #target}, for a read. An unqualified subject is also found if exactly one other context has it. */
    public String locate(String subject) {
        List<String> found = candidates(subject);
        return found.size() == 1 ? found.getFirst() : subject;
    }

    /**
     * Like {@link #locate}, for a writer of records. A new subject in the default context would hide the topic's own,
     * and with it the rules.
     *
     * @throws RegistryException if several other contexts have the subject
     */
    public String locateForWriter(String subject) {
        List<String> found = candidates(subject);
        if (found.size() > 1) {
            throw new RegistryException(
                    ErrorCode.NOT_PERMITTED,
                    "the subject " + subject + " may be any of " + String.join(", ", found)
                            + "; choose one as its alias with PUT /config/" + subject);
        }
        return found.isEmpty() ? subject : found.getFirst();
    }

    private List<String> candidates(String subject) {
        String target = target(subject);
        if (subjects.containsKey(target) || QualifiedSubject.isQualified(subject) || !target.equals(subject)) {
            return List.of(target);
        }
        return highestIds.keySet().stream()
                .map(context -> context + subject)
                .filter(subjects::containsKey)
                .sorted()
                .toList();
    }

    /** Returns the subject's versions, oldest first; empty if there are none. */
    public List<SubjectVersion> versions(String subject, boolean includeDeleted) {
        return subjects.getOrDefault(subject, Collections.emptyNavigableMap()).values().stream()
                .filter(version -> includeDeleted || !version.deleted())
                .toList();
    }

    /** @throws RegistryException if the subject has no such versions */
    public List<SubjectVersion> requireVersions(String subject, boolean includeDeleted) {
        List<SubjectVersion> versions = versions(subject, includeDeleted);
        if (versions.isEmpty()) {
            throw RegistryException.subjectNotFound(subject);
        }
        return versions;
    }

    /** Returns the version even if it is soft-deleted. */
    Optional<SubjectVersion> version(String subject, int number) {
        return Optional.ofNullable(subjects.get(subject)).map(versions -> versions.get(number));
    }

    /**
     * @param number a version number or {@link #LATEST}
     * @throws RegistryException if the subject or the version does not exist
     */
    public SubjectVersion requireVersion(String subject, int number, boolean includeDeleted) {
        List<SubjectVersion> versions = requireVersions(subject, includeDeleted);
        return number == LATEST
                ? versions.getLast()
                : version(subject, number)
                        .filter(version -> includeDeleted || !version.deleted())
                        .orElseThrow(() -> RegistryException.versionNotFound(number));
    }

    /** Returns the versions of all contexts that have this id or GUID, including soft-deleted ones. */
    public List<SubjectVersion> versionsWith(SchemaId id) {
        return List.copyOf(
                id.isGuid()
                        ? versionsByGuid.getOrDefault(id.guid(), List.of())
                        : versionsById.getOrDefault(id.number(), List.of()));
    }

    /** Returns the context's versions that have this id, including soft-deleted ones. */
    public List<SubjectVersion> versionsWithId(String context, int id) {
        return versionsById.getOrDefault(id, List.of()).stream()
                .filter(version -> version.context().equals(context))
                .toList();
    }

    /** Returns the versions that reference one of the subject's versions, including soft-deleted ones. */
    public List<SubjectVersion> referrers(String subject, Set<Integer> numbers) {
        return subjects.values().stream()
                .flatMap(versions -> versions.values().stream())
                .filter(version -> version.source().references().stream()
                        .anyMatch(reference -> numbers.contains(reference.version())
                                && QualifiedSubject.resolve(version.subject(), reference.subject())
                                        .equals(subject)))
                .toList();
    }

    /** Returns the highest id that was ever assigned in the context; 0 if none was. */
    public int highestId(String context) {
        return highestIds.getOrDefault(context, 0);
    }

    /** Returns the keys as JSON. */
    Map<KeyId, String> keys() {
        return keys;
    }

    /** Returns the scope and those that it inherits from, nearest first. */
    private static List<String> ancestry(String scope) {
        return Stream.of(scope, QualifiedSubject.parse(scope).context(), QualifiedSubject.GLOBAL_CONTEXT)
                .distinct()
                .toList();
    }

    public Optional<Config> ownConfig(String scope) {
        return Optional.ofNullable(configs.get(scope));
    }

    public Config effectiveConfig(String scope) {
        return ancestry(scope).reversed().stream()
                .flatMap(ancestor -> ownConfig(ancestor).stream())
                .reduce(Config.DEFAULT, (parent, child) -> child.inheriting(parent));
    }

    public Optional<Mode> ownMode(String scope) {
        return Optional.ofNullable(modes.get(scope));
    }

    public Mode effectiveMode(String scope) {
        List<Mode> all = ancestry(scope).stream()
                .flatMap(ancestor -> ownMode(ancestor).stream())
                .toList();
        return all.contains(Mode.READONLY_OVERRIDE)
                ? Mode.READONLY_OVERRIDE
                : all.isEmpty() ? Mode.READWRITE : all.getFirst();
    }

    /** @throws RegistryException if the scope's mode forbids changes */
    void requireWritable(String scope) {
        Mode mode = effectiveMode(scope);
        if (mode == Mode.READONLY || mode == Mode.READONLY_OVERRIDE) {
            throw new RegistryException(
                    ErrorCode.NOT_PERMITTED,
                    describe(scope) + " is in " + mode + " mode; set its mode to READWRITE first");
        }
    }

    static String describe(String scope) {
        return scope.equals(GLOBAL)
                ? "the registry"
                : (QualifiedSubject.parse(scope).isContext() ? "context " : "subject ") + scope;
    }
}
