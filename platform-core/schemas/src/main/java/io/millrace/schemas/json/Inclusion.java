package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Roles;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Proves that a reader's schema accepts every value that a writer's schema does. The check is sound but not complete:
 * it reports a problem for what it cannot prove, such as that one pattern includes another. For one check on one
 * thread.
 */
final class Inclusion {

    private static final int MAX_STEPS = 2_000_000;
    private static final Optional<String> NONE = Optional.empty();

    private record Claim(Subschema reader, List<Subschema> writers) {}

    private final Roles roles;
    private final ContainerRules containers;
    /** The claims that are proven or under way, oldest first. Assuming the latter makes recursive schemas end. */
    private final LinkedHashSet<Claim> assumed = new LinkedHashSet<>();

    private int steps;

    Inclusion(Roles roles) {
        this.roles = roles;
        this.containers = new ContainerRules(this, roles);
    }

    /**
     * Returns the first reason why the reader may reject a value that satisfies all the writers.
     *
     * @param path the value's place for messages, such as {@code lines[].price}
     */
    Optional<String> problem(Subschema reader, List<Subschema> writers, String path) {
        int earlier = assumed.size();
        if (reader.isTrue()
                || writers.stream().anyMatch(reader::isIdenticalTo)
                || !assumed.add(new Claim(reader, writers))) {
            return NONE;
        }
        Optional<String> problem = first(shapes(writers), shape -> problem(reader, shape, path));
        // Whatever was proven since may rest on the claim that has now failed.
        while (problem.isPresent() && assumed.size() > earlier) {
            assumed.removeLast();
        }
        return problem;
    }

    boolean includes(Subschema reader, Subschema writer) {
        return problem(reader, List.of(writer), "").isEmpty();
    }

    /** Whether no value satisfies all the schemas. */
    boolean isUnsatisfiable(List<Subschema> schemas) {
        return shapes(schemas).isEmpty();
    }

    private List<Shape> shapes(List<Subschema> schemas) {
        return Shape.of(schemas, this::step);
    }

    Optional<String> problem(Subschema reader, Shape writer, String path) {
        step();
        if (reader.isTrue() || writer.constraints().stream().anyMatch(reader::isIdenticalTo)) {
            return NONE;
        }
        if (reader.isFalse() || !writer.kind().isAllowedBy(reader) || !isListed(reader, writer)) {
            return rejects(writer, path);
        }
        return Bounds.violatedKeyword(reader, writer)
                .flatMap(keyword -> stricter(reader, keyword, path))
                .or(() -> containers.problem(reader, writer, path))
                .or(() -> reader.reference().flatMap(target -> problem(target, writer, path)))
                .or(() -> first(reader.children("allOf"), part -> problem(part, writer, path)))
                .or(() -> unionProblem(reader, "anyOf", writer, path))
                .or(() -> unionProblem(reader, "oneOf", writer, path))
                .or(() -> reader.has("not") && !excludes(reader.child("not"), writer)
                        ? stricter(reader, "not", path)
                        : NONE)
                .or(() -> conditionalProblem(reader, writer, path))
                .or(() -> first(
                        List.of("$dynamicRef", "$recursiveRef"),
                        keyword -> reader.has(keyword) ? cannotCheck(keyword, path) : NONE));
    }

    private static boolean isListed(Subschema reader, Shape writer) {
        return reader.literals()
                .map(values -> writer.literal() != null
                        && values.stream().anyMatch(value -> Shape.isSameValue(value, writer.literal())))
                .orElse(true);
    }

    private Optional<String> unionProblem(Subschema reader, String keyword, Shape writer, String path) {
        if (!reader.has(keyword)) {
            return NONE;
        }
        List<Subschema> branches = reader.children(keyword);
        List<Subschema> candidates =
                branches.stream().filter(branch -> !excludes(branch, writer)).toList();
        if (keyword.equals("oneOf") && candidates.size() > 1) {
            return report(
                    path,
                    "a value of " + roles.writer() + " may match several branches of the oneOf in " + roles.reader()
                            + "; use anyOf, or give the branches a required property with different const values");
        }
        if (candidates.size() == 1) {
            return problem(candidates.getFirst(), writer, path);
        }
        return branches.stream()
                        .anyMatch(branch -> problem(branch, writer, path).isEmpty())
                ? NONE
                : report(
                        path,
                        "no branch of the " + keyword + " in " + roles.reader() + " accepts " + writer + " as "
                                + roles.writer() + " allows it");
    }

    private Optional<String> conditionalProblem(Subschema reader, Shape writer, String path) {
        if (!reader.has("if")) {
            return NONE;
        }
        Subschema condition = reader.child("if");
        Optional<Subschema> counterpart = writer.constraints().stream()
                .filter(schema -> schema.has("if") && schema.child("if").isIdenticalTo(condition))
                .findFirst();
        return first(List.of("then", "else"), keyword -> {
            Subschema branch = reader.child(keyword);
            boolean neverApplies = keyword.equals("then")
                    ? excludes(condition, writer)
                    : problem(condition, writer, path).isEmpty();
            return neverApplies
                            || counterpart
                                    .filter(schema -> includes(branch, schema.child(keyword)))
                                    .isPresent()
                    ? NONE
                    : problem(branch, writer, path);
        });
    }

    /** Whether the schema provably accepts no value of the shape. */
    private boolean excludes(Subschema schema, Shape shape) {
        return shapes(List.of(schema)).stream().allMatch(other -> areDisjoint(other, shape))
                || shape.excluded().stream().anyMatch(schema::isIdenticalTo)
                || shape.excluded().stream().anyMatch(excluded -> includes(excluded, schema));
    }

    private boolean areDisjoint(Shape first, Shape second) {
        if (first.kind() != second.kind()) {
            return true;
        }
        if (first.literal() != null && second.literal() != null) {
            return !Shape.isSameValue(first.literal(), second.literal());
        }
        return first.kind() == Kind.OBJECT
                && Stream.concat(first.required().stream(), second.required().stream())
                        .anyMatch(name -> isUnsatisfiable(
                                Stream.concat(first.property(name).stream(), second.property(name).stream())
                                        .toList()));
    }

    private void step() {
        if (++steps > MAX_STEPS) {
            throw new InvalidSchemaException(
                    "it is too complex for a compatibility check; simplify it, or set the subject's compatibility"
                            + " level to NONE");
        }
    }

    static <T> Optional<String> first(Collection<T> items, Function<T, Optional<String>> check) {
        for (T item : items) {
            Optional<String> problem = check.apply(item);
            if (problem.isPresent()) {
                return problem;
            }
        }
        return NONE;
    }

    private Optional<String> rejects(Shape writer, String path) {
        return report(path, roles.writer() + " allows " + writer + ", and " + roles.reader() + " does not");
    }

    Optional<String> stricter(Subschema reader, String keyword, String path) {
        JsonNode value = reader.get(keyword);
        return report(
                path,
                roles.reader() + " requires " + keyword + (value.isValueNode() ? " " + value : "") + ", which "
                        + roles.writer() + " does not guarantee");
    }

    Optional<String> cannotCheck(String keyword, String path) {
        return report(path, roles.reader() + " uses " + keyword + " in a way that cannot be checked after a change");
    }

    static Optional<String> report(String path, String problem) {
        return Optional.of((path.isEmpty() ? "the top-level value" : "property " + path) + ": " + problem);
    }
}
