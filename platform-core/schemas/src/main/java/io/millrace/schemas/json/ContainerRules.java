package io.millrace.schemas.json;

import static io.millrace.schemas.json.Inclusion.first;
import static io.millrace.schemas.json.Inclusion.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.millrace.schemas.format.Roles;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The part of an {@link Inclusion} check that looks into objects and arrays. */
final class ContainerRules {

    private static final Optional<String> NONE = Optional.empty();

    private final Inclusion inclusion;
    private final Roles roles;

    ContainerRules(Inclusion inclusion, Roles roles) {
        this.inclusion = inclusion;
        this.roles = roles;
    }

    Optional<String> problem(Subschema reader, Shape writer, String path) {
        return switch (writer.kind()) {
            case OBJECT ->
                requiredProblem(reader.get("required"), writer.required(), path)
                        .or(() -> first(
                                declaredNames(reader, writer),
                                name -> propertyProblem(reader, writer, name, child(path, name))))
                        .or(() -> undeclaredProblem(reader, writer, path))
                        .or(() -> first(
                                List.of("dependencies", "dependentRequired", "dependentSchemas"),
                                keyword -> dependencyProblem(reader, keyword, writer, path)))
                        .or(() -> namesProblem(reader, writer, path))
                        .or(() -> unevaluatedProblem(reader, "unevaluatedProperties", reader.hasApplicators(), path));
            case ARRAY ->
                itemsProblem(reader, writer, path)
                        .or(() -> containsProblem(reader, writer, path))
                        .or(() -> unevaluatedProblem(
                                reader, "unevaluatedItems", reader.hasApplicators() || reader.has("contains"), path));
            case NULL, BOOLEAN, INTEGER, FRACTION, STRING -> NONE;
        };
    }

    private Optional<String> requiredProblem(JsonNode required, Set<String> guaranteed, String path) {
        return required.valueStream()
                .map(JsonNode::asText)
                .filter(name -> !guaranteed.contains(name))
                .findFirst()
                .flatMap(name -> report(
                        child(path, name), "it is required in " + roles.reader() + " but not in " + roles.writer()));
    }

    private static Set<String> declaredNames(Subschema reader, Shape writer) {
        return Stream.concat(Stream.of(reader.get("properties")), writer.values("properties"))
                .flatMap(JsonNode::propertyStream)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Optional<String> propertyProblem(Subschema reader, Shape writer, String name, String path) {
        List<Subschema> read = reader.property(name);
        List<Subschema> written = writer.property(name);
        Optional<String> problem = first(read, schema -> inclusion.problem(schema, written, path));
        if (problem.isPresent() && read.stream().anyMatch(Subschema::isFalse)) {
            return report(path, roles.writer() + " allows it, and " + roles.reader() + " does not");
        }
        if (problem.isPresent()
                && writer.values("properties").noneMatch(properties -> properties.has(name))
                && written.stream().allMatch(Subschema::isTrue)) {
            return report(
                    path,
                    roles.reader() + " restricts it, but " + roles.writer()
                            + " allows any value because its object is open;"
                            + " properties can be added only to objects with \"additionalProperties\": false");
        }
        return problem;
    }

    /** Covers the names that neither schema declares: they match one of the reader's patterns, or none. */
    private Optional<String> undeclaredProblem(Subschema reader, Shape writer, String path) {
        JsonNode patterns = reader.get("patternProperties");
        Optional<String> problem = first(patterns.properties(), pattern -> {
            Subschema read = reader.at(pattern.getValue());
            boolean holds = read.isTrue()
                    || writer.constraints().stream()
                            .anyMatch(schema -> schema.get("patternProperties").has(pattern.getKey())
                                    ? inclusion.includes(
                                            read,
                                            schema.at(schema.get("patternProperties")
                                                    .get(pattern.getKey())))
                                    : includesUndeclared(read, schema, _ -> true));
            return holds ? NONE : inclusion.stricter(reader, "patternProperties", path);
        });
        Subschema additional = reader.additionalProperties();
        boolean holds = additional.isTrue()
                || inclusion.includes(additional, reader.at(BooleanNode.TRUE))
                || writer.constraints().stream()
                        .anyMatch(schema -> includesUndeclared(additional, schema, pattern -> !patterns.has(pattern)));
        return problem.or(() -> holds
                ? NONE
                : report(path, roles.writer() + " allows additional properties that " + roles.reader() + " does not"));
    }

    private boolean includesUndeclared(Subschema read, Subschema writer, Predicate<String> mayMatch) {
        return inclusion.includes(read, writer.additionalProperties())
                && writer.get("patternProperties")
                        .propertyStream()
                        .filter(pattern -> mayMatch.test(pattern.getKey()))
                        .allMatch(pattern -> inclusion.includes(read, writer.at(pattern.getValue())));
    }

    private Optional<String> dependencyProblem(Subschema reader, String keyword, Shape writer, String path) {
        return first(reader.get(keyword).properties(), dependency -> {
            String name = dependency.getKey();
            if (inclusion.isUnsatisfiable(writer.property(name))) {
                return NONE;
            }
            if (dependency.getValue().isArray()) {
                Set<String> guaranteed = new HashSet<>(writer.required());
                guaranteed.add(name);
                Stream.concat(writer.values("dependencies"), writer.values("dependentRequired"))
                        .map(all -> all.path(name))
                        .filter(JsonNode::isArray)
                        .flatMap(JsonNode::valueStream)
                        .forEach(implied -> guaranteed.add(implied.asText()));
                return requiredProblem(dependency.getValue(), guaranteed, path);
            }
            Subschema read = reader.at(dependency.getValue());
            boolean isImplied = writer.constraints().stream()
                    .anyMatch(schema -> !schema.get(keyword).path(name).isArray()
                            && inclusion.includes(
                                    read, schema.at(schema.get(keyword).path(name))));
            return isImplied ? NONE : inclusion.problem(read, writer, path);
        });
    }

    private Optional<String> namesProblem(Subschema reader, Shape writer, String path) {
        Subschema names = reader.child("propertyNames");
        boolean holds = names.isTrue()
                || writer.constraints().stream()
                        .anyMatch(schema -> inclusion.includes(names, schema.child("propertyNames")));
        return holds ? NONE : inclusion.stricter(reader, "propertyNames", path);
    }

    /** The index after the longest tuple stands for all later items. */
    private Optional<String> itemsProblem(Subschema reader, Shape writer, String path) {
        int tupleSize =
                writer.constraints().stream().mapToInt(Subschema::tupleSize).reduce(reader.tupleSize(), Math::max);
        List<Integer> indexes = IntStream.rangeClosed(0, tupleSize)
                .limit(Math.max(0, Bounds.maxSize(writer, "maxItems")))
                .boxed()
                .toList();
        return first(
                indexes,
                index -> inclusion.problem(
                        reader.item(index), writer.item(index), path + (index < tupleSize ? "[" + index + "]" : "[]")));
    }

    private Optional<String> containsProblem(Subschema reader, Shape writer, String path) {
        Subschema wanted = reader.child("contains");
        boolean holds = !reader.has("contains")
                || writer.constraints().stream()
                        .anyMatch(schema -> schema.has("contains")
                                && inclusion.includes(wanted, schema.child("contains"))
                                && schema.get("minContains").asLong(1)
                                        >= reader.get("minContains").asLong(1)
                                && (!reader.has("maxContains")
                                        || schema.get("maxContains").asLong(Long.MAX_VALUE)
                                                        <= reader.get("maxContains")
                                                                .asLong()
                                                && inclusion.includes(schema.child("contains"), wanted)));
        return holds ? NONE : inclusion.stricter(reader, "contains", path);
    }

    private Optional<String> unevaluatedProblem(
            Subschema reader, String keyword, boolean dependsOnOthers, String path) {
        return dependsOnOthers && !reader.child(keyword).isTrue() ? inclusion.cannotCheck(keyword, path) : NONE;
    }

    private static String child(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }
}
