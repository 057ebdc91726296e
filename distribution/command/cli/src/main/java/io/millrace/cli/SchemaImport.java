package io.millrace.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Copies another registry through the REST APIs of both. It only reads from the source. */
final class SchemaImport {

    private record Key(String subject, long version) {

        static Key of(Object version) {
            Map<?, ?> fields = (Map<?, ?>) version;
            return new Key(fields.get("subject").toString(), ((Number) fields.get("version")).longValue());
        }

        String path() {
            return Schemas.path(subject) + "/versions/" + version;
        }
    }

    private final Rest source;
    private final Rest target;
    /** The versions that remain to be copied. */
    private final Map<Key, Map<?, ?>> pending = new LinkedHashMap<>();

    private final List<Key> copied = new ArrayList<>();
    private final Set<Key> live = new HashSet<>();

    SchemaImport(Rest source, Rest target) {
        this.source = source;
        this.target = target;
    }

    /** @return a summary for the user */
    String run() throws IOException {
        // Soft-deleted versions are copied too, because records may still use their ids.
        List<String> subjects = list(source, "/subjects?deleted=true").stream()
                .map(Object::toString)
                .toList();
        for (String subject : subjects) {
            readVersions(subject);
        }
        Object mode = ((Map<?, ?>) target.get("/mode")).get("mode");
        target.sendJson("PUT", "/mode?force=true", Map.of("mode", "IMPORT"));
        try {
            while (!pending.isEmpty()) {
                copy(pending.keySet().iterator().next());
            }
            for (Key key : copied.reversed()) {
                if (!live.contains(key) && find(target, key.path()).isPresent()) {
                    target.send("DELETE", key.path(), null);
                }
            }
            copyConfig("/config");
            for (String subject : subjects) {
                copyConfig("/config/" + Rest.encode(subject));
            }
        } finally {
            target.sendJson("PUT", "/mode?force=true", Map.of("mode", mode));
        }
        return "imported " + copied.size() + " versions of " + subjects.size() + " subjects";
    }

    private void readVersions(String subject) throws IOException {
        String versions = Schemas.path(subject) + "/versions";
        list(source, versions).forEach(number -> live.add(new Key(subject, ((Number) number).longValue())));
        for (Object number : list(source, versions + "?deleted=true")) {
            Key key = new Key(subject, ((Number) number).longValue());
            pending.put(key, (Map<?, ?>) source.get(key.path() + "?deleted=true"));
        }
    }

    /** Copies a version after those that it references. */
    private void copy(Key key) throws IOException {
        Map<?, ?> version = pending.remove(key);
        if (version == null) {
            return;
        }
        if (version.get("references") instanceof List<?> references) {
            for (Object reference : references) {
                copy(Key.of(reference));
            }
        }
        Map<Object, Object> request = new HashMap<>(version);
        request.keySet()
                .retainAll(Set.of("id", "version", "schemaType", "schema", "references", "metadata", "ruleSet"));
        try {
            target.sendJson("POST", Schemas.path(key.subject()) + "/versions", request);
        } catch (Rest.Refusal e) {
            throw new IOException(
                    "cannot import version " + key.version() + " of " + key.subject() + ": " + e.getMessage() + "; "
                            + copied.size() + " versions were imported before it",
                    e);
        }
        copied.add(key);
    }

    private void copyConfig(String path) throws IOException {
        if (find(source, path).orElse(null) instanceof Map<?, ?> config && config.get("compatibilityLevel") != null) {
            target.sendJson(
                    "PUT",
                    path,
                    Topics.row(
                            "compatibility", config.get("compatibilityLevel"), "normalize", config.get("normalize")));
        }
    }

    private static List<?> list(Rest registry, String path) throws IOException {
        Optional<Object> found =
                path.startsWith("/subjects?") ? Optional.ofNullable(registry.get(path)) : find(registry, path);
        if (found.orElse(List.of()) instanceof List<?> items) {
            return items;
        }
        throw new IOException(
                "the response to " + path + " is not a list; check that the URL is that of a schema registry");
    }

    private static Optional<Object> find(Rest registry, String path) throws IOException {
        try {
            return Optional.ofNullable(registry.get(path));
        } catch (Rest.Refusal e) {
            if (e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
