package io.millrace.sql.parse;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.ast.Query;
import io.millrace.sql.grammar.SqlParser.AliasContext;
import io.millrace.sql.grammar.SqlParser.FrameBoundContext;
import io.millrace.sql.grammar.SqlParser.FrameContext;
import io.millrace.sql.grammar.SqlParser.FromItemContext;
import io.millrace.sql.grammar.SqlParser.FunctionTableContext;
import io.millrace.sql.grammar.SqlParser.GroupingItemContext;
import io.millrace.sql.grammar.SqlParser.JoinContext;
import io.millrace.sql.grammar.SqlParser.LimitContext;
import io.millrace.sql.grammar.SqlParser.NamedTableContext;
import io.millrace.sql.grammar.SqlParser.NamedWindowContext;
import io.millrace.sql.grammar.SqlParser.NestedQueryContext;
import io.millrace.sql.grammar.SqlParser.NestedTableContext;
import io.millrace.sql.grammar.SqlParser.OrderByContext;
import io.millrace.sql.grammar.SqlParser.QueryContext;
import io.millrace.sql.grammar.SqlParser.QueryTableContext;
import io.millrace.sql.grammar.SqlParser.QueryTermContext;
import io.millrace.sql.grammar.SqlParser.RecordAliasContext;
import io.millrace.sql.grammar.SqlParser.SelectContext;
import io.millrace.sql.grammar.SqlParser.SelectItemContext;
import io.millrace.sql.grammar.SqlParser.SetOperationContext;
import io.millrace.sql.grammar.SqlParser.SortItemContext;
import io.millrace.sql.grammar.SqlParser.TableContext;
import io.millrace.sql.grammar.SqlParser.TableQueryContext;
import io.millrace.sql.grammar.SqlParser.ValuesContext;
import io.millrace.sql.grammar.SqlParser.WindowContext;
import io.millrace.sql.grammar.SqlParser.WindowTableContext;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.antlr.v4.runtime.ParserRuleContext;

/** Builds queries from their parse trees. */
final class QueryBuilder {

    /** Chains of operators, joins and set operations are as deep as they are long. Later stages recurse over them. */
    private static final int MAX_DEPTH = 250;

    private static final int MAX_GROUPING_SETS = 256;

    private final ExpressionBuilder expressions = new ExpressionBuilder(this);
    private int depth;

    ExpressionBuilder expressions() {
        return expressions;
    }

    /** Runs a builder whose result lies a number of levels deeper in the statement. */
    <T> T nested(int levels, ParserRuleContext context, Supplier<T> builder) {
        depth += levels;
        if (depth > MAX_DEPTH) {
            throw BoundedParser.tooDeep(context.getStart());
        }
        T result = builder.get();
        depth -= levels;
        return result;
    }

    Query build(QueryContext context) {
        return nested(2, context, () -> {
            List<Query.CommonTable> with = context.commonTable().stream()
                    .map(table -> new Query.CommonTable(
                            Tokens.name(table.name()), Tokens.names(table.nameList()), build(table.query())))
                    .toList();
            Expression offset = context.offset() == null
                    ? null
                    : expressions.build(context.offset().expression());
            Query query = new Query(
                    with,
                    context.RECURSIVE() != null,
                    body(context.queryTerm()),
                    order(context.orderBy()),
                    offset,
                    limit(context.limit()),
                    context.limit() != null && context.limit().TIES() != null,
                    Tokens.position(context));
            return query.body() instanceof Query.Nested(Query inner) ? merge(query, inner) : query;
        });
    }

    /** In PostgreSQL, parentheses alone do not separate a query from the clauses after it. */
    private static Query merge(Query outer, Query inner) {
        if ((!outer.order().isEmpty() && !inner.order().isEmpty())
                || (outer.limit() != null && inner.limit() != null)
                || (outer.offset() != null && inner.offset() != null)
                || (!outer.with().isEmpty() && !inner.with().isEmpty())) {
            throw SqlState.SYNTAX_ERROR.error(
                    "multiple WITH, ORDER BY, LIMIT or OFFSET clauses are not allowed", outer.position());
        }
        return new Query(
                outer.with().isEmpty() ? inner.with() : outer.with(),
                outer.recursive() || inner.recursive(),
                inner.body(),
                outer.order().isEmpty() ? inner.order() : outer.order(),
                outer.offset() == null ? inner.offset() : outer.offset(),
                outer.limit() == null ? inner.limit() : outer.limit(),
                outer.withTies() || inner.withTies(),
                inner.position());
    }

    private Expression limit(LimitContext context) {
        if (context == null) {
            return null;
        }
        if (context.FETCH() == null) {
            return expressions.optional(context.expression());
        }
        return context.value() == null
                ? new Expression.NumberConstant("1", Tokens.position(context))
                : expressions.value(context.value());
    }

    private Query.Body body(QueryTermContext context) {
        return switch (context) {
            case SelectContext c -> select(c);
            case ValuesContext c ->
                new Query.Rows(c.expressions().stream().map(expressions::list).toList());
            case TableQueryContext c ->
                new Query.Select(
                        false,
                        List.of(),
                        List.of(new Query.Item(new Expression.Star(List.of(), Tokens.position(c)), null)),
                        List.of(Tokens.table(c.qualifiedName(), null, null)),
                        null,
                        List.of(),
                        null,
                        Map.of());
            case SetOperationContext c ->
                nested(
                        2,
                        c,
                        () -> new Query.SetOperation(
                                Query.SetOperator.valueOf(Identifiers.upperCase(c.op.getText())),
                                c.ALL() != null,
                                operand(c.queryTerm(0)),
                                operand(c.queryTerm(1))));
            default -> new Query.Nested(build(((NestedQueryContext) context).query()));
        };
    }

    private Query operand(QueryTermContext context) {
        Query.Body body = body(context);
        return body instanceof Query.Nested(Query inner) ? inner : Query.of(body, Tokens.position(context));
    }

    Query.Item item(SelectItemContext item) {
        Expression expression = item.expression() == null
                ? new Expression.Star(List.of(), Tokens.position(item))
                : expressions.build(item.expression());
        return new Query.Item(expression, Tokens.name(item.label() != null ? item.label() : item.name()));
    }

    private Query.Select select(SelectContext context) {
        List<Query.Item> items = context.selectItem().stream().map(this::item).toList();
        Map<String, Query.Window> windows = new LinkedHashMap<>();
        for (NamedWindowContext named : context.namedWindow()) {
            if (windows.put(Tokens.name(named.name()), window(named.window())) != null) {
                throw SqlState.WINDOWING_ERROR.error(
                        "window \"" + Tokens.name(named.name()) + "\" is already defined", Tokens.position(named));
            }
        }
        List<From> from = nested(
                context.fromItem().size(),
                context,
                () -> context.fromItem().stream().map(this::from).toList());
        return new Query.Select(
                context.DISTINCT() != null && context.distinctOn == null,
                expressions.list(context.distinctOn),
                items,
                from,
                expressions.optional(context.where),
                groupBy(context.groupingItem()),
                expressions.optional(context.having),
                windows);
    }

    /** Returns the cross product of the items' grouping sets. */
    private List<List<Expression>> groupBy(List<GroupingItemContext> items) {
        List<List<Expression>> sets = items.isEmpty() ? List.of() : List.of(List.of());
        for (GroupingItemContext item : items) {
            sets = product(sets, groupingSets(item), item);
        }
        return sets;
    }

    private static List<List<Expression>> product(
            List<List<Expression>> left, List<List<Expression>> right, GroupingItemContext item) {
        if ((long) left.size() * right.size() > MAX_GROUPING_SETS) {
            throw SqlState.STATEMENT_TOO_COMPLEX.error(
                    "too many grouping sets present (maximum " + MAX_GROUPING_SETS + ")", Tokens.position(item));
        }
        return left.stream()
                .flatMap(first -> right.stream()
                        .map(second ->
                                Stream.concat(first.stream(), second.stream()).toList()))
                .toList();
    }

    private List<List<Expression>> groupingSets(GroupingItemContext item) {
        if (item.SETS() != null) {
            return item.groupingItem().stream()
                    .flatMap(member -> groupingSets(member).stream())
                    .toList();
        }
        if (item.expressions() == null) {
            return List.of(item.expression() == null ? List.of() : fields(expressions.build(item.expression())));
        }
        List<List<Expression>> sets = List.of(List.of());
        for (Expression member : expressions.list(item.expressions()).reversed()) {
            // A cube has the rest with and without the member. A rollup has it with the member, or nothing.
            List<List<Expression>> with = product(List.of(fields(member)), sets, item);
            sets = Stream.concat(with.stream(), item.CUBE() != null ? sets.stream() : Stream.of(List.<Expression>of()))
                    .toList();
        }
        return sets;
    }

    private static List<Expression> fields(Expression expression) {
        return expression instanceof Expression.Row row ? row.fields() : List.of(expression);
    }

    /** Returns no items for null. */
    List<Query.SortItem> order(OrderByContext context) {
        return context == null
                ? List.of()
                : context.sortItem().stream().map(this::sortItem).toList();
    }

    Query.SortItem sortItem(SortItemContext item) {
        return new Query.SortItem(
                expressions.build(item.expression()),
                item.DESC() != null,
                item.NULLS() != null ? item.FIRST() != null : item.DESC() != null);
    }

    Query.Window window(WindowContext context) {
        FrameContext frame = context.frame();
        return new Query.Window(
                Tokens.name(context.name()),
                expressions.list(context.expressions()),
                order(context.orderBy()),
                frame == null
                        ? null
                        : new Query.Frame(
                                Query.FrameUnit.valueOf(Identifiers.upperCase(frame.unit.getText())),
                                bound(frame.frameBound(0)),
                                bound(frame.frameBound(1))));
    }

    private Query.FrameBound bound(FrameBoundContext context) {
        if (context == null || context.CURRENT() != null) {
            return new Query.FrameBound(Query.FrameEdge.CURRENT_ROW, null);
        }
        boolean preceding = context.PRECEDING() != null;
        if (context.UNBOUNDED() != null) {
            return new Query.FrameBound(
                    preceding ? Query.FrameEdge.UNBOUNDED_PRECEDING : Query.FrameEdge.UNBOUNDED_FOLLOWING, null);
        }
        return new Query.FrameBound(
                preceding ? Query.FrameEdge.PRECEDING : Query.FrameEdge.FOLLOWING, expressions.value(context.value()));
    }

    private From from(FromItemContext context) {
        return nested(context.join().size(), context, () -> {
            From left = table(context.table());
            for (JoinContext join : context.join()) {
                From.JoinType type = join.joinType() == null
                        ? From.JoinType.INNER
                        : From.JoinType.valueOf(
                                Identifiers.upperCase(join.joinType().getStart().getText()));
                From right = join.table() != null ? table(join.table()) : from(join.fromItem());
                left = new From.Join(
                        type,
                        left,
                        right,
                        join.NATURAL() != null,
                        Tokens.names(join.nameList()),
                        expressions.optional(join.expression()),
                        Tokens.position(join));
            }
            return left;
        });
    }

    private From table(TableContext context) {
        AliasContext written = context.getRuleContext(AliasContext.class, 0);
        From.Alias alias =
                written == null ? null : new From.Alias(Tokens.name(written.name()), Tokens.names(written.nameList()));
        int position = Tokens.position(context);
        return switch (context) {
            case NamedTableContext c ->
                Tokens.table(c.qualifiedName(), c.value() == null ? null : expressions.value(c.value()), alias);
            case FunctionTableContext c -> function(c, alias, position);
            case QueryTableContext c -> new From.Derived(build(c.query()), c.LATERAL() != null, alias, position);
            case NestedTableContext c ->
                alias == null ? from(c.fromItem()) : new From.Aliased(from(c.fromItem()), alias, position);
            default ->
                new From.TableFunction(windowFunction((WindowTableContext) context), false, alias, List.of(), position);
        };
    }

    private From function(FunctionTableContext context, From.Alias alias, int position) {
        String name = Tokens.builtInName(context.qualifiedName());
        RecordAliasContext record = context.recordAlias();
        return new From.TableFunction(
                new Expression.Invocation(name, expressions.arguments(name, context.arguments(), position), position),
                context.ORDINALITY() != null,
                record == null
                        ? alias
                        : new From.Alias(
                                record.range == null ? name : Tokens.name(record.range),
                                record.fields.stream().map(Tokens::name).toList()),
                record == null
                        ? List.of()
                        : record.typeName().stream().map(Tokens::type).toList(),
                position);
    }

    /** Rewrites {@code TABLE(TUMBLE(TABLE t, DESCRIPTOR(c), ...))} to the short form {@code tumble(t, c, ...)}. */
    private Expression.Invocation windowFunction(WindowTableContext context) {
        String name = Tokens.name(context.name(0));
        int position = Tokens.position(context);
        if (context.PARTITION() != null && !name.equals("session")) {
            throw SqlState.SYNTAX_ERROR.error("only SESSION takes PARTITION BY", position);
        }
        List<Expression> arguments = new ArrayList<>();
        arguments.add(
                new Expression.Name(Tokens.parts(context.qualifiedName()), Tokens.position(context.qualifiedName())));
        arguments.add(new Expression.Name(List.of(Tokens.name(context.time)), Tokens.position(context.time)));
        arguments.addAll(expressions.list(context.expressions()));
        List<String> keys =
                context.name().size() > 2 ? List.of(Tokens.name(context.name(1))) : Tokens.names(context.nameList());
        keys.forEach(key -> arguments.add(new Expression.Name(List.of(key), position)));
        return new Expression.Invocation(name, arguments, position);
    }
}
