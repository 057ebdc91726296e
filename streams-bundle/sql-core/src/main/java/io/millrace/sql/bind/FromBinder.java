package io.millrace.sql.bind;

import io.millrace.sql.ast.From;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.function.Casts;
import io.millrace.sql.parse.Parser;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** Binds a FROM clause. */
final class FromBinder {

    /** A plan with the names of its columns. */
    record Bound(Plan plan, Scope scope) {}

    private final QueryBinder queries;
    private final Binding binding;

    FromBinder(QueryBinder queries) {
        this.queries = queries;
        this.binding = queries.binding;
    }

    Bound bind(List<From> items) {
        if (items.isEmpty()) {
            return new Bound(Plan.SINGLE_ROW, Scope.empty(queries.outer));
        }
        Bound result = bind(items.getFirst());
        for (From item : items.subList(1, items.size())) {
            Bound left = result;
            result = binding.step(
                    item.position(),
                    () -> new JoinBinder(
                                    queries,
                                    new From.Join(
                                            From.JoinType.INNER, null, item, false, List.of(), null, item.position()))
                            .bind(left));
        }
        return result;
    }

    Bound bind(From item) {
        return binding.step(item.position(), () -> switch (item) {
            case From.Table table
            when table.asOf() != null ->
                throw SqlState.SYNTAX_ERROR.error("FOR SYSTEM_TIME AS OF is allowed only on the right side of a join");
            case From.Table table -> table(table);
            case From.Derived derived ->
                query(queries.bind(derived.query()), "unnamed_subquery_" + binding.newId(), derived.alias());
            case From.TableFunction function -> new TableFunctionBinder(queries, function).bind();
            case From.Join join -> new JoinBinder(queries, join).bind(bind(join.left()));
            case From.Aliased aliased -> {
                Bound inner = bind(aliased.from());
                yield named(
                        inner.plan(),
                        new Scope.Range(
                                null,
                                aliased.alias().name(),
                                Scope.visible(inner.scope().fields()),
                                List.of(),
                                true),
                        aliased.alias());
            }
        });
    }

    Bound table(From.Table table) {
        BoundQuery common = table.schema() == null ? queries.commonTable(table.name()) : null;
        if (common != null) {
            return query(common, table.name(), table.alias());
        }
        Relation relation = binding.relation(table, queries.commonTableNames());
        Plan plan = relation.kind() == Relation.Kind.VIEW
                ? view(relation)
                : new Plan.Scan(relation.name(), relation.columns());
        List<Expr> columns = Exprs.identity(plan.types());
        binding.spend(columns.size());
        List<Scope.Field> fields = IntStream.range(0, columns.size())
                .mapToObj(i -> new Scope.Field(
                        relation.columns().get(i).name(),
                        columns.get(i),
                        relation.columns().get(i).hidden()))
                .toList();
        List<Expr> key = fields.stream()
                .filter(field -> relation.primaryKey().contains(field.name()))
                .map(Scope.Field::expr)
                .toList();
        return named(
                plan,
                new Scope.Range(
                        relation.name().schema(),
                        table.name(),
                        fields,
                        key.size() == relation.primaryKey().size() ? key : List.of(),
                        false),
                table.alias());
    }

    private Plan view(Relation view) {
        binding.views.push(view.name());
        try {
            Plan plan = new QueryBinder(binding)
                    .bind(((Statement.Select) Parser.parse(view.definition()).getFirst()).query())
                    .plan();
            // A column of a database may have been widened.
            if (plan.width() != view.columns().size()
                    || !IntStream.range(0, plan.width())
                            .allMatch(i -> Casts.isImplicit(
                                    view.columns().get(i).type(), plan.types().get(i)))) {
                throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                        "the columns of view \"" + view.name() + "\" have changed; create it again");
            }
            return plan;
        } catch (SqlException e) {
            if (e.state() == SqlState.UNDEFINED_COLUMN && binding.views.size() == 1) {
                throw e.state()
                        .error("view \"" + view.name()
                                + "\" reads a column that was dropped or replaced; create it again: " + e.getMessage());
            }
            // The position is one in the view's text.
            throw e.withoutPosition();
        } finally {
            binding.views.pop();
        }
    }

    Bound query(BoundQuery query, String name, From.Alias alias) {
        return named(
                query.plan(),
                new Scope.Range(
                        null,
                        name,
                        Scope.fields(query.names(), Exprs.identity(query.plan().types())),
                        List.of(),
                        false),
                alias);
    }

    /** @param alias null if there is none */
    Bound named(Plan plan, Scope.Range range, From.Alias alias) {
        if (alias == null) {
            return new Bound(plan, Scope.of(range, queries.outer));
        }
        Iterator<String> names = alias.columns().iterator();
        List<Scope.Field> fields = Exprs.map(
                range.fields(),
                field -> !field.hidden() && names.hasNext()
                        ? new Scope.Field(names.next(), field.expr(), false)
                        : field);
        if (names.hasNext()) {
            throw SqlState.INVALID_COLUMN_REFERENCE.error("table \"" + alias.name() + "\" has "
                    + Scope.visible(fields).size() + " columns available but "
                    + alias.columns().size() + " columns specified");
        }
        return new Bound(
                plan,
                Scope.of(new Scope.Range(null, alias.name(), fields, range.key(), range.nullable()), queries.outer));
    }
}
