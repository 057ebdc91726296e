package io.millrace.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads a registry with Confluent's REST API. A context is named by its subjects' prefix, such as {@code :.eu:}. */
final class SourceRegistry {

    static final String GLOBAL_CONTEXT = ":.__GLOBAL:";

    private static final String KEKS = "/dek-registry/v1/keks";
    private static final List<String> ALGORITHMS = List.of("AES128_GCM", "AES256_GCM", "AES256_SIV");
    private static final List<String> VERSION_MEMBERS =
            List.of("id", "guid", "schemaType", "schema", "references", "metadata", "ruleSet");
    /** The responses of a registry that lacks a route. */
    private static final Set<Integer> ABSENT = Set.of(404, 405, 501);

    private final Rest registry;

    SourceRegistry(Rest registry) {
        this.registry = registry;
    }

    static String contextOf(String subject) {
        return subject.startsWith(":.") ? subject.substring(0, subject.indexOf(':', 1) + 1) : "";
    }

    Set<String> contexts() throws IOException {
        Set<String> contexts = new TreeSet<>(Set.of(""));
        list("/contexts").stream().filter(name -> !name.equals(".")).forEach(name -> contexts.add(":" + name + ":"));
        return contexts;
    }

    Set<String> subjects(Set<String> contexts) throws IOException {
        Set<String> subjects = new TreeSet<>();
        for (String context : contexts) {
            String path =
                    "/subjects?deleted=true" + (context.isEmpty() ? "" : "&subjectPrefix=" + Rest.encode(context));
            asList(path, registry.get(path)).forEach(subject -> subjects.add(subject.toString()));
        }
        return subjects;
    }

    List<Map<?, ?>> versions(String subject) throws IOException {
        String path = Schemas.path(subject) + "/versions";
        List<?> live = list(path);
        List<Map<?, ?>> versions = new ArrayList<>();
        for (Object number : list(path + "?deleted=true")) {
            if (!(registry.get(path + "/" + number + "?deleted=true") instanceof Map<?, ?> found
                    && found.get("id") instanceof Number)) {
                throw new IOException("version " + number + " of " + subject + " has no id in the source");
            }
            if (found.get("subject") != null && !subject.equals(found.get("subject"))) {
                throw new IOException("subject " + subject + " has versions of its own, which its alias "
                        + found.get("subject") + " hides; remove the alias in the source");
            }
            Map<Object, Object> version = new HashMap<>(found);
            version.keySet().retainAll(VERSION_MEMBERS);
            version.putAll(Map.of("subject", subject, "version", number, "deleted", !live.contains(number)));
            versions.add(version);
        }
        return versions;
    }

    /** Returns the highest id that the context has assigned, or the known one if the source does not tell. */
    long highestId(String context, long knownId) throws IOException {
        return find("/schemas/ids/" + knownId + "?fetchMaxId=true&subject=" + Rest.encode(context))
                                instanceof Map<?, ?> schema
                        && schema.get("maxId") instanceof Number id
                ? Math.max(knownId, id.longValue())
                : knownId;
    }

    /** An alias has no versions, so it is not among the subjects. */
    Set<String> aliases() throws IOException {
        Set<String> aliases = new TreeSet<>();
        Set<Object> seen = new HashSet<>();
        for (int offset = -1; offset < seen.size(); ) {
            offset = seen.size();
            for (Object item : list("/schemas?aliases=true&latestOnly=true&deleted=true&limit=1000&offset=" + offset)) {
                if (item instanceof Map<?, ?> schema
                        && seen.add(schema.get("subject"))
                        && schema.get("aliases") instanceof List<?> names) {
                    names.forEach(name -> aliases.add(name.toString()));
                }
            }
        }
        return aliases;
    }

    Map<String, Object> configs(Set<String> scopes) throws IOException {
        return settings("/config", scopes);
    }

    Map<String, Object> modes(Set<String> scopes) throws IOException {
        Map<String, Object> modes = settings("/mode", scopes);
        modes.replaceAll((_, body) -> String.valueOf(((Map<?, ?>) body).get("mode")));
        return modes;
    }

    private Map<String, Object> settings(String route, Set<String> scopes) throws IOException {
        Map<String, Object> settings = new TreeMap<>();
        for (String scope : scopes) {
            try {
                if (find(scope.isEmpty() ? route : route + "/" + Rest.encode(scope)) instanceof Map<?, ?> setting) {
                    settings.put(scope, setting);
                }
            } catch (Rest.Refusal e) {
                // A registry without contexts may reject the name.
                if (!scope.equals(GLOBAL_CONTEXT) || e.status() >= 500) {
                    throw e;
                }
            }
        }
        return settings;
    }

    /** @param areNeeded whether a schema has an encryption rule; otherwise the keys may be inaccessible */
    List<Map<?, ?>> keys(boolean areNeeded) throws IOException {
        List<Map<?, ?>> keys = new ArrayList<>();
        try {
            for (Object name : list(KEKS + "?deleted=true")) {
                String kek = KEKS + "/" + Rest.encode(name.toString());
                keys.add(key(kek + "?deleted=true"));
                for (Object subject : list(kek + "/deks?deleted=true")) {
                    addDeks(kek + "/deks/" + Rest.encode(subject.toString()) + "/versions", keys);
                }
            }
        } catch (Rest.Refusal e) {
            if (areNeeded || !keys.isEmpty()) {
                throw new IOException("cannot read the source's encryption keys: " + e.getMessage(), e);
            }
        }
        return keys;
    }

    private void addDeks(String versions, List<Map<?, ?>> keys) throws IOException {
        for (String algorithm : ALGORITHMS) {
            String query = "?deleted=true&algorithm=" + algorithm;
            for (Object version : list(versions + query)) {
                keys.add(key(versions + "/" + version + query));
            }
        }
    }

    /** Drops the plain text of a DEK, which a registry with access to the KMS includes. */
    private Map<?, ?> key(String path) throws IOException {
        if (!(registry.get(path) instanceof Map<?, ?> key)) {
            throw new IOException("the response to " + path + " is not a key");
        }
        key.remove("keyMaterial");
        return key;
    }

    private List<?> list(String path) throws IOException {
        return asList(path, Objects.requireNonNullElse(find(path), List.of()));
    }

    private static List<?> asList(String path, Object response) throws IOException {
        if (response instanceof List<?> items) {
            return items;
        }
        throw new IOException(
                "the response to " + path + " is not a list; check that the URL is that of a schema registry");
    }

    /** Returns null if the source has no such item or route. */
    private Object find(String path) throws IOException {
        try {
            return registry.get(path);
        } catch (Rest.Refusal e) {
            if (ABSENT.contains(e.status())) {
                return null;
            }
            throw e;
        }
    }
}
