package io.millrace.broker.imports;

import io.millrace.api.http.HttpError;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/** The body of {@code POST /imports}. */
record ImportRequest(TopicImport mark, int partitions, int replicationFactor, Map<String, String> config) {

    private static final int MAX_SOURCE_LENGTH = 1000;

    /** @throws HttpError with status 400 */
    static ImportRequest parse(String body) {
        Map<String, Object> json;
        try {
            json = JsonUtil.parseJson(body);
        } catch (JoseException _) {
            throw new HttpError(400, "the request body is not a JSON object");
        }
        checkKnown(json.keySet(), "topic", "source", "partitions", "replication_factor", "config");
        if (!(json.get("topic") instanceof String name
                && json.get("source") instanceof String source
                && source.length() <= MAX_SOURCE_LENGTH
                && json.getOrDefault("config", Map.of()) instanceof Map<?, ?> settings)) {
            throw new HttpError(
                    400,
                    "topic and source must be strings of at most " + MAX_SOURCE_LENGTH
                            + " characters, and config an object");
        }
        Map<String, String> config = new HashMap<>();
        settings.forEach((key, value) -> config.put((String) key, String.valueOf(value)));
        return new ImportRequest(
                new TopicImport(name, source),
                count(json, "partitions"),
                json.containsKey("replication_factor")
                        ? count(json, "replication_factor")
                        : Replication.BY_CLUSTER_SIZE,
                config);
    }

    static void checkKnown(Set<String> given, String... known) {
        for (String name : given) {
            if (!List.of(known).contains(name)) {
                throw new HttpError(400, "unknown field or parameter " + name);
            }
        }
    }

    private static int count(Map<String, Object> json, String field) {
        if (json.get(field) instanceof Long count && count > 0 && count <= Short.MAX_VALUE) {
            return count.intValue();
        }
        throw new HttpError(400, field + " must be a number from 1 to " + Short.MAX_VALUE + ", not " + json.get(field));
    }
}
