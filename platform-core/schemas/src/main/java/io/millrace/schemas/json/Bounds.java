package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.schemas.json.Constraint.Kind;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares the keywords that limit a single value: ranges, sizes and patterns. */
final class Bounds {

    private Bounds() {}

    /** Returns a keyword that the reader has added or made stricter. */
    static Optional<String> tightenedKeyword(Kind kind, Subschema reader, Subschema writer) {
        Stream<String> keywords = switch (kind) {
            case INTEGER, NUMBER ->
                Stream.of("minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum", "multipleOf");
            case STRING -> Stream.of("minLength", "maxLength", "pattern");
            case ARRAY -> Stream.of("minItems", "maxItems", "uniqueItems", "minContains", "maxContains");
            case OBJECT -> Stream.of("minProperties", "maxProperties");
            default -> Stream.of();
        };
        return keywords.filter(keyword -> !holds(keyword, value(reader, keyword), value(writer, keyword)))
                .findFirst();
    }

    private static JsonNode value(Subschema schema, String keyword) {
        if (keyword.endsWith("Contains") && !(schema.isModern() && schema.has("contains"))) {
            return MissingNode.getInstance();
        }
        return keyword.equals("minContains") && !schema.has(keyword) ? IntNode.valueOf(1) : schema.get(keyword);
    }

    private static boolean holds(String keyword, JsonNode read, JsonNode written) {
        if (read.isMissingNode() || read.isBoolean()) {
            return !keyword.equals("uniqueItems") || !read.booleanValue() || written.booleanValue();
        }
        if (!read.isNumber() || !written.isNumber()) {
            return read.equals(written);
        }
        int order = read.decimalValue().compareTo(written.decimalValue());
        return switch (keyword) {
            case "multipleOf" -> isMultiple(written.decimalValue(), read.decimalValue());
            case "minimum", "exclusiveMinimum", "minLength", "minItems", "minContains", "minProperties" -> order <= 0;
            default -> order >= 0;
        };
    }

    private static boolean isMultiple(BigDecimal number, BigDecimal divisor) {
        return number.compareTo(divisor) == 0
                || divisor.signum() != 0 && number.remainder(divisor).signum() == 0;
    }
}
