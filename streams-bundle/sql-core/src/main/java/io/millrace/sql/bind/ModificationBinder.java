package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.ast.Query;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.parse.Parser;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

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
        Plan proposed = proposed(insert);
        // Without a primary key, nothing conflicts.
        if (insert.onConflict() != null && hasConflictTarget(insert.onConflict())) {
            return upsert(proposed, insert.onConflict(), insert.returning());
        }
        BoundQuery rows = returning(proposed, insert.returning());
        return new Command.Insert(table, rows.plan(), returned(rows));
    }

    private Plan proposed(Statement.Insert insert) {
        List<Column> targets =
                insert.columns().isEmpty() ? columns : TableBinder.checked(Exprs.map(insert.columns(), this::column));
        Query query = insert.query();
        if (query == null) {
            return new Plan.Project(Plan.SINGLE_ROW, Exprs.map(columns, this::defaultOf));
        }
        if (query.body() instanceof Query.Rows(List<List<Expression>> rows)
                && query.equals(Query.of(query.body(), query.position()))) {
            ExpressionBinder binder = queries.clause(Scope.empty(null), "VALUES");
            if (rows.stream().anyMatch(row -> row.size() != rows.getFirst().size())) {
                throw SqlState.SYNTAX_ERROR.error("VALUES lists must all be the same length", query.position());
            }
            List<List<Expr>> values = Exprs.map(
                    rows, row -> row(insert, targets, row.size(), i -> value(binder, row.get(i), targets.get(i))));
            return new Plan.Constant(values, Exprs.map(columns, Column::type));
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
        return new Plan.Project(source.plan(), values);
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

    private boolean hasConflictTarget(Statement.OnConflict conflict) {
        conflict.columns().forEach(this::column);
        if (conflict.constraint() != null
                && (table.primaryKey().isEmpty()
                        || !conflict.constraint().equals(Index.primary(table).name()))) {
            throw SqlState.UNDEFINED_OBJECT.error(
                    "constraint \"" + conflict.constraint() + "\" for table \"" + table.name() + "\" does not exist",
                    conflict.position());
        }
        if (!conflict.columns().isEmpty() && !Set.copyOf(conflict.columns()).equals(Set.copyOf(table.primaryKey()))) {
            throw SqlState.INVALID_COLUMN_REFERENCE.error(
                    "there is no unique or exclusion constraint matching the ON CONFLICT specification",
                    conflict.position());
        }
        return !table.primaryKey().isEmpty();
    }

    /** Joins each proposed row with the row that has its key. */
    private Command upsert(Plan proposed, Statement.OnConflict conflict, List<Query.Item> returning) {
        FromBinder.Bound existing = rows(null);
        Scope.Range target = existing.scope().ranges().getFirst().joined(proposed.width(), false);
        List<String> names = Exprs.map(columns, Column::name);
        List<Expr> excluded = Exprs.identity(proposed.types());
        List<Expr> old = Exprs.map(Scope.visible(target.fields()), Scope.Field::expr);
        List<Integer> key = Exprs.map(table.primaryKey(), names::indexOf);
        Plan joined = new Plan.Join(
                Plan.JoinKind.LEFT,
                proposed,
                existing.plan(),
                Exprs.and(Exprs.map(key, i -> binding.typing.compare("=", excluded.get(i), old.get(i)))));
        Scope.Range proposal = new Scope.Range(null, "excluded", Scope.fields(names, excluded), List.of(), false);
        ExpressionBinder binder = queries.clause(
                new Scope(List.of(target, proposal), Exprs.concat(target.fields(), proposal.fields()), null),
                "ON CONFLICT");
        boolean updates = !conflict.assignments().isEmpty();
        Expr isNew = Exprs.condition(Expr.IS_NULL, old.get(key.getFirst()));
        Expr isUpdated = !updates
                ? Expr.FALSE
                : conflict.where() == null ? Expr.TRUE : binder.condition(conflict.where(), "WHERE");
        List<Expr> updated = assigned(old, conflict.assignments(), binder);
        List<Expr> result = IntStream.range(0, columns.size())
                .<Expr>mapToObj(
                        i -> new Expr.Call(Expr.CASE, columns.get(i).type(), isNew, excluded.get(i), updated.get(i)))
                .toList();
        BoundQuery rows = returning(
                new Plan.Project(
                        new Plan.Filter(joined, Exprs.or(List.of(isNew, isUpdated))), Exprs.concat(old, result)),
                returning);
        return new Command.Upsert(table, rows.plan(), updates, returned(rows));
    }

    Command update(Statement.Update update) {
        FromBinder.Bound found = rows(update.where());
        List<Expr> old = current(found);
        List<Expr> updated = assigned(old, update.assignments(), queries.clause(found.scope(), "UPDATE"));
        BoundQuery rows = returning(new Plan.Project(found.plan(), Exprs.concat(old, updated)), update.returning());
        return new Command.Update(table, rows.plan(), returned(rows));
    }

    private List<Expr> assigned(List<Expr> old, Map<String, Expression> assignments, ExpressionBinder binder) {
        assignments.keySet().forEach(this::column);
        return IntStream.range(0, columns.size())
                .mapToObj(i -> assignments.containsKey(columns.get(i).name())
                        ? value(binder, assignments.get(columns.get(i).name()), columns.get(i))
                        : old.get(i))
                .toList();
    }

    Command delete(Statement.Delete delete) {
        FromBinder.Bound found = rows(delete.where());
        BoundQuery rows = returning(Plans.project(found.plan(), current(found)), delete.returning());
        return new Command.Delete(table, rows.plan(), returned(rows));
    }

    /** Appends the items, which see the last columns as the table's row, and optimizes. The names are those of the items. */
    private BoundQuery returning(Plan plan, List<Query.Item> items) {
        List<Expr> all = Exprs.identity(plan.types());
        Scope scope = Scope.of(
                new Scope.Range(
                        null,
                        name.alias() != null ? name.alias().name() : name.name(),
                        Scope.fields(
                                Exprs.map(columns, Column::name), all.subList(all.size() - columns.size(), all.size())),
                        List.of(),
                        false),
                null);
        List<Scope.Field> fields = new ArrayList<>();
        for (Query.Item item : items) {
            if (item.expression() instanceof Expression.Star star) {
                fields.addAll(binding.step(star.position(), () -> scope.expand(star.qualifier())));
            } else {
                fields.add(new Scope.Field(
                        item.alias() != null ? item.alias() : ColumnNames.of(item.expression()),
                        binding.typing.known(queries.clause(scope, "RETURNING").bind(item.expression())),
                        false));
            }
            SelectBinder.checkWidth(fields.size());
        }
        return new BoundQuery(
                optimizer.apply(
                        fields.isEmpty()
                                ? plan
                                : new Plan.Project(plan, Exprs.concat(all, Exprs.map(fields, Scope.Field::expr)))),
                Exprs.map(fields, Scope.Field::name));
    }

    private static List<Column> returned(BoundQuery rows) {
        int first = rows.plan().width() - rows.names().size();
        return IntStream.range(0, rows.names().size())
                .mapToObj(
                        i -> new Column(rows.names().get(i), rows.plan().types().get(first + i)))
                .toList();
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
                        "column \"" + column + "\" of relation \"" + table.name() + "\" does not exist"
                                + NearestName.hint(column, Exprs.map(columns, Column::name)),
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
