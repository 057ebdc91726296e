package io.millrace.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.Roles;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.format.TextFormat;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/** An Avro schema. */
public final class AvroSchema implements ParsedSchema {

    /** Types that each use the previous one twice describe exponentially many fields in a short text. */
    private static final long MAX_EXPANDED_TYPES = 1_000_000;

    private final Schema schema;
    private final String text;

    private AvroSchema(Schema schema, String text) {
        this.schema = schema;
        this.text = text;
    }

    /**
     * @param imports the texts of the referenced schemas, each after those that it references
     * @param strict whether to check names and default values, which other registries have not always done
     * @throws InvalidSchemaException if the schema is invalid
     */
    @SuppressWarnings("deprecation") // No other method prints referenced types by name.
    public static AvroSchema parse(String text, Map<String, String> imports, boolean strict) {
        try {
            Json.parseWithComments(text);
            Schema.Parser importParser = parser(false);
            new LinkedHashSet<>(imports.values()).forEach(importParser::parse);
            Collection<Schema> imported = List.copyOf(importParser.getTypes().values());
            Schema schema = parser(strict).addTypes(imported).parse(text);
            expandedSize(schema, new IdentityHashMap<>());
            return new AvroSchema(schema, schema.toString(imported, false));
        } catch (RuntimeException e) {
            // Avro reports some mistakes, such as an undefined name, with unchecked exceptions of the JDK.
            throw new InvalidSchemaException(Objects.toString(e.getMessage(), e.toString()), e);
        }
    }

    private static Schema.Parser parser(boolean strict) {
        return new Schema.Parser(strict ? NameValidator.UTF_VALIDATOR : NameValidator.NO_VALIDATION)
                .setValidateDefaults(strict);
    }

    private static long expandedSize(Schema schema, IdentityHashMap<Schema, Long> sizes) {
        Long known = sizes.putIfAbsent(schema, 1L);
        if (known != null) {
            return known;
        }
        List<Schema> children = switch (schema.getType()) {
            case RECORD -> schema.getFields().stream().map(Schema.Field::schema).toList();
            case UNION -> schema.getTypes();
            case ARRAY -> List.of(schema.getElementType());
            case MAP -> List.of(schema.getValueType());
            default -> List.of();
        };
        long size = 1;
        for (Schema child : children) {
            size += expandedSize(child, sizes);
        }
        if (size > MAX_EXPANDED_TYPES) {
            throw new InvalidSchemaException("it expands to more than " + MAX_EXPANDED_TYPES + " types");
        }
        sizes.put(schema, size);
        return size;
    }

    public Schema avro() {
        return schema;
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String text(TextFormat format) {
        return format == TextFormat.RESOLVED ? schema.toString() : text;
    }

    @Override
    public List<String> recordNames() {
        return List.of(schema.getFullName());
    }

    /** Avro's own equality ignores {@code doc}, and its canonical form drops logical types, so neither is used. */
    @Override
    public Object canonicalForm(boolean normalize) {
        return normalize ? AvroNormalForm.of(text) : text;
    }

    /** Always normalizes. A generated class has its schema with all references resolved. */
    @Override
    public boolean isSameAs(ParsedSchema stored, boolean normalize) {
        Object ours = canonicalForm(true);
        Schema theirs = ((AvroSchema) stored).schema;
        return ours.equals(stored.canonicalForm(true))
                || (schema.equals(theirs)
                        && text.equals(schema.toString())
                        && ours.equals(AvroNormalForm.of(theirs.toString())));
    }

    @Override
    public List<String> problemsReading(ParsedSchema writer, Roles roles) {
        return AvroCompatibility.problems(schema, ((AvroSchema) writer).schema, roles);
    }

    @Override
    public JsonNode decode(ByteBuffer payload, JsonStyle style) {
        return AvroToJson.decode(
                schema, schema.getType() == Schema.Type.BYTES ? BareBytes.withLength(payload) : payload, style);
    }

    @Override
    public Map<String, String> fieldTypes(ByteBuffer payload) {
        return AvroFieldTypes.of(schema);
    }

    @Override
    public byte[] encode(JsonNode value, JsonStyle style) {
        byte[] encoded = JsonToAvro.encode(schema, value, style);
        return schema.getType() == Schema.Type.BYTES ? BareBytes.withoutLength(encoded) : encoded;
    }
}
