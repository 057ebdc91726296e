package io.millrace.schemas.registry;

import io.millrace.schemas.avro.AvroSchema;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.json.JsonSchema;
import io.millrace.schemas.protobuf.ProtobufSchema;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Parses schemas with their references, within fixed limits, and caches the most recently used. References resolve only
 * to registered versions, never to files or URLs. Sources must be {@linkplain SchemaSource#resolvedIn resolved}. Thread-safe.
 */
public final class SchemaParser {

    /** Leaves room for JSON escapes in a record of Kafka's default maximum size. */
    static final int MAX_CHARACTERS = 500_000;

    public static final int MAX_IMPORTS = 200;
    private static final long MAX_TOTAL_CHARACTERS = 4_000_000;

    private record Input(SchemaType type, String text, Map<String, String> imports, boolean strict) {

        long characters() {
            return text.length()
                    + imports.values().stream().mapToLong(String::length).sum();
        }
    }

    /** Least recently used first. Guarded by the monitor, as is the size. */
    private final LinkedHashMap<Input, ParsedSchema> cache = new LinkedHashMap<>(16, 0.75f, true);

    private long cachedCharacters;

    /**
     * Parses a schema that is already registered here or elsewhere, and so tolerates what other registries accept.
     *
     * @throws RegistryException if the schema is invalid
     */
    public ParsedSchema parseStored(RegistryState state, SchemaSource source) {
        return parse(new Input(source.type(), source.text(), imports(state, source), false));
    }

    /** @throws RegistryException if the schema is invalid or too large */
    ParsedSchema parseRequested(RegistryState state, SchemaSource source, boolean strict) {
        if (source.text().length() > MAX_CHARACTERS) {
            throw new RegistryException(
                    ErrorCode.SCHEMA_TOO_LARGE,
                    "the schema has " + source.text().length() + " characters, and the limit is " + MAX_CHARACTERS
                            + "; split it with references");
        }
        Input input = new Input(source.type(), source.text(), imports(state, source), strict);
        if (input.characters() > MAX_TOTAL_CHARACTERS) {
            throw new RegistryException(
                    ErrorCode.SCHEMA_TOO_LARGE,
                    "the schema and its references have more than " + MAX_TOTAL_CHARACTERS + " characters");
        }
        return parse(input);
    }

    private ParsedSchema parse(Input input) {
        synchronized (this) {
            ParsedSchema cached = cache.get(input);
            if (cached != null) {
                return cached;
            }
        }
        ParsedSchema parsed = guarded(input.type(), () -> parseUncached(input));
        synchronized (this) {
            if (cache.put(input, parsed) == null) {
                cachedCharacters += input.characters();
            }
            while (cachedCharacters > MAX_TOTAL_CHARACTERS) {
                cachedCharacters -= cache.pollFirstEntry().getKey().characters();
            }
        }
        return parsed;
    }

    private static ParsedSchema parseUncached(Input input) {
        return switch (input.type()) {
            case AVRO -> AvroSchema.parse(input.text(), input.imports(), input.strict());
            case JSON -> JsonSchema.parse(input.text(), input.imports(), input.strict());
            case PROTOBUF -> ProtobufSchema.parse(input.text(), input.imports());
        };
    }

    /** Runs a format's recursive algorithm. A chain of named types can be far deeper than the nesting of its text. */
    static <T> T guarded(SchemaType type, Supplier<T> algorithm) {
        try {
            return algorithm.get();
        } catch (InvalidSchemaException e) {
            throw new RegistryException(ErrorCode.INVALID_SCHEMA, "invalid " + type + " schema: " + e.getMessage(), e);
        } catch (StackOverflowError _) {
            throw new RegistryException(
                    ErrorCode.INVALID_SCHEMA, "invalid " + type + " schema: its types are nested too deeply");
        }
    }

    /** Returns the texts of all direct and indirect references by name, each after those that it references. */
    static Map<String, String> imports(RegistryState state, SchemaSource source) {
        Map<String, String> imports = new LinkedHashMap<>();
        collectImports(state, source, new HashSet<>(), imports);
        return imports;
    }

    private static void collectImports(
            RegistryState state, SchemaSource source, Set<String> seen, Map<String, String> imports) {
        // The schema's own references win over indirect ones of the same name.
        List<Reference> unseen = source.references().stream()
                .filter(reference -> seen.add(reference.name()))
                .toList();
        if (seen.size() > MAX_IMPORTS) {
            throw new RegistryException(
                    ErrorCode.INVALID_SCHEMA,
                    "the schema has more than " + MAX_IMPORTS + " direct and indirect references");
        }
        for (Reference reference : unseen) {
            SchemaSource target = resolve(state, source.type(), reference);
            collectImports(state, target, seen, imports);
            imports.put(reference.name(), target.text());
        }
    }

    private static SchemaSource resolve(RegistryState state, SchemaType type, Reference reference) {
        String target = "reference " + reference.name() + ": version " + reference.version() + " of subject "
                + reference.subject();
        SchemaSource source = state.version(reference.subject(), reference.version())
                .orElseThrow(() ->
                        new RegistryException(ErrorCode.INVALID_SCHEMA, target + " does not exist; register it first"))
                .resolvedSource();
        if (source.type() != type) {
            throw new RegistryException(ErrorCode.INVALID_SCHEMA, target + " is " + source.type() + ", not " + type);
        }
        return source;
    }
}
