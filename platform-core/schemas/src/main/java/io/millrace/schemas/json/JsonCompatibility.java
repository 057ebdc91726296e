package io.millrace.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Roles;
import io.millrace.schemas.json.Constraint.Kind;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Gives the verdicts of Confluent's registry. It compares the structure of two schemas, {@link Constraint} by
 * constraint, and does not prove that the reader accepts all values of the writer. For one check on one thread.
 */
final class JsonCompatibility {

    static final Optional<String> NONE = Optional.empty();
    private static final int MAX_STEPS = 1_000_000;

    private record Pair(Kind readerKind, Subschema reader, Kind writerKind, Subschema writer) {}

    private final Roles roles;
    private final ContainerRules containers;
    private final Map<Subschema, Constraint> constraints = new HashMap<>();
    /** The pairs that are compatible or under way, oldest first. Assuming the latter makes recursive schemas end. */
    private final LinkedHashSet<Pair> assumed = new LinkedHashSet<>();

    private final Set<Pair> incompatible = new HashSet<>();
    private int steps;

    JsonCompatibility(Roles roles) {
        this.roles = roles;
        this.containers = new ContainerRules(this, roles);
    }

    /**
     * Returns the first incompatible change.
     *
     * @param path the value's place for messages, such as {@code lines[].price}
     */
    Optional<String> problem(Subschema reader, Subschema writer, String path) {
        return problem(constraint(reader), constraint(writer), path);
    }

    Constraint constraint(Subschema schema) {
        return constraints.computeIfAbsent(schema, Constraint::of);
    }

    private Optional<String> problem(Constraint reader, Constraint writer, String path) {
        step();
        if (reader.kind() != Kind.REFERENCE && writer.kind() != Kind.REFERENCE) {
            return compare(reader, writer, path);
        }
        Pair pair = new Pair(reader.kind(), reader.schema(), writer.kind(), writer.schema());
        int earlier = assumed.size();
        if (incompatible.contains(pair)) {
            return report(path, "the target of its $ref has an incompatible change");
        }
        if (!assumed.add(pair)) {
            return NONE;
        }
        Optional<String> problem = problem(resolve(reader), resolve(writer), path);
        problem.ifPresent(_ -> incompatible.add(pair));
        // Whatever was found compatible since may rest on the assumption that has now failed.
        while (problem.isPresent() && assumed.size() > earlier) {
            assumed.removeLast();
        }
        return problem;
    }

    private Constraint resolve(Constraint constraint) {
        return constraint.kind() == Kind.REFERENCE
                ? constraint(constraint.schema().reference().orElseThrow())
                : constraint;
    }

    private Optional<String> compare(Constraint reader, Constraint writer, String path) {
        if (reader.kind() == Kind.TRUE || writer.kind() == Kind.FALSE) {
            return NONE;
        }
        if (reader.kind().isCombination() || writer.kind().isCombination()) {
            return combinationProblem(reader, writer, path);
        }
        if (reader.kind() != writer.kind() && !(reader.kind() == Kind.NUMBER && writer.kind() == Kind.INTEGER)) {
            return differs(reader, writer, path);
        }
        Subschema read = reader.schema();
        Subschema written = writer.schema();
        return Bounds.tightenedKeyword(reader.kind(), read, written)
                .flatMap(keyword -> stricter(read, keyword, path))
                .or(() -> switch (reader.kind()) {
                    case OBJECT -> containers.objectProblem(read, written, path);
                    case ARRAY -> containers.arrayProblem(read, written, path);
                    case ENUM, CONST -> valuesProblem(values(reader), values(writer), path);
                    case NOT ->
                        problem(written.child("not"), read.child("not"), path)
                                .flatMap(_ -> stricter(read, "not", path));
                    default -> NONE;
                });
    }

    private static List<JsonNode> values(Constraint constraint) {
        JsonNode value = constraint.schema().get(constraint.kind().keyword());
        return constraint.kind() == Kind.ENUM ? value.valueStream().toList() : List.of(value);
    }

    private Optional<String> valuesProblem(List<JsonNode> read, List<JsonNode> written, String path) {
        Set<JsonNode> allowed = new HashSet<>(read);
        return first(written, value -> allowed.contains(value) ? NONE : rejects("the value " + value, path));
    }

    private Optional<String> combinationProblem(Constraint reader, Constraint writer, String path) {
        List<Constraint> read = reader.terms();
        List<Constraint> written = writer.terms();
        boolean readsAll = reader.kind() == Kind.ALL_OF;
        boolean writesAll = writer.kind() == Kind.ALL_OF;
        boolean isComparable = reader.kind() == writer.kind()
                || reader.kind() == Kind.ANY_OF
                || (written.size() == 1 && !readsAll)
                || (read.size() == 1 && (writesAll || written.size() == 1));
        if (!isComparable) {
            return differs(reader, writer, path);
        }
        // The cause of a mismatch is usually inside a term of the same kind, such as the object beside a null.
        Map<Constraint, String> causes = new IdentityHashMap<>();
        List<Constraint> unmatched = Matching.unmatched(written, read, (old, term) -> {
            Optional<String> problem = problem(term, old, path);
            if (resolve(term).kind().general() == resolve(old).kind().general()) {
                problem.ifPresent(cause -> causes.putIfAbsent(old, cause));
            }
            return problem.isEmpty();
        });
        // Each term of the writer needs its own counterpart, but a reader may drop parts of an allOf.
        if (unmatched.size() > (writesAll ? Math.max(0, written.size() - read.size()) : 0)) {
            return first(unmatched, old -> Optional.ofNullable(causes.get(old)))
                    .or(() -> report(
                            path,
                            "nothing in " + roles.reader() + " corresponds to " + resolve(unmatched.getFirst()) + " in "
                                    + roles.writer()));
        }
        return readsAll && read.size() > written.size()
                ? report(path, roles.reader() + " adds a keyword or a branch of allOf to those of " + roles.writer())
                : NONE;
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

    private Optional<String> differs(Constraint reader, Constraint writer, String path) {
        return report(path, "it has " + reader + " in " + roles.reader() + " and " + writer + " in " + roles.writer());
    }

    Optional<String> rejects(String what, String path) {
        return report(path, roles.writer() + " allows " + what + ", and " + roles.reader() + " does not");
    }

    Optional<String> stricter(Subschema reader, String keyword, String path) {
        JsonNode value = reader.get(keyword);
        return report(
                path,
                roles.reader() + " requires " + keyword + (value.isValueNode() ? " " + value : "") + ", which "
                        + roles.writer() + " does not guarantee");
    }

    static Optional<String> report(String path, String problem) {
        return Optional.of((path.isEmpty() ? "the top-level value" : "property " + path) + ": " + problem);
    }
}
