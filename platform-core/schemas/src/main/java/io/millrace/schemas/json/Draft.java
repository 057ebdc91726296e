package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.format.InvalidSchemaException;
import java.util.Map;
import java.util.stream.Stream;

/** The supported versions of JSON Schema. */
enum Draft {
    V4("http://json-schema.org/draft-04/schema"),
    V6("http://json-schema.org/draft-06/schema"),
    V7("http://json-schema.org/draft-07/schema"),
    V201909("https://json-schema.org/draft/2019-09/schema"),
    V202012("https://json-schema.org/draft/2020-12/schema");

    private static final Map<String, Draft> INTRODUCED = Map.ofEntries(
            Map.entry("const", V6),
            Map.entry("contains", V6),
            Map.entry("propertyNames", V6),
            Map.entry("if", V7),
            Map.entry("dependentRequired", V201909),
            Map.entry("dependentSchemas", V201909),
            Map.entry("minContains", V201909),
            Map.entry("maxContains", V201909),
            Map.entry("unevaluatedItems", V201909),
            Map.entry("unevaluatedProperties", V201909),
            Map.entry("prefixItems", V202012));

    private final String metaSchema;

    Draft(String metaSchema) {
        this.metaSchema = metaSchema;
    }

    /** @throws InvalidSchemaException if {@code $schema} names something else */
    static Draft of(JsonNode schema) {
        String declared = schema.path("$schema").asText("");
        if (declared.isEmpty() || location(declared).equals("json-schema.org/schema")) {
            return V7;
        }
        return Stream.of(values())
                .filter(draft -> location(draft.metaSchema).equals(location(declared)))
                .findFirst()
                .orElseThrow(() -> new InvalidSchemaException(
                        "$schema " + declared + " is not supported; use draft 4, 6, 7, 2019-09 or 2020-12"));
    }

    private static String location(String url) {
        return url.replaceAll("^https?://|#$", "");
    }

    String metaSchema() {
        return metaSchema;
    }

    /** Whether the keyword has an effect. Validators ignore those of later drafts. */
    boolean knows(String keyword) {
        return compareTo(INTRODUCED.getOrDefault(keyword, V4)) >= 0;
    }

    boolean ignoresSiblingsOfRef() {
        return compareTo(V7) <= 0;
    }
}
