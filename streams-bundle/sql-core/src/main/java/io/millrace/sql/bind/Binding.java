package io.millrace.sql.bind;

import io.millrace.sql.ast.From;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.function.SessionInfo;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** What all parts of the binder share while they bind one statement. */
final class Binding {

    /** Bounds the work where a part of the text is bound several times, as by BETWEEN or by views on views. */
    private static final int MAX_STEPS = 300_000;

    private static final int MAX_DEPTH = 400;
    static final int MAX_COLUMNS = 1664;

    /** A plain view may use everything, because it is bound again with each query that reads it. */
    enum Mode {
        ONE_TIME,
        STREAMING,
        PLAIN_VIEW
    }

    final Mode mode;
    final SessionInfo session;
    final Parameters parameters;
    final Typing typing = new Typing(this);
    final EnumOrder enums = new EnumOrder(this);
    final FunctionResolver functions = new FunctionResolver(this);
    final Set<RelationName> dependencies = new LinkedHashSet<>();

    /** By the position of a name, the schema that the default search path would not have supplied. */
    final Map<Integer, String> impliedSchemas = new HashMap<>();

    /** The plain views that are being bound, the innermost first. */
    final Deque<RelationName> views = new ArrayDeque<>();

    private final Binder.Lookup catalog;
    private int steps;
    private int depth;
    private int lastId;

    Binding(Mode mode, Binder.Lookup catalog, SessionInfo session, Parameters parameters) {
        this.mode = mode;
        this.catalog = catalog;
        this.session = session;
        this.parameters = parameters;
    }

    Relation relation(From.Table table) {
        return relation(table, List.of());
    }

    /** @param commonTables the names of the WITH queries in scope, of which the table may be a misspelling */
    Relation relation(From.Table table, Collection<String> commonTables) {
        Relation relation = (table.schema() != null
                        ? catalog.find(new RelationName(table.schema(), table.name()), views.peek())
                        : search(table))
                .orElseThrow(() -> SqlState.UNDEFINED_TABLE.error(
                        "relation \"" + (table.schema() == null ? "" : table.schema() + ".") + table.name()
                                + "\" does not exist" + hint(table, commonTables),
                        table.position()));
        if (relation.name().isSystem()) {
            requireOneTime("a system catalog");
        } else {
            dependencies.add(relation.name());
        }
        return relation;
    }

    private String hint(From.Table table, Collection<String> commonTables) {
        SearchPath path = table.schema() == null ? session.searchPath() : new SearchPath(List.of(table.schema()));
        String common = NearestName.hint(table.name(), commonTables);
        return !common.isEmpty()
                ? common
                : NearestName.hint(
                        table.name(), path.searched(), session.catalog().relations());
    }

    /** A name that the user may not describe is passed over, because its error does not mean that it exists. */
    private Optional<Relation> search(From.Table table) {
        SearchPath path = views.isEmpty() ? session.searchPath() : SearchPath.DEFAULT;
        SqlException denied = null;
        for (String schema : path.searched()) {
            RelationName name = new RelationName(schema, table.name());
            try {
                Optional<Relation> found = catalog.find(name, views.peek());
                if (found.isPresent()) {
                    if (views.isEmpty() && !SearchPath.DEFAULT.searched().contains(name.schema())) {
                        impliedSchemas.put(table.position(), name.schema());
                    }
                    return found;
                }
            } catch (SqlException e) {
                if (e.state() != SqlState.INSUFFICIENT_PRIVILEGE) {
                    throw e;
                }
                denied = denied == null ? e : denied;
            }
        }
        if (denied != null) {
            throw denied;
        }
        return Optional.empty();
    }

    void requireOneTime(String feature) {
        if (mode == Mode.STREAMING) {
            throw SqlException.unsupported(feature + " in a materialized view");
        }
    }

    /** Binds one node of the statement, and gives its errors a position. */
    <T> T step(int position, Supplier<T> binder) {
        try {
            spend(1);
            if (++depth > MAX_DEPTH) {
                throw SqlState.STATEMENT_TOO_COMPLEX.error("the statement is nested too deeply");
            }
            return binder.get();
        } catch (SqlException e) {
            throw e.at(position);
        } finally {
            depth--;
        }
    }

    void spend(long work) {
        steps += (int) Math.min(work, MAX_STEPS + 1);
        if (steps > MAX_STEPS) {
            throw SqlState.STATEMENT_TOO_COMPLEX.error(
                    "the statement is too complex; simplify it or the views that it reads");
        }
    }

    /** Accounts for one more occurrence of a plan that is already bound. */
    Plan reuse(Plan plan) {
        Plans.visit(plan, node -> {
            spend(10);
            Plans.expressions(node).forEach(expr -> Exprs.visit(expr, _ -> spend(1)));
        });
        if (height(plan) > MAX_DEPTH) {
            throw SqlState.STATEMENT_TOO_COMPLEX.error("the statement is nested too deeply");
        }
        return plan;
    }

    private static int height(Plan plan) {
        int height = 0;
        for (Plan input : plan.inputs()) {
            height = Math.max(height, height(input));
        }
        return height + 1;
    }

    int newId() {
        return ++lastId;
    }

    Expr zone() {
        return Exprs.text(session.zone().getId());
    }

    /** Evaluates an expression that must be the same for all rows. */
    Object constant(Expr expr, String subject) {
        if (Exprs.contains(expr, node -> !(node instanceof Literal) && !(node instanceof Call))) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(subject + " must be a constant");
        }
        return Evaluators.compile(expr).evaluate(new Object[0]);
    }
}
