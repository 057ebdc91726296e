package io.millrace.sql.session;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.ast.Query;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.IndexReader;
import io.millrace.sql.catalog.KeyRange;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The plan of a query that selects columns of one relation by parameters for the first keys of an index. It serves all
 * values, whereas other queries are planned for each execution.
 *
 * @param read the columns of the relation that the result has
 * @param keys in the order of the index
 */
record KeyLookup(
        From.Table table, Relation relation, Index index, List<Column> read, List<Column> result, List<Key> keys) {

    /** Their equal values have equal keys in an index. */
    private static final Set<SqlType.Kind> KINDS = EnumSet.of(
            SqlType.Kind.INT2,
            SqlType.Kind.INT4,
            SqlType.Kind.INT8,
            SqlType.Kind.TEXT,
            SqlType.Kind.VARCHAR,
            SqlType.Kind.UUID,
            SqlType.Kind.DATE,
            SqlType.Kind.TIMESTAMP,
            SqlType.Kind.TIMESTAMPTZ);

    /** @param parameter counted from 1 */
    record Key(SqlType type, int parameter) {}

    /**
     * Returns null for any other query.
     *
     * @param query one that the binder has accepted with the result's columns, so that its names are known to be valid
     */
    static KeyLookup of(Query query, List<Column> result, Function<From.Table, Relation> relations, Backend backend) {
        if (!(query.body() instanceof Query.Select select
                        && select.from().size() == 1
                        && select.from().getFirst() instanceof From.Table table)
                || !query.equals(Query.of(select, query.position()))
                || select.distinct()
                || !select.distinctOn().isEmpty()
                || !select.groupingSets().isEmpty()
                || select.having() != null
                || !select.windows().isEmpty()
                || table.asOf() != null
                || (table.alias() != null && !table.alias().columns().isEmpty())) {
            return null;
        }
        Map<String, Integer> parameters = new HashMap<>();
        if (!collect(select.where(), parameters)) {
            return null;
        }
        Relation relation = relations.apply(table);
        List<Column> read = new ArrayList<>();
        for (Query.Item item : select.items()) {
            if (item.expression() instanceof Expression.Star) {
                read.addAll(relation.visibleColumns());
            } else {
                read.add(
                        item.expression() instanceof Expression.Name name
                                ? column(relation, name.parts().getLast())
                                : null);
            }
        }
        for (Index index :
                read.contains(null) || relation.name().isSystem() ? List.<Index>of() : backend.indexes(relation)) {
            List<String> names =
                    index.columns().stream().limit(parameters.size()).toList();
            List<Key> keys = Exprs.map(
                    names,
                    name -> new Key(column(relation, name).type().unconstrained(), parameters.getOrDefault(name, 0)));
            if (parameters.keySet().equals(Set.copyOf(names))
                    && names.stream()
                            .noneMatch(name -> column(relation, name).type().isEnum())
                    && keys.stream().allMatch(key -> KINDS.contains(key.type.kind()) && !key.type.array())) {
                return new KeyLookup(table, relation, index, read, result, keys);
            }
        }
        return null;
    }

    /** Returns whether the condition only equates different columns with parameters. */
    private static boolean collect(Expression condition, Map<String, Integer> parameters) {
        if (!(condition instanceof Expression.Operation(String operator, List<Expression> operands, int _))) {
            return false;
        }
        if (operator.equals(Expression.Operation.AND)) {
            return operands.stream().allMatch(operand -> collect(operand, parameters));
        }
        return operator.equals("=")
                && operands.getFirst() instanceof Expression.Name name
                && operands.getLast() instanceof Expression.Parameter parameter
                && parameters.put(name.parts().getLast(), parameter.number()) == null;
    }

    /** Returns null if it has no such visible column. */
    private static Column column(Relation relation, String name) {
        return relation.visibleColumns().stream()
                .filter(column -> column.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns null if a value needs a conversion, or is NULL or invalid. The general plan handles those. */
    KeyRange range(Parameters parameters, ZoneId zone) {
        List<Object> values = new ArrayList<>(keys.size());
        for (Key key : keys) {
            if (!(parameters.get(key.parameter) instanceof Expr.Literal(Object value, SqlType type)) || value == null) {
                return null;
            }
            if (type.is(SqlType.Kind.UNKNOWN)) {
                try {
                    values.add(TextFormat.parse(key.type, (String) value, zone));
                } catch (SqlException _) {
                    return null;
                }
            } else if (type.equals(key.type)
                    || (type.isInteger() && key.type.isInteger())
                    || (isText(type) && isText(key.type))) {
                values.add(value);
            } else {
                return null;
            }
        }
        return new KeyRange(values, null, null);
    }

    private static boolean isText(SqlType type) {
        return type.is(SqlType.Kind.TEXT) || type.is(SqlType.Kind.VARCHAR);
    }

    /** Returns null if the index cannot serve the statement. */
    Result run(KeyRange range, Backend backend, Execution execution) {
        IndexReader reader = backend.indexes(relation).contains(index)
                ? backend.index(relation, read, index, execution).orElse(null)
                : null;
        if (reader == null) {
            return null;
        }
        Cursor rows = null;
        try {
            backend.beginScans(Set.of(relation.name()), execution);
            rows = reader.open() ? reader.read(List.of(range)) : null;
        } finally {
            if (rows == null) {
                reader.close();
            }
        }
        return rows == null ? null : Result.rows(result, closing(rows, reader));
    }

    private static Cursor closing(Cursor rows, IndexReader reader) {
        return new Cursor() {
            @Override
            public Object[] next() {
                return rows.next();
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }
}
