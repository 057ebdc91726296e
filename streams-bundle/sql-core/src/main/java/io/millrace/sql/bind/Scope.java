package io.millrace.sql.bind;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The names that the expressions of one query level can use.
 *
 * @param fields the columns that need no qualifier, in the order of {@code *}
 * @param outer  the link to the enclosing query; null if there is none
 */
record Scope(List<Range> ranges, List<Field> fields, Correlation outer) {

    record Field(String name, Expr expr, boolean hidden) {
        Field shift(int distance) {
            return new Field(name, Exprs.shift(expr, distance), hidden);
        }
    }

    /**
     * A table or subquery in a FROM clause.
     *
     * @param schema   null unless it is a relation without an alias
     * @param key      the columns of the primary key, if there is one
     * @param nullable whether an outer join may replace the whole row by NULL
     */
    record Range(String schema, String name, List<Field> fields, List<Expr> key, boolean nullable) {
        Range joined(int distance, boolean outer) {
            return new Range(
                    schema,
                    name,
                    Exprs.map(fields, field -> field.shift(distance)),
                    Exprs.map(key, expr -> Exprs.shift(expr, distance)),
                    nullable || outer);
        }
    }

    /** Collects what a subquery reads from the queries around it. */
    static final class Correlation {

        final Scope scope;
        final List<Expr> arguments = new ArrayList<>();

        Correlation(Scope scope) {
            this.scope = scope;
        }

        Expr capture(Expr expr) {
            if (!arguments.contains(expr)) {
                arguments.add(expr);
            }
            return new Expr.Outer(arguments.indexOf(expr), expr.type());
        }
    }

    static Scope empty(Correlation outer) {
        return new Scope(List.of(), List.of(), outer);
    }

    static Scope of(Range range, Correlation outer) {
        return new Scope(List.of(range), range.fields(), outer);
    }

    static List<Field> visible(List<Field> fields) {
        return fields.stream().filter(field -> !field.hidden()).toList();
    }

    static List<Field> fields(List<String> names, List<? extends Expr> columns) {
        return IntStream.range(0, names.size())
                .mapToObj(i -> new Field(names.get(i), columns.get(i), false))
                .toList();
    }

    /** Returns null if no query level has the column. */
    Expr find(List<String> parts) {
        List<String> qualifier = parts.subList(0, parts.size() - 1);
        Range range = qualifier.isEmpty() ? null : range(qualifier);
        Field field = field(range != null ? range.fields() : qualifier.isEmpty() ? fields : List.of(), parts.getLast());
        if (field != null) {
            return field.expr();
        }
        Expr inherited = range != null || outer == null ? null : outer.scope.find(parts);
        return inherited == null ? null : outer.capture(inherited);
    }

    Expr resolve(List<String> parts) {
        Expr expr = find(parts);
        if (expr != null) {
            return expr;
        }
        if (parts.size() > 1 && !knows(parts.subList(0, parts.size() - 1))) {
            throw missingTable(parts.get(parts.size() - 2));
        }
        if (parts.size() == 1 && knows(parts)) {
            throw SqlException.unsupported("a whole row as a value, other than in count and the JSON functions,");
        }
        throw SqlState.UNDEFINED_COLUMN.error("column "
                + (parts.size() == 1 ? "\"" + parts.getFirst() + "\"" : String.join(".", parts)) + " does not exist"
                + NearestName.hint(parts.getLast(), columnNames(parts.subList(0, parts.size() - 1))));
    }

    /** Returns a column that is NULL exactly if an outer join has padded the table's row; null if none can have. */
    Expr witness(List<String> qualifier) {
        Range range = range(qualifier);
        if (range == null) {
            Expr inherited = outer.scope.witness(qualifier);
            return inherited == null ? null : outer.capture(inherited);
        }
        if (range.nullable() && range.key().isEmpty()) {
            throw SqlException.unsupported("a whole row without a primary key from the nullable side of an outer join");
        }
        return range.nullable() ? range.key().getFirst() : null;
    }

    /** Returns the names of a table's columns, or without a qualifier those of all, at this level and the outer ones. */
    private List<String> columnNames(List<String> qualifier) {
        Range range = qualifier.isEmpty() ? null : range(qualifier);
        List<Field> own = range != null ? range.fields() : qualifier.isEmpty() ? fields : List.of();
        return Exprs.concat(
                Exprs.map(own, Field::name),
                range != null || outer == null ? List.of() : outer.scope.columnNames(qualifier));
    }

    boolean knows(List<String> qualifier) {
        return range(qualifier) != null || (outer != null && outer.scope.knows(qualifier));
    }

    /** Returns null if this query level has no such table. */
    Range range(List<String> qualifier) {
        List<Range> found = ranges.stream()
                .filter(range -> range.name().equals(qualifier.getLast())
                        && (qualifier.size() == 1
                                || (qualifier.size() == 2
                                        && qualifier.getFirst().equals(range.schema()))))
                .toList();
        if (found.size() > 1) {
            throw SqlState.DUPLICATE_ALIAS.error("table reference \"" + qualifier.getLast() + "\" is ambiguous");
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Returns null if there is no such field. */
    static Field field(List<Field> candidates, String name) {
        Field found = null;
        for (Field field : candidates) {
            if (field.name().equals(name)) {
                if (found != null) {
                    throw SqlState.AMBIGUOUS_COLUMN.error("column reference \"" + name + "\" is ambiguous");
                }
                found = field;
            }
        }
        return found;
    }

    /** Returns the columns of {@code *} or {@code table.*}. */
    List<Field> expand(List<String> qualifier) {
        if (qualifier.isEmpty()) {
            if (ranges.isEmpty()) {
                throw SqlState.SYNTAX_ERROR.error("SELECT * with no tables specified is not valid");
            }
            return visible(fields);
        }
        Range range = range(qualifier);
        if (range != null) {
            return visible(range.fields());
        }
        if (outer == null) {
            throw missingTable(qualifier.getLast());
        }
        return Exprs.map(
                outer.scope.expand(qualifier), field -> new Field(field.name(), outer.capture(field.expr()), false));
    }

    /** Returns the qualified name of a column of the row, for messages. */
    String nameOf(Expr column) {
        return ranges.stream()
                .flatMap(range -> range.fields().stream()
                        .filter(field -> field.expr().equals(column))
                        .map(field -> range.name() + "." + field.name()))
                .findFirst()
                .orElse("?column?");
    }

    private SqlException missingTable(String name) {
        return SqlState.UNDEFINED_TABLE.error("missing FROM-clause entry for table \"" + name + "\""
                + NearestName.hint(name, Exprs.map(ranges, Range::name)));
    }
}
