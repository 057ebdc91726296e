package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the keywords that limit a single value: ranges, sizes and patterns. */
final class Bounds {

    private Bounds() {}

    /** Returns a keyword of the reader that some value of the shape may violate. */
    static Optional<String> violatedKeyword(Subschema reader, Shape writer) {
        Stream<String> keywords = switch (writer.kind()) {
            case NULL, BOOLEAN -> Stream.of();
            case INTEGER, FRACTION ->
                Stream.of("minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum", "multipleOf");
            case STRING -> Stream.of("minLength", "maxLength", "pattern");
            case ARRAY -> Stream.of("minItems", "maxItems", "uniqueItems");
            case OBJECT -> Stream.of("minProperties", "maxProperties");
        };
        return keywords.filter(keyword -> reader.has(keyword) && !holds(keyword, reader, writer))
                .findFirst();
    }

    private static boolean holds(String keyword, Subschema reader, Shape writer) {
        JsonNode limit = reader.get(keyword);
        return switch (keyword) {
            case "minimum", "exclusiveMinimum" -> isInRange(reader, writer, "minimum", "exclusiveMinimum", -1);
            case "maximum", "exclusiveMaximum" -> isInRange(reader, writer, "maximum", "exclusiveMaximum", 1);
            case "multipleOf" -> factors(writer).anyMatch(factor -> isMultiple(factor, limit.decimalValue()));
            case "minLength", "minItems", "minProperties" -> minSize(writer, keyword) >= limit.asLong();
            case "maxLength", "maxItems", "maxProperties" -> maxSize(writer, keyword) <= limit.asLong();
            case "pattern" ->
                writer.literal() == null
                        ? writer.values(keyword).anyMatch(limit::equals)
                        : BoundedRegex.find(limit.asText(), writer.literal().asText());
            case "uniqueItems" ->
                !limit.asBoolean()
                        || writer.values(keyword).anyMatch(JsonNode::asBoolean)
                        || maxSize(writer, "maxItems") <= 1;
            default -> throw new IllegalArgumentException(keyword);
        };
    }

    private record Limit(BigDecimal value, boolean isExclusive) {}

    /** @param direction 1 for upper limits, -1 for lower ones */
    private static boolean isInRange(
            Subschema reader, Shape writer, String inclusive, String exclusive, int direction) {
        List<Limit> guaranteed = writer.literal() != null
                ? List.of(new Limit(writer.literal().decimalValue(), false))
                : writer.constraints().stream()
                        .flatMap(schema -> limits(schema, inclusive, exclusive))
                        .toList();
        return limits(reader, inclusive, exclusive)
                .allMatch(required -> guaranteed.stream().anyMatch(limit -> {
                    int order = Integer.signum(limit.value().compareTo(required.value())) * direction;
                    return order < 0 || order == 0 && (limit.isExclusive() || !required.isExclusive());
                }));
    }

    /** In draft 4 the exclusive keyword is a boolean that modifies the inclusive one. */
    private static Stream<Limit> limits(Subschema schema, String inclusive, String exclusive) {
        return Stream.of(inclusive, exclusive)
                .filter(keyword -> schema.get(keyword).isNumber())
                .map(keyword -> new Limit(
                        schema.get(keyword).decimalValue(),
                        keyword.equals(exclusive) || schema.get(exclusive).booleanValue()));
    }

    /** Returns numbers of which every value of the shape is a multiple. */
    private static Stream<BigDecimal> factors(Shape shape) {
        Stream<BigDecimal> declared = Stream.concat(shape.values("multipleOf"), Stream.ofNullable(shape.literal()))
                .map(JsonNode::decimalValue);
        return shape.kind() == Kind.INTEGER ? Stream.concat(declared, Stream.of(BigDecimal.ONE)) : declared;
    }

    private static boolean isMultiple(BigDecimal number, BigDecimal divisor) {
        // Dividing 1e999999999 would take minutes.
        boolean isFeasible = Math.abs((long) number.scale() - divisor.scale()) < 1000 && divisor.signum() != 0;
        return number.compareTo(divisor) == 0
                || isFeasible && number.remainder(divisor).signum() == 0;
    }

    private static long minSize(Shape shape, String keyword) {
        long implied = shape.kind() == Kind.OBJECT ? shape.required().size() : 0;
        return shape.literal() != null
                ? size(shape.literal())
                : shape.values(keyword).mapToLong(JsonNode::asLong).reduce(implied, Math::max);
    }

    static long maxSize(Shape shape, String keyword) {
        return shape.literal() != null
                ? size(shape.literal())
                : shape.values(keyword).mapToLong(JsonNode::asLong).min().orElse(Long.MAX_VALUE);
    }

    private static long size(JsonNode value) {
        return value.isTextual() ? value.textValue().codePoints().count() : value.size();
    }
}
