package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keywords of a schema that Confluent's compatibility check compares as a unit. A schema with several kinds of
 * keywords is the {@code allOf} of them, and a list of types is their {@code anyOf}.
 *
 * @param operands the distinct branches of a combination; empty for the other kinds
 */
record Constraint(Kind kind, Subschema schema, List<Constraint> operands) {

    enum Kind {
        TRUE,
        FALSE,
        REFERENCE("$ref"),
        ENUM("enum"),
        CONST("const"),
        NOT("not"),
        IF("if", "then", "else"),
        ALL_OF("allOf"),
        ANY_OF("anyOf"),
        ONE_OF("oneOf"),
        NULL,
        BOOLEAN,
        INTEGER,
        NUMBER("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"),
        STRING("minLength", "maxLength", "pattern", "format"),
        ARRAY(
                "items",
                "prefixItems",
                "additionalItems",
                "unevaluatedItems",
                "minItems",
                "maxItems",
                "uniqueItems",
                "contains",
                "minContains",
                "maxContains"),
        OBJECT(
                "properties",
                "patternProperties",
                "additionalProperties",
                "unevaluatedProperties",
                "required",
                "dependencies",
                "dependentRequired",
                "dependentSchemas",
                "minProperties",
                "maxProperties",
                "propertyNames");

        private final List<String> keywords;

        Kind(String... keywords) {
            this.keywords = List.of(keywords);
        }

        /** Returns the name of the keyword or the type. */
        String keyword() {
            return this == REFERENCE ? "$ref" : name().toLowerCase(Locale.ROOT).replace("_of", "Of");
        }

        boolean isCombination() {
            return this == ALL_OF || this == ANY_OF || this == ONE_OF;
        }

        private boolean isType() {
            return compareTo(NULL) >= 0;
        }

        /** Returns the kind that lists this one's keywords. */
        Kind general() {
            return this == INTEGER ? NUMBER : this;
        }

        private boolean isImpliedBy(Subschema schema) {
            return keywords.stream().anyMatch(keyword -> schema.has(keyword) && !isIgnored(keyword, schema));
        }

        private static boolean isIgnored(String keyword, Subschema schema) {
            return schema.isModern()
                    && switch (keyword) {
                        case "format", "then", "else" -> true;
                        case "properties" -> schema.get(keyword).isEmpty();
                        default -> false;
                    };
        }
    }

    static Constraint of(Subschema schema) {
        return of(schema, parts(schema));
    }

    private static Constraint of(Subschema schema, List<Constraint> parts) {
        return switch (parts.size()) {
            case 0 -> new Constraint(schema.isFalse() ? Kind.FALSE : Kind.TRUE, schema, List.of());
            case 1 -> new Constraint(parts.getFirst().kind, schema, parts.getFirst().operands);
            default -> new Constraint(Kind.ALL_OF, schema, parts);
        };
    }

    private static List<Constraint> parts(Subschema schema) {
        JsonNode type = schema.get("type");
        List<Kind> types = (type.isArray() ? type.valueStream() : Stream.of(type))
                .flatMap(name -> Stream.of(Kind.values())
                        .filter(kind -> kind.isType() && kind.keyword().equals(name.asText())))
                .toList();
        List<Constraint> named = types.stream().map(kind -> part(kind, schema)).toList();
        List<Constraint> parts =
                new ArrayList<>(type.isArray() ? List.of(new Constraint(Kind.ANY_OF, schema, named)) : named);
        Stream.of(Kind.values())
                .filter(kind -> kind.isImpliedBy(schema) && types.stream().noneMatch(other -> other.general() == kind))
                .forEach(kind -> parts.add(part(kind, schema)));
        return parts;
    }

    private static Constraint part(Kind kind, Subschema schema) {
        Subschema own = kind == Kind.REFERENCE ? schema : schema.only(kind.general().keywords);
        Set<List<Object>> seen = new HashSet<>();
        List<Subschema> branches = kind.isCombination() ? schema.children(kind.keyword()) : List.of();
        return new Constraint(
                kind,
                own,
                branches.stream()
                        .flatMap(Constraint::branches)
                        .filter(branch -> seen.add(List.of(
                                branch.kind,
                                branch.operands.stream().map(Constraint::kind).toList(),
                                branch.schema.without("type"))))
                        .toList());
    }

    /** From draft 2019-09 on, each part of a branch counts as a branch. */
    private static Stream<Constraint> branches(Subschema schema) {
        List<Constraint> parts = parts(schema);
        return parts.size() > 1 && schema.isModern() ? parts.stream() : Stream.of(of(schema, parts));
    }

    /** Returns the operands, or this constraint if it is no combination. */
    List<Constraint> terms() {
        return kind.isCombination() ? operands : List.of(this);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case TRUE -> "any value";
            case FALSE -> "no value";
            default -> (kind.isType() ? "the type " : "the keyword ") + kind.keyword();
        };
    }
}
