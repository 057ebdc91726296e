package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.ast.Query;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.parse.Parser;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/** Binds INSERT, UPDATE and DELETE to plans that return the affected rows. */
final class ModificationBinder {

    private final Binding binding;
    private final QueryBinder queries;
    private final From.Table name;
    private final Relation table;
    private final List<Column> columns;
    private final UnaryOperator<Plan> optimizer;
    private final Map<Column, Expr> defaults = new HashMap<>();

    ModificationBinder(Binding binding, From.Table name, UnaryOperator<Plan> optimizer) {
        this.binding = binding;
        this.queries = new QueryBinder(binding);
        this.name = name;
        this.table = binding.relation(name);
        this.columns = table.visibleColumns();
        this.optimizer = optimizer;
        if (table.name().isSystem() || table.kind() == Relation.Kind.VIEW) {
            throw SqlState.WRONG_OBJECT_TYPE.error("cannot change \"" + table.name() + "\"", name.position());
        }
    }

    Command insert(Statement.Insert insert) {
        List<Column> targets =
                insert.columns().isEmpty() ? columns : TableBinder.checked(Exprs.map(insert.columns(), this::column));
        Query query = insert.query();
        if (query == null) {
            return new Command.Insert(
                    table, optimizer.apply(new Plan.Project(Plan.SINGLE_ROW, Exprs.map(columns, this::defaultOf))));
        }
        if (query.body() instanceof Query.Rows(List<List<Expression>> rows)
                && query.equals(Query.of(query.body(), query.position()))) {
            ExpressionBinder binder = queries.clause(Scope.empty(null), "VALUES");
            if (rows.stream().anyMatch(row -> row.size() != rows.getFirst().size())) {
                throw SqlState.SYNTAX_ERROR.error("VALUES lists must all be the same length", query.position());
            }
            List<List<Expr>> values = Exprs.map(
                    rows, row -> row(insert, targets, row.size(), i -> value(binder, row.get(i), targets.get(i))));
            return new Command.Insert(
                    table, optimizer.apply(new Plan.Constant(values, Exprs.map(columns, Column::type))));
        }
        QueryBinder.Open source = queries.open(query);
        List<Expr> values = binding.step(
                query.position(),
                () -> row(
                        insert,
                        targets,
                        source.outputs().size(),
                        i -> binding.typing.assign(
                                source.outputs().get(i), targets.get(i).type(), subject(targets.get(i)))));
        return new Command.Insert(table, optimizer.apply(new Plan.Project(source.plan(), values)));
    }

    /** Puts the given values into the order of the table's columns, and fills the gaps with defaults. */
    private List<Expr> row(Statement.Insert insert, List<Column> targets, int count, IntFunction<Expr> values) {
        if (count > targets.size() || count < insert.columns().size()) {
            throw SqlState.SYNTAX_ERROR.error(
                    "INSERT has more "
                            + (count > targets.size()
                                    ? "expressions than target columns"
                                    : "target columns than expressions"),
                    insert.query().position());
        }
        binding.spend(columns.size() - count);
        List<Column> given = targets.subList(0, count);
        return Exprs.map(
                columns, column -> given.contains(column) ? values.apply(given.indexOf(column)) : defaultOf(column));
    }

    Command update(Statement.Update update) {
        FromBinder.Bound rows = rows(update.where());
        update.assignments().keySet().forEach(this::column);
        ExpressionBinder binder = queries.clause(rows.scope(), "UPDATE");
        List<Expr> before = current(rows);
        List<Expr> both = new ArrayList<>(before);
        for (int i = 0; i < columns.size(); i++) {
            Expression assigned = update.assignments().get(columns.get(i).name());
            both.add(assigned == null ? before.get(i) : value(binder, assigned, columns.get(i)));
        }
        return new Command.Update(table, optimizer.apply(new Plan.Project(rows.plan(), both)));
    }

    Command delete(Statement.Delete delete) {
        FromBinder.Bound rows = rows(delete.where());
        return new Command.Delete(table, optimizer.apply(Plans.project(rows.plan(), current(rows))));
    }

    private FromBinder.Bound rows(Expression where) {
        FromBinder.Bound all = new FromBinder(queries).bind(name);
        return where == null
                ? all
                : new FromBinder.Bound(
                        new Plan.Filter(
                                all.plan(), queries.clause(all.scope(), "WHERE").condition(where, "WHERE")),
                        all.scope());
    }

    private static List<Expr> current(FromBinder.Bound rows) {
        return Exprs.map(Scope.visible(rows.scope().fields()), Scope.Field::expr);
    }

    private Column column(String column) {
        return columns.stream()
                .filter(candidate -> candidate.name().equals(column))
                .findFirst()
                .orElseThrow(() -> SqlState.UNDEFINED_COLUMN.error(
                        "column \"" + column + "\" of relation \"" + table.name() + "\" does not exist",
                        name.position()));
    }

    private Expr value(ExpressionBinder binder, Expression value, Column column) {
        return value instanceof Expression.Default
                ? defaultOf(column)
                : binder.bindAs(value, column.type(), subject(column));
    }

    private Expr defaultOf(Column column) {
        if (column.defaultValue() == null) {
            return Exprs.nullOf(column.type());
        }
        return defaults.computeIfAbsent(
                column,
                _ -> queries.clause(Scope.empty(null), "DEFAULT")
                        .bindAs(Parser.parseExpression(column.defaultValue()), column.type(), subject(column)));
    }

    private static String subject(Column column) {
        return "the value for column \"" + column.name() + "\"";
    }
}
