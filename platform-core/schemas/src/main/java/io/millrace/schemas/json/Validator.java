package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Validates JSON against a schema. It loads nothing but the schema's references and the meta-schemas. Thread-safe. */
final class Validator {

    /** The path of a meta-schema's URL is also its location in the library's jar. */
    private static final Pattern META_SCHEMA =
            Pattern.compile("https?://json-schema\\.org/(draft-0[467]/schema|draft/20[0-9-]+/(schema|meta/[a-z-]+))#?");

    private static final SchemaRegistryConfig CONFIG = SchemaRegistryConfig.builder()
            .formatAssertionsEnabled(false)
            .preloadSchema(false)
            .locale(Locale.ENGLISH)
            .regularExpressionFactory(pattern -> text -> BoundedRegex.find(pattern, text))
            .build();
    private static final Map<Draft, Schema> META_SCHEMAS = new ConcurrentHashMap<>();
    private static final int MAX_MESSAGES = 3;

    private final Schema schema;

    Validator(JsonNode root, SchemaDocuments documents) {
        JsonNode copy = root.deepCopy();
        if (copy instanceof ObjectNode object) {
            // The draft is already known, and the library would try to load an unusual spelling of its URL.
            object.remove("$schema");
        }
        try {
            schema = registry(documents.draft(), documents::resource)
                    .getSchema(SchemaLocation.of(SchemaDocuments.DEFAULT_BASE.toString()), copy);
        } catch (SchemaException e) {
            throw new InvalidDataException("the schema cannot validate data: " + e.getMessage(), e);
        }
    }

    /** @throws InvalidDataException if the schema violates the meta-schema of its draft */
    static void checkSchema(JsonNode root, Draft draft) {
        check(
                META_SCHEMAS.computeIfAbsent(
                        draft,
                        _ -> registry(draft, _ -> Optional.empty()).getSchema(SchemaLocation.of(dialectId(draft)))),
                root);
    }

    /** Faster than {@link #check} for invalid values, because it builds no messages. */
    boolean accepts(JsonNode value) {
        return schema.validate(value, OutputFormat.BOOLEAN);
    }

    /** @throws InvalidDataException if the value violates the schema */
    void check(JsonNode value) {
        check(schema, value);
    }

    private static void check(Schema schema, JsonNode value) {
        List<com.networknt.schema.Error> violations;
        try {
            violations = schema.validate(value);
        } catch (SchemaException | InvalidSchemaException e) {
            throw new InvalidDataException("the schema cannot validate data: " + e.getMessage(), e);
        } catch (StackOverflowError _) {
            throw new InvalidDataException("the schema cannot validate data: a $ref leads back to itself");
        }
        if (!violations.isEmpty()) {
            throw new InvalidDataException(violations.stream()
                    .limit(MAX_MESSAGES)
                    .map(violation -> violation.toString().replaceFirst("^: ", ""))
                    .collect(Collectors.joining("; ")));
        }
    }

    private static SchemaRegistry registry(Draft draft, Function<URI, Optional<JsonNode>> resources) {
        // The library's own loader would open any resource on the class path.
        SchemaLoader loader = new SchemaLoader(List.of(), List.of()) {
            @Override
            public InputStreamSource getSchemaResource(AbsoluteIri location) {
                return load(location, resources);
            }
        };
        return SchemaRegistry.withDefaultDialectId(
                dialectId(draft), registry -> registry.schemaLoader(loader).schemaRegistryConfig(CONFIG));
    }

    private static String dialectId(Draft draft) {
        return draft.metaSchema() + (draft.ignoresSiblingsOfRef() ? "#" : "");
    }

    private static InputStreamSource load(AbsoluteIri location, Function<URI, Optional<JsonNode>> resources) {
        Matcher metaSchema = META_SCHEMA.matcher(location.toString());
        if (metaSchema.matches()) {
            return () -> Schema.class.getResourceAsStream("/" + metaSchema.group(1));
        }
        return () -> new ByteArrayInputStream(Json.bytes(resources
                .apply(URI.create(location.toString()))
                .orElseThrow(() -> new IOException(location + " is not a reference of the schema"))));
    }
}
