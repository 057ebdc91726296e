package io.millrace.schemas.registry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The result of replaying the registry's log. Holds schemas as text and parses none. Not thread-safe. */
public final class RegistryState {

    /** The scope of the settings that apply to all subjects. */
    public static final String GLOBAL = "";
    /** The version number that selects the latest version. */
    public static final int LATEST = -1;

    private final NavigableMap<String, NavigableMap<Integer, SubjectVersion>> subjects = new TreeMap<>();
    private final Map<Integer, List<SubjectVersion>> versionsById = new HashMap<>();
    private final Map<SchemaSource, Integer> idsBySource = new HashMap<>();
    private final Map<String, Config> configs = new HashMap<>();
    private final Map<String, Mode> modes = new HashMap<>();
    private int highestId;

    public void apply(Change change) {
        switch (change) {
            case Change.PutVersion(SubjectVersion version) -> put(version);
            case Change.RemoveVersion(String subject, int version) -> remove(subject, version);
            case Change.PutConfig(String scope, Config config) -> configs.compute(scope, (_, _) -> config);
            case Change.PutMode(String scope, Mode mode) -> modes.compute(scope, (_, _) -> mode);
            case Change.PutHighestId(int id) -> highestId = Math.max(highestId, id);
            case Change.DeleteSubject(String subject, int last) ->
                versions(subject, false).stream()
                        .filter(version -> version.version() <= last)
                        .forEach(version -> put(version.softDeleted()));
        }
    }

    private void put(SubjectVersion version) {
        remove(version.subject(), version.version());
        subjects.computeIfAbsent(version.subject(), _ -> new TreeMap<>()).put(version.version(), version);
        versionsById.computeIfAbsent(version.id(), _ -> new ArrayList<>(1)).add(version);
        idsBySource.putIfAbsent(version.source(), version.id());
        highestId = Math.max(highestId, version.id());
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
        List<SubjectVersion> sameId = versionsById.get(removed.id());
        sameId.remove(removed);
        if (sameId.isEmpty()) {
            versionsById.remove(removed.id());
            idsBySource.remove(removed.source(), removed.id());
        }
    }

    /** Returns the subjects in alphabetical order, including those whose versions are all soft-deleted. */
    public Stream<String> subjects(String prefix) {
        return subjects.tailMap(prefix).keySet().stream().takeWhile(subject -> subject.startsWith(prefix));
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

    /** Returns the versions that have this id, including soft-deleted ones; empty if the id is unknown. */
    public List<SubjectVersion> versionsWithId(int id) {
        return List.copyOf(versionsById.getOrDefault(id, List.of()));
    }

    /** Returns the versions that reference one of the subject's versions, including soft-deleted ones. */
    public List<SubjectVersion> referrers(String subject, Set<Integer> numbers) {
        return subjects.values().stream()
                .flatMap(versions -> versions.values().stream())
                .filter(version -> version.source().references().stream()
                        .anyMatch(reference ->
                                reference.subject().equals(subject) && numbers.contains(reference.version())))
                .toList();
    }

    Optional<Integer> idOf(SchemaSource source) {
        return Optional.ofNullable(idsBySource.get(source));
    }

    /** Returns the highest id that was ever assigned; 0 if none was. */
    public int highestId() {
        return highestId;
    }

    public Optional<Config> ownConfig(String scope) {
        return Optional.ofNullable(configs.get(scope));
    }

    public Config effectiveConfig(String scope) {
        Config global = ownConfig(GLOBAL).orElse(Config.DEFAULT).orElse(Config.DEFAULT);
        return ownConfig(scope).orElse(global).orElse(global);
    }

    public Optional<Mode> ownMode(String scope) {
        return Optional.ofNullable(modes.get(scope));
    }

    public Mode effectiveMode(String scope) {
        Mode global = ownMode(GLOBAL).orElse(Mode.READWRITE);
        return global == Mode.READONLY_OVERRIDE ? global : ownMode(scope).orElse(global);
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
        return scope.equals(GLOBAL) ? "the registry" : "subject " + scope;
    }
}
