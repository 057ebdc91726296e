package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Query;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Binds queries: their common tables, set operations, VALUES and limits. */
final class QueryBinder {

    /**
     * A query whose last projection is still open, so that the context can give a type to its untyped constants.
     *
     * @param outputs over the plan's row
     */
    record Open(Plan plan, List<Expr> outputs, List<String> names) {
        static Open of(BoundQuery query) {
            return new Open(query.plan(), Exprs.identity(query.plan().types()), query.names());
        }
    }

    /** @param level the query level that a correlated table can be used on */
    private record CommonTable(BoundQuery query, Scope.Correlation level) {}

    final Binding binding;
    /** Null at the top level. */
    final Scope.Correlation outer;

    private final Map<String, CommonTable> commonTables;

    QueryBinder(Binding binding) {
        this(binding, null, Map.of());
    }

    private QueryBinder(Binding binding, Scope.Correlation outer, Map<String, CommonTable> commonTables) {
        this.binding = binding;
        this.outer = outer;
        this.commonTables = commonTables;
    }

    /** Returns the binder for a subquery. */
    QueryBinder within(Scope.Correlation correlation) {
        return new QueryBinder(binding, correlation, commonTables);
    }

    /** Returns the binder for a clause that allows no aggregates. */
    ExpressionBinder clause(Scope scope, String name) {
        return new ExpressionBinder(this, scope, null, name);
    }

    BoundQuery bind(Query query) {
        return close(open(query));
    }

    private BoundQuery close(Open query) {
        return new BoundQuery(
                Plans.project(query.plan(), Exprs.map(query.outputs(), binding.typing::known)), query.names());
    }

    Open open(Query query) {
        return binding.step(query.position(), () -> {
            QueryBinder binder = this;
            Set<String> names = new HashSet<>();
            for (Query.CommonTable table : query.with()) {
                if (!names.add(table.name())) {
                    throw SqlState.DUPLICATE_ALIAS.error(
                            "WITH query name \"" + table.name() + "\" specified more than once");
                }
                BoundQuery bound = query.recursive()
                        ? binder.recursive(table)
                        : binder.bind(table.query()).rename(table.columns());
                binder = binder.with(table.name(), new BoundQuery(share(bound.plan()), bound.names()));
            }
            return binder.body(query);
        });
    }

    /** Marks a plan whose occurrences should be evaluated once, if its rows are always the same. */
    Plan share(Plan plan) {
        return Plans.isCorrelated(plan) || readsWorkTable(plan, -1) > 0 ? plan : new Plan.Shared(plan, binding.newId());
    }

    private QueryBinder with(String name, BoundQuery query) {
        binding.spend(commonTables.size());
        Map<String, CommonTable> tables = new HashMap<>(commonTables);
        tables.put(name, new CommonTable(query, outer));
        return new QueryBinder(binding, outer, tables);
    }

    /** Returns null if there is no such table. */
    BoundQuery commonTable(String name) {
        CommonTable table = commonTables.get(name);
        if (table == null) {
            return null;
        }
        if (table.level() != outer && Plans.isCorrelated(table.query().plan())) {
            throw SqlException.unsupported("a correlated WITH query in a deeper subquery");
        }
        binding.reuse(table.query().plan());
        return table.query();
    }

    Set<String> commonTableNames() {
        return commonTables.keySet();
    }

    private BoundQuery recursive(Query.CommonTable table) {
        Query query = table.query();
        if (!(query.body() instanceof Query.SetOperation union)
                || union.operator() != Query.SetOperator.UNION
                || !query.with().isEmpty()) {
            return notRecursive(table, query);
        }
        BoundQuery first = notRecursive(table, union.left());
        int id = binding.newId();
        List<SqlType> types = first.plan().types();
        Open step = with(table.name(), new BoundQuery(new Plan.WorkTable(id, types), first.names()))
                .open(union.right());
        int references =
                readsWorkTable(step.plan(), id) + readsWorkTable(new Plan.Project(Plan.SINGLE_ROW, step.outputs()), id);
        if (references == 0) {
            return notRecursive(table, query);
        }
        binding.requireOneTime("WITH RECURSIVE");
        if (references > 1
                || !isLinear(step.plan(), id)
                || !query.order().isEmpty()
                || query.limit() != null
                || query.offset() != null) {
            throw SqlState.INVALID_RECURSION.error("the recursive reference to \"" + table.name()
                    + "\" must appear once, and not in a subquery, an aggregate, the nullable side of a join,"
                    + " or with ORDER BY or LIMIT");
        }
        List<Plan> inputs = align(Open.of(first), step, "UNION");
        if (!inputs.getFirst().types().equals(types)) {
            throw SqlState.DATATYPE_MISMATCH.error("recursive query \"" + table.name()
                    + "\" has other column types in its non-recursive term than overall; add casts there");
        }
        if (!union.all()) {
            Exprs.identity(types).forEach(binding.typing::key);
        }
        return new BoundQuery(new Plan.Recursive(inputs.getFirst(), inputs.getLast(), id, !union.all()), first.names());
    }

    /** Binds a part of a WITH RECURSIVE query in which its own name must not occur. */
    private BoundQuery notRecursive(Query.CommonTable table, Query query) {
        int id = binding.newId();
        BoundQuery bound = with(table.name(), new BoundQuery(new Plan.WorkTable(id, List.of()), List.of()))
                .bind(query)
                .rename(table.columns());
        if (readsWorkTable(bound.plan(), id) > 0) {
            throw SqlState.INVALID_RECURSION.error("recursive query \"" + table.name()
                    + "\" does not have the form non-recursive-term UNION [ALL] recursive-term");
        }
        return bound;
    }

    /** Counts the references to a work table; for -1, those to any that the plan does not define itself. */
    private static int readsWorkTable(Plan plan, int id) {
        List<Integer> read = new ArrayList<>();
        Set<Integer> defined = new HashSet<>();
        Plans.visit(plan, node -> {
            if (node instanceof Plan.Recursive recursive) {
                defined.add(recursive.id());
            }
            if (node instanceof Plan.WorkTable table && (id < 0 ? !defined.contains(table.id()) : table.id() == id)) {
                read.add(table.id());
            }
        });
        return read.size();
    }

    /** Whether the work table is reached only through nodes that PostgreSQL allows above it. */
    private static boolean isLinear(Plan plan, int id) {
        List<Plan> inputs = switch (plan) {
            case Plan.Aggregate aggregate when !aggregate.calls().isEmpty() -> List.of();
            case Plan.Join join
            when join.kind() != Plan.JoinKind.INNER ->
                join.kind() == Plan.JoinKind.FULL
                        ? List.of()
                        : List.of(join.kind() == Plan.JoinKind.LEFT ? join.left() : join.right());
            default -> plan.inputs();
        };
        return (plan instanceof Plan.WorkTable table && table.id() == id)
                || inputs.stream().anyMatch(input -> isLinear(input, id));
    }

    private Open body(Query query) {
        Open body = switch (query.body()) {
            case Query.Select select -> new SelectBinder(this, select).bind(query.order());
            case Query.Rows rows -> sort(values(rows), query.order());
            case Query.Nested nested -> sort(bind(nested.query()), query.order());
            case Query.SetOperation operation -> sort(setOperation(operation), query.order());
        };
        if (query.limit() == null && query.offset() == null) {
            return body;
        }
        if (query.withTies()) {
            return new Open(withTies(body.plan(), query), body.outputs(), body.names());
        }
        return new Open(
                new Plan.Limit(body.plan(), count(query.offset(), "OFFSET"), count(query.limit(), "LIMIT")),
                body.outputs(),
                body.names());
    }

    /** The rows that tie with the last one are those whose rank is not above its position. */
    private Plan withTies(Plan plan, Query query) {
        if (query.order().isEmpty() || !(plan instanceof Plan.Sort sort)) {
            throw SqlState.SYNTAX_ERROR.error("WITH TIES cannot be specified without ORDER BY clause");
        }
        Object count = binding.constant(count(query.limit(), "LIMIT"), "the count of WITH TIES");
        Expr offset = count(query.offset(), "OFFSET");
        long skipped = binding.constant(offset, "the offset of WITH TIES") instanceof Long rows ? rows : 0;
        if (count instanceof Long rows ? rows < 0 : binding.parameters.hasValues()) {
            throw SqlState.INVALID_ROW_COUNT_IN_LIMIT.error("the count of WITH TIES must not be negative or null");
        }
        long last = count instanceof Long rows && rows > 0
                ? Math.min(rows, Integer.MAX_VALUE) + Math.clamp(skipped, 0, Integer.MAX_VALUE)
                : 0;
        Plan top = new Plan.TopN(sort.input(), List.of(), sort.order(), 0, last, Plan.Ranking.RANK, false);
        return new Plan.Limit(new Plan.Sort(top, sort.order()), offset, Exprs.nullOf(SqlType.INT8));
    }

    private Expr count(Expression expression, String clause) {
        return expression == null
                ? Exprs.nullOf(SqlType.INT8)
                : clause(Scope.empty(outer), clause).bindAs(expression, SqlType.INT8, "argument of " + clause);
    }

    private Open sort(BoundQuery query, List<Query.SortItem> order) {
        if (order.isEmpty()) {
            return Open.of(query);
        }
        List<Expr> columns = Exprs.identity(query.plan().types());
        ExpressionBinder binder = clause(new Scope(List.of(), Scope.fields(query.names(), columns), outer), "ORDER BY");
        List<SortKey> keys = Exprs.map(order, item -> {
            int index = SelectBinder.ordinal(item.expression(), columns.size(), "ORDER BY");
            return new SortKey(
                    index < 0 ? binder.key(item.expression()) : binding.typing.key(columns.get(index)),
                    item.descending(),
                    item.nullsFirst());
        });
        return Open.of(new BoundQuery(new Plan.Sort(query.plan(), binding.enums.sortKeys(keys)), query.names()));
    }

    private BoundQuery values(Query.Rows values) {
        ExpressionBinder binder = clause(Scope.empty(outer), "VALUES");
        List<List<Expr>> rows = Exprs.map(values.rows(), binder::bindAll);
        int width = rows.getFirst().size();
        if (rows.stream().anyMatch(row -> row.size() != width)) {
            throw SqlState.SYNTAX_ERROR.error("VALUES lists must all be the same length");
        }
        SelectBinder.checkWidth(width);
        List<List<Expr>> columns = IntStream.range(0, width)
                .mapToObj(i -> binding.typing.unify(Exprs.map(rows, row -> row.get(i)), "VALUES"))
                .toList();
        List<List<Expr>> converted = IntStream.range(0, rows.size())
                .mapToObj(i -> Exprs.<List<Expr>, Expr>map(columns, column -> column.get(i)))
                .toList();
        return new BoundQuery(
                new Plan.Constant(converted, Exprs.types(converted.getFirst())),
                IntStream.rangeClosed(1, width).mapToObj(i -> "column" + i).toList());
    }

    /** Converts the columns of two queries to their common types. */
    private List<Plan> align(Open left, Open right, String operator) {
        if (left.outputs().size() != right.outputs().size()) {
            throw SqlState.SYNTAX_ERROR.error("each " + operator + " query must have the same number of columns");
        }
        List<List<Expr>> pairs = IntStream.range(0, left.outputs().size())
                .mapToObj(i -> binding.typing.unify(
                        List.of(left.outputs().get(i), right.outputs().get(i)), operator))
                .toList();
        return List.of(
                Plans.project(left.plan(), Exprs.map(pairs, List::getFirst)),
                Plans.project(right.plan(), Exprs.map(pairs, List::getLast)));
    }

    private BoundQuery setOperation(Query.SetOperation operation) {
        Open left = open(operation.left());
        List<Plan> inputs =
                align(left, open(operation.right()), operation.operator().name());
        if (operation.operator() != Query.SetOperator.UNION) {
            return new BoundQuery(byCounting(operation, inputs), left.names());
        }
        Plan union = new Plan.Union(inputs.stream()
                .flatMap(input -> input instanceof Plan.Union nested ? nested.inputs().stream() : Stream.of(input))
                .toList());
        return new BoundQuery(operation.all() ? union : distinct(union), left.names());
    }

    Plan distinct(Plan plan) {
        if (plan.width() == 0) {
            throw SqlException.unsupported("DISTINCT without columns");
        }
        return new Plan.Aggregate(plan, Exprs.map(Exprs.identity(plan.types()), binding.typing::key), List.of());
    }

    /** Counts how often each row is on either side, which decides how often INTERSECT or EXCEPT returns it. */
    private Plan byCounting(Query.SetOperation operation, List<Plan> inputs) {
        List<Expr> columns = ((Plan.Aggregate) distinct(inputs.getFirst())).keys();
        int width = columns.size();
        Plan tagged = new Plan.Union(List.of(
                new Plan.Project(inputs.getFirst(), Exprs.concat(columns, List.of(Expr.TRUE))),
                new Plan.Project(inputs.getLast(), Exprs.concat(columns, List.of(Expr.FALSE)))));
        Expr isLeft = new Expr.Column(width, SqlType.BOOL);
        Plan counted = new Plan.Aggregate(
                tagged,
                columns,
                Exprs.map(
                        List.of(isLeft, Exprs.not(isLeft)),
                        side -> new AggregateCall(
                                AggregateCall.COUNT_ROWS.function(), List.of(), false, side, List.of(), SqlType.INT8)));
        List<Expr> counts = List.of(new Expr.Column(width, SqlType.INT8), new Expr.Column(width + 1, SqlType.INT8));
        boolean intersect = operation.operator() == Query.SetOperator.INTERSECT;
        if (operation.all()) {
            Expr copies = binding.functions.call(
                    "generate_series",
                    List.of(Exprs.int8(1), binding.functions.call(intersect ? "least" : "-", counts)));
            return new Plan.Project(new Plan.Expand(counted, List.of(copies), false, false), columns);
        }
        return new Plan.Project(
                Plans.filter(
                        counted,
                        List.of(
                                Exprs.condition(">", counts.getFirst(), Exprs.int8(0)),
                                Exprs.condition(intersect ? ">" : "=", counts.getLast(), Exprs.int8(0)))),
                columns);
    }
}
