package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.record.Printable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/**
 * Copies another registry. It reads all of the source and then sends it in one request, which the node applies in one
 * transaction. The source's ids are reserved first, so that no failure lets a new schema take one of them.
 */
final class SchemaImport {

    private final SourceRegistry source;
    private final Rest target;
    /** By context. */
    private final Map<String, Long> highestIds = new TreeMap<>();

    SchemaImport(Rest source, Rest target) {
        this.source = new SourceRegistry(source);
        this.target = target;
    }

    /**
     * @param force whether to copy what the node can only pass on
     * @return a summary for the user
     */
    String run(boolean force) throws IOException {
        Set<String> contexts = source.contexts();
        Set<String> subjects = source.subjects(contexts);
        List<Map<?, ?>> versions = readVersions(subjects);
        Set<String> scopes = new TreeSet<>(contexts);
        scopes.addAll(subjects);
        scopes.addAll(source.aliases());
        scopes.add(SourceRegistry.GLOBAL_CONTEXT);
        Map<String, Object> modes = source.modes(scopes);
        boolean encrypts = versions.stream()
                .anyMatch(version -> String.valueOf(version.get("ruleSet")).contains("type=ENCRYPT"));
        List<Map<?, ?>> keys = source.keys(encrypts);
        send(Map.of("versions", versions, "configs", source.configs(scopes), "modes", modes, "keys", keys), force);

        List<String> lines = new ArrayList<>();
        lines.add("imported " + versions.size() + " versions of " + subjects.size() + " subjects"
                + (keys.isEmpty() ? "" : " and " + keys.size() + " encryption keys"));
        if (encrypts && keys.isEmpty()) {
            lines.add("warning: schemas have encryption rules, but the source has no keys");
        }
        keys.stream()
                .filter(key -> Boolean.TRUE.equals(key.get("shared")))
                .forEach(
                        key -> lines.add(
                                "warning: KEK " + key.get("name")
                                        + " is shared, but this registry does not contact a KMS; its clients need access to the KMS, and cannot create DEKs"));
        if (!modes.getOrDefault("", "READWRITE").equals("READWRITE")) {
            lines.add("warning: the mode is " + modes.get("")
                    + ", as in the source; set it to READWRITE with PUT /mode to accept new schemas");
        }
        return lines.stream().map(Printable::of).collect(Collectors.joining("\n"));
    }

    /** Soft-deleted versions are included, because records may still use their ids. */
    private List<Map<?, ?>> readVersions(Set<String> subjects) throws IOException {
        List<Map<?, ?>> versions = new ArrayList<>();
        try {
            for (String subject : subjects) {
                for (Map<?, ?> version : source.versions(subject)) {
                    versions.add(version);
                    noteId(SourceRegistry.contextOf(subject), ((Number) version.get("id")).longValue());
                }
            }
        } finally {
            reserveIds();
        }
        return versions;
    }

    private void noteId(String context, long id) throws IOException {
        if (highestIds.containsKey(context)) {
            highestIds.merge(context, id, Math::max);
        } else {
            highestIds.put(context, source.highestId(context, id));
            reserveIds();
        }
    }

    private void reserveIds() throws IOException {
        try {
            target.sendJson("POST", "/schemas/import", Map.of("highestIds", highestIds));
        } catch (Rest.Refusal e) {
            throw new IOException(
                    "nothing was imported: "
                            + (e.status() == 404 ? "the node runs an earlier version; upgrade it" : e.getMessage()),
                    e);
        }
    }

    private void send(Map<String, Object> contents, boolean force) throws IOException {
        Path file = Files.createTempFile("millrace-schemas", ".json.gz");
        try {
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
                out.write(Json.line(contents).getBytes(UTF_8));
            }
            target.send("POST", "/schemas/import?force=" + force, file);
        } catch (Rest.Refusal e) {
            String outcome = e.status() >= 500
                    ? "the import may not have happened; repeat it"
                    : "nothing was imported, and the source's ids stay reserved";
            throw new IOException(outcome + ": " + e.getMessage(), e);
        } finally {
            Files.delete(file);
        }
    }
}
