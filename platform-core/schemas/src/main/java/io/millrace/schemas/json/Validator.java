package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.JsonSchemaException;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.SpecVersion;
import com.networknt.schema.ValidationMessage;
import com.networknt.schema.resource.InputStreamSource;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Validates JSON against a schema. It loads nothing but the schema's references and the meta-schemas. Thread-safe. */
final class Validator {

    /** The library maps the URL of a meta-schema to such a location in its jar. */
    private static final Pattern META_SCHEMA =
            Pattern.compile("classpath:(draft-0[467]/schema|draft/20[0-9-]+/(schema|meta/[a-z-]+))");

    private static final SchemaValidatorsConfig CONFIG = SchemaValidatorsConfig.builder()
            .formatAssertionsEnabled(false)
            .preloadJsonSchema(false)
            .locale(Locale.ENGLISH)
            .regularExpressionFactory(pattern -> text -> BoundedRegex.find(pattern, text))
            .build();
    private static final Map<Draft, com.networknt.schema.JsonSchema> META_SCHEMAS = new ConcurrentHashMap<>();
    private static final int MAX_MESSAGES = 3;

    private final com.networknt.schema.JsonSchema schema;

    Validator(JsonNode root, SchemaDocuments documents) {
        JsonNode copy = root.deepCopy();
        if (copy instanceof ObjectNode object) {
            // The draft is already known, and the library would try to load an unusual spelling of its URL.
            object.remove("$schema");
        }
        try {
            schema = factory(documents.draft(), documents::resource)
                    .getSchema(SchemaLocation.of(SchemaDocuments.DEFAULT_BASE.toString()), copy, CONFIG);
        } catch (JsonSchemaException e) {
            throw new InvalidDataException("the schema cannot validate data: " + e.getMessage(), e);
        }
    }

    /** @throws InvalidDataException if the schema violates the meta-schema of its draft */
    static void checkSchema(JsonNode root, Draft draft) {
        check(
                META_SCHEMAS.computeIfAbsent(
                        draft,
                        _ -> factory(draft, _ -> Optional.empty())
                                .getSchema(
                                        SchemaLocation.of(
                                                draft.metaSchema() + (draft.ignoresSiblingsOfRef() ? "#" : "")),
                                        CONFIG)),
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

    private static void check(com.networknt.schema.JsonSchema schema, JsonNode value) {
        Set<ValidationMessage> violations;
        try {
            violations = schema.validate(value);
        } catch (JsonSchemaException | InvalidSchemaException e) {
            throw new InvalidDataException("the schema cannot validate data: " + e.getMessage(), e);
        } catch (StackOverflowError _) {
            throw new InvalidDataException("the schema cannot validate data: a $ref leads back to itself");
        }
        if (!violations.isEmpty()) {
            throw new InvalidDataException(violations.stream()
                    .limit(MAX_MESSAGES)
                    .map(violation -> violation.getMessage().replaceFirst("^: ", ""))
                    .collect(Collectors.joining("; ")));
        }
    }

    private static JsonSchemaFactory factory(Draft draft, Function<URI, Optional<JsonNode>> resources) {
        return JsonSchemaFactory.getInstance(
                SpecVersion.VersionFlag.valueOf(draft.name()),
                factory -> factory.schemaLoaders(loaders -> loaders.add(location -> load(location, resources))));
    }

    /** Never returns null, which would let the library's own loaders open files and URLs. */
    private static InputStreamSource load(AbsoluteIri location, Function<URI, Optional<JsonNode>> resources) {
        Matcher metaSchema = META_SCHEMA.matcher(location.toString());
        if (metaSchema.matches()) {
            return () -> JsonSchemaFactory.class.getResourceAsStream("/" + metaSchema.group(1));
        }
        return () -> new ByteArrayInputStream(Json.bytes(resources
                .apply(URI.create(location.toString()))
                .orElseThrow(() -> new IOException(location + " is not a reference of the schema"))));
    }
}
