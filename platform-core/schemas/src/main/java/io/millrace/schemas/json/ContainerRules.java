package io.millrace.schemas.json;

import static io.millrace.schemas.json.JsonCompatibility.NONE;
import static io.millrace.schemas.json.JsonCompatibility.first;
import static io.millrace.schemas.json.JsonCompatibility.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.Roles;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The part of a {@link JsonCompatibility} check that looks into objects and arrays. */
final class ContainerRules {

    private static final String PROPERTIES = "properties";

    /**
     * What a container says about one property or item.
     *
     * @param schema its own, or else that of a pattern or of all others; empty if there is none
     * @param isOpen whether the container accepts any value for what it does not declare
     */
    private record Slot(Optional<Subschema> schema, boolean isOpen) {}

    private final JsonCompatibility check;
    private final Roles roles;

    ContainerRules(JsonCompatibility check, Roles roles) {
        this.check = check;
        this.roles = roles;
    }

    Optional<String> objectProblem(Subschema reader, Subschema writer, String path) {
        Set<String> names = Stream.of(reader, writer)
                .flatMap(schema -> schema.get(PROPERTIES).propertyStream())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        return first(names, name -> slotProblem(property(reader, name), property(writer, name), child(path, name)))
                .or(() -> requiredProblem(reader, writer, path))
                .or(() -> restProblem(
                        reader, writer, object -> object.get("additionalProperties"), "additional properties", path))
                .or(() -> restProblem(
                        reader, writer, object -> object.get("unevaluatedProperties"), "unevaluated properties", path))
                .or(() -> first(
                        List.of("dependencies", "dependentRequired", "dependentSchemas"),
                        keyword -> dependencyProblem(reader, writer, keyword, path)));
    }

    private Optional<String> slotProblem(Slot reader, Slot writer, String path) {
        if (writer.schema().isEmpty()) {
            if (!writer.isOpen()
                    || check.constraint(reader.schema().orElseThrow()).kind() == Constraint.Kind.TRUE) {
                return NONE;
            }
            return path.endsWith("]")
                    ? check.rejects("any value", path)
                    : report(
                            path,
                            roles.reader() + " restricts it, but " + roles.writer()
                                    + " allows any value because its object is open;"
                                    + " properties can be added only to objects with \"additionalProperties\": false");
        }
        if (reader.schema().isEmpty()) {
            return reader.isOpen() || writer.schema().get().isFalse() ? NONE : check.rejects("it", path);
        }
        return check.problem(reader.schema().get(), writer.schema().get(), path);
    }

    private static Slot property(Subschema object, String name) {
        return new Slot(declared(object, name).or(() -> undeclared(object, name)), isOpen(object));
    }

    private static Slot item(Subschema array, List<Subschema> tuple, int index) {
        JsonNode others = allowsAll(additionalItems(array)) ? array.get("unevaluatedItems") : additionalItems(array);
        return new Slot(
                index < tuple.size()
                        ? Optional.of(tuple.get(index))
                        : Optional.of(others).filter(JsonNode::isObject).map(array::at),
                allowsAll(others));
    }

    private static Optional<Subschema> declared(Subschema object, String name) {
        return Optional.ofNullable(object.get(PROPERTIES).get(name)).map(object::at);
    }

    private static Optional<Subschema> undeclared(Subschema object, String name) {
        return object.get("patternProperties")
                .propertyStream()
                .filter(pattern -> BoundedRegex.find(pattern.getKey(), name))
                .map(Map.Entry::getValue)
                .findFirst()
                .or(() -> Optional.of(otherProperties(object)).filter(JsonNode::isObject))
                .map(object::at);
    }

    private static boolean isOpen(Subschema object) {
        return object.get("patternProperties").isEmpty() && allowsAll(otherProperties(object));
    }

    private static JsonNode otherProperties(Subschema object) {
        JsonNode additional = object.get("additionalProperties");
        return allowsAll(additional) ? object.get("unevaluatedProperties") : additional;
    }

    private static boolean allowsAll(JsonNode others) {
        return others.isMissingNode() || others.booleanValue();
    }

    /** A reader is expected to fill in the default of a required property. */
    private Optional<String> requiredProblem(Subschema reader, Subschema writer, String path) {
        Set<String> guaranteed = names(writer.get("required"));
        return first(names(reader.get("required")), name -> {
            boolean isNew = declared(writer, name).isEmpty() ? !isOpen(writer) : !guaranteed.contains(name);
            return declared(reader, name)
                    .filter(property -> isNew && !hasDefault(property))
                    .flatMap(_ -> report(
                            child(path, name),
                            "it is required in " + roles.reader() + " but not in " + roles.writer()
                                    + ", and has no default"));
        });
    }

    private static boolean hasDefault(Subschema property) {
        return property.has("default")
                && !(property.isModern() && (property.get("default").isNull() || property.has("$ref")));
    }

    private static Set<String> names(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Compares the schemas of the properties or items that have none of their own. */
    private Optional<String> restProblem(
            Subschema reader, Subschema writer, Function<Subschema, JsonNode> others, String what, String path) {
        Subschema read = reader.at(others.apply(reader));
        Subschema written = writer.at(others.apply(writer));
        boolean holds = allowsAll(others.apply(reader))
                || written.isFalse()
                || (!read.isFalse()
                        && !allowsAll(others.apply(writer))
                        && check.problem(read, written, path).isEmpty());
        return holds
                ? NONE
                : report(path, roles.writer() + " allows " + what + " that " + roles.reader() + " does not");
    }

    private Optional<String> dependencyProblem(Subschema reader, Subschema writer, String keyword, String path) {
        return first(reader.get(keyword).properties(), dependency -> {
            JsonNode read = dependency.getValue();
            JsonNode written = writer.get(keyword).path(dependency.getKey());
            if (read.isArray()) {
                return names(written.isArray() ? written : Json.array()).containsAll(names(read))
                        ? NONE
                        : check.stricter(reader, keyword, path);
            }
            return written.isMissingNode() || written.isArray()
                    ? check.stricter(reader, keyword, path)
                    : check.problem(reader.at(read), writer.at(written), path);
        });
    }

    Optional<String> arrayProblem(Subschema reader, Subschema writer, String path) {
        List<Subschema> read = reader.tuple();
        List<Subschema> written = writer.tuple();
        List<Integer> indexes = IntStream.range(0, Math.max(read.size(), written.size()))
                .boxed()
                .toList();
        return first(indexes, i -> slotProblem(item(reader, read, i), item(writer, written, i), path + "[" + i + "]"))
                .or(() -> restProblem(reader, writer, ContainerRules::additionalItems, "additional items", path))
                .or(() ->
                        restProblem(reader, writer, array -> array.get("unevaluatedItems"), "unevaluated items", path))
                .or(() -> itemsProblem(reader, writer, path));
    }

    private Optional<String> itemsProblem(Subschema reader, Subschema writer, String path) {
        if (!hasItemSchema(reader)) {
            return NONE;
        }
        return hasItemSchema(writer)
                ? check.problem(reader.child("items"), writer.child("items"), path + "[]")
                : check.stricter(reader, "items", path);
    }

    /** Whether {@code items} applies to all items. */
    private static boolean hasItemSchema(Subschema array) {
        JsonNode items = array.get("items");
        return array.isModern() ? items.isObject() && !array.has("prefixItems") : items.isObject() || items.isBoolean();
    }

    private static JsonNode additionalItems(Subschema array) {
        String keyword = array.has("prefixItems")
                        || (array.isModern() && array.get("items").isBoolean())
                ? "items"
                : "additionalItems";
        JsonNode others = array.get(keyword);
        return hasItemSchema(array) && others.isBoolean() ? BooleanNode.TRUE : others;
    }

    private static String child(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }
}
