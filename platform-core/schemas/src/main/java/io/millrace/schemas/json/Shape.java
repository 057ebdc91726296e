package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.millrace.schemas.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One alternative of a schema in disjunctive normal form: values of one kind that satisfy several schemas at once. The
 * shapes of a schema cover all its values, and may cover more, because conditionals are not expanded.
 *
 * @param literal the only value; null if there are several
 * @param constraints the schemas whose own keywords hold
 * @param excluded the schemas that no value satisfies: those under {@code not}, and the other branches of a {@code oneOf}
 */
record Shape(Kind kind, JsonNode literal, List<Subschema> constraints, List<Subschema> excluded) {

    private static final int MAX_ALTERNATIVES = 10_000;
    private static final List<Shape> ALL_VALUES = Stream.concat(
                    Stream.of(NullNode.getInstance(), BooleanNode.TRUE, BooleanNode.FALSE)
                            .map(value -> new Shape(Kind.of(value), value, List.of(), List.of())),
                    Stream.of(Kind.STRING, Kind.INTEGER, Kind.FRACTION, Kind.ARRAY, Kind.OBJECT)
                            .map(kind -> new Shape(kind, null, List.of(), List.of())))
            .toList();

    /**
     * Returns the shapes of the values that satisfy all the schemas.
     *
     * @param step called for each unit of work, and may throw to end it
     */
    static List<Shape> of(List<Subschema> schemas, Runnable step) {
        return narrow(ALL_VALUES, schemas, step);
    }

    private static List<Shape> narrow(List<Shape> shapes, List<Subschema> schemas, Runnable step) {
        List<Shape> narrowed = shapes;
        for (Subschema schema : schemas) {
            narrowed = narrow(narrowed, schema, step);
        }
        return narrowed;
    }

    private static List<Shape> narrow(List<Shape> shapes, Subschema schema, Runnable step) {
        step.run();
        if (shapes.isEmpty() || schema.isTrue()) {
            return shapes;
        }
        List<Shape> own = shapes.stream()
                .flatMap(shape -> shape.withKeywordsOf(schema, step))
                .toList();
        own = narrow(own, schema.reference().stream().toList(), step);
        own = narrow(own, schema.children("allOf"), step);
        own = schema.has("anyOf") ? split(own, schema.children("anyOf"), false, step) : own;
        return schema.has("oneOf") ? split(own, schema.children("oneOf"), true, step) : own;
    }

    private static List<Shape> split(List<Shape> shapes, List<Subschema> branches, boolean isExclusive, Runnable step) {
        List<Shape> alternatives = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            List<Subschema> others =
                    isExclusive ? concat(branches.subList(0, i), branches.subList(i + 1, branches.size())) : List.of();
            narrow(shapes, branches.get(i), step)
                    .forEach(shape -> alternatives.add(
                            new Shape(shape.kind, shape.literal, shape.constraints, concat(shape.excluded, others))));
            if (alternatives.size() > MAX_ALTERNATIVES) {
                throw new InvalidSchemaException(
                        "it has more than " + MAX_ALTERNATIVES + " alternatives, too many for a compatibility check");
            }
        }
        return alternatives;
    }

    private Stream<Shape> withKeywordsOf(Subschema schema, Runnable step) {
        step.run();
        if (schema.isFalse()
                || !kind.isAllowedBy(schema)
                || schema.has("not") && schema.child("not").isTrue()) {
            return Stream.empty();
        }
        List<Subschema> all = concat(constraints, List.of(schema));
        List<Subschema> none = schema.has("not") ? concat(excluded, List.of(schema.child("not"))) : excluded;
        return schema.literals()
                .map(values -> values.stream()
                        .filter(value -> Kind.of(value) == kind && (literal == null || isSameValue(literal, value)))
                        .map(value -> new Shape(kind, value, all, none)))
                .orElseGet(() -> Stream.of(new Shape(kind, literal, all, none)));
    }

    private static List<Subschema> concat(List<Subschema> first, List<Subschema> second) {
        return second.isEmpty()
                ? first
                : Stream.concat(first.stream(), second.stream()).toList();
    }

    /** JSON Schema compares numbers by value, so 1 equals 1.0. */
    static boolean isSameValue(JsonNode first, JsonNode second) {
        return first.equals(
                (a, b) -> a.isNumber() && b.isNumber()
                        ? a.decimalValue().compareTo(b.decimalValue())
                        : a.equals(b) ? 0 : 1,
                second);
    }

    /** Returns the keyword's values in all constraints that have it. */
    Stream<JsonNode> values(String keyword) {
        return constraints.stream().map(schema -> schema.get(keyword)).filter(value -> !value.isMissingNode());
    }

    Set<String> required() {
        return values("required")
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
    }

    List<Subschema> property(String name) {
        return constraints.stream()
                .flatMap(schema -> schema.property(name).stream())
                .toList();
    }

    List<Subschema> item(int index) {
        return constraints.stream().map(schema -> schema.item(index)).toList();
    }

    @Override
    public String toString() {
        return literal == null ? "the type " + kind : "the value " + literal;
    }
}
