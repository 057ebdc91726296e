package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the columns, key and watermark that a table or source declares. */
final class TableBinder {

    private final ExpressionBinder constants;

    TableBinder(Binding binding) {
        this.constants = new QueryBinder(binding).clause(Scope.empty(null), "a table definition");
    }

    /** Returns the columns, which must have distinct names and types that can be stored. */
    static List<Column> checked(List<Column> columns) {
        SelectBinder.checkWidth(columns.size());
        Set<String> names = new HashSet<>();
        for (Column column : columns) {
            if (!names.add(column.name())) {
                throw SqlState.DUPLICATE_COLUMN.error("column \"" + column.name() + "\" specified more than once");
            }
            Kind kind = column.type().kind();
            if (kind.compareTo(Kind.OID) >= 0 || kind == Kind.NAME || kind == Kind.CHAR) {
                throw SqlException.unsupported(
                        "the type " + column.type().sqlName() + " for column \"" + column.name() + "\"");
            }
        }
        return columns;
    }

    TableDefinition bind(Statement.Elements elements) {
        List<Column> columns = checked(Exprs.map(
                elements.columns(),
                column -> column(column, elements.primaryKey().contains(column.name()))));
        if (new HashSet<>(elements.primaryKey()).size() < elements.primaryKey().size()) {
            throw SqlState.DUPLICATE_COLUMN.error("a column appears twice in the primary key");
        }
        for (String name : elements.primaryKey()) {
            declaredType(columns, name).ifPresent(type -> constants.binding.typing.key(Exprs.nullOf(type)));
        }
        return new TableDefinition(
                columns,
                elements.primaryKey(),
                elements.watermark() == null ? null : watermark(elements.watermark(), columns));
    }

    private Column column(Statement.ColumnDefinition column, boolean inKey) {
        if (column.defaultValue() != null
                && Exprs.hasSubquery(constants.bindAs(
                        column.defaultValue(), column.type(), "the default of column \"" + column.name() + "\""))) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("cannot use subquery in DEFAULT expression", column.position());
        }
        return new Column(column.name(), column.type(), !column.notNull() && !inKey, false, column.defaultText());
    }

    /** Returns nothing for a column that a source infers, or that comes from the record's metadata. */
    private static Optional<SqlType> declaredType(List<Column> columns, String name) {
        Optional<SqlType> type = columns.stream()
                .filter(column -> column.name().equals(name))
                .map(Column::type)
                .findFirst();
        if (type.isEmpty() && !columns.isEmpty() && !name.startsWith("_")) {
            throw SqlState.UNDEFINED_COLUMN.error("column \"" + name + "\" does not exist"
                    + NearestName.hint(name, Exprs.map(columns, Column::name)));
        }
        return type;
    }

    private TableDefinition.Watermark watermark(Statement.Watermark watermark, List<Column> columns) {
        Expression time = watermark.expression();
        long delay = 0;
        if (time instanceof Expression.Operation operation
                && operation.operator().equals("-")
                && operation.operands().size() == 2) {
            time = operation.operands().getFirst();
            delay = TableFunctionBinder.micros(constants, operation.operands().getLast(), 0);
        }
        SqlType type = declaredType(columns, watermark.column()).orElse(SqlType.TIMESTAMP);
        if (!(time instanceof Expression.Name name)
                || !name.parts().equals(List.of(watermark.column()))
                || !(type.is(Kind.TIMESTAMP) || type.is(Kind.TIMESTAMPTZ))) {
            throw SqlState.INVALID_TABLE_DEFINITION.error(
                    "expected WATERMARK FOR c AS c - INTERVAL '...' for a timestamp column c", time.position());
        }
        return new TableDefinition.Watermark(watermark.column(), delay);
    }
}
