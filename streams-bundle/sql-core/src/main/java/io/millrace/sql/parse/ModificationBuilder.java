package io.millrace.sql.parse;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.ast.Query;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.grammar.SqlParser.AssignmentContext;
import io.millrace.sql.grammar.SqlParser.CreateIndexContext;
import io.millrace.sql.grammar.SqlParser.DeleteContext;
import io.millrace.sql.grammar.SqlParser.InsertContext;
import io.millrace.sql.grammar.SqlParser.OnConflictContext;
import io.millrace.sql.grammar.SqlParser.ReturningContext;
import io.millrace.sql.grammar.SqlParser.UpdateContext;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds INSERT, UPDATE, DELETE and CREATE INDEX from their parse trees. */
record ModificationBuilder(QueryBuilder queries) {

    Statement insert(InsertContext context, From.Table table) {
        return new Statement.Insert(
                table,
                Tokens.names(context.nameList()),
                context.query() == null ? null : queries.build(context.query()),
                context.onConflict() == null ? null : onConflict(context.onConflict()),
                returning(context.returning()));
    }

    private Statement.OnConflict onConflict(OnConflictContext context) {
        if (context.UPDATE() != null && context.nameList() == null && context.name() == null) {
            throw SqlState.SYNTAX_ERROR.error(
                    "ON CONFLICT DO UPDATE needs the columns of the primary key, as in ON CONFLICT (id)",
                    Tokens.position(context));
        }
        return new Statement.OnConflict(
                Tokens.names(context.nameList()),
                Tokens.name(context.name()),
                assignments(context.assignment()),
                queries.expressions().optional(context.expression()),
                Tokens.position(context));
    }

    Statement update(UpdateContext context, From.Table table) {
        return new Statement.Update(
                table,
                assignments(context.assignment()),
                queries.expressions().optional(context.expression()),
                returning(context.returning()));
    }

    Statement delete(DeleteContext context, From.Table table) {
        return new Statement.Delete(
                table, queries.expressions().optional(context.expression()), false, returning(context.returning()));
    }

    private Map<String, Expression> assignments(List<AssignmentContext> given) {
        Map<String, Expression> assignments = new LinkedHashMap<>();
        for (AssignmentContext assignment : given) {
            String column = Tokens.name(assignment.name());
            if (assignments.put(column, queries.expressions().build(assignment.expression())) != null) {
                throw SqlState.SYNTAX_ERROR.error(
                        "multiple assignments to same column \"" + column + "\"", Tokens.position(assignment));
            }
        }
        return assignments;
    }

    private List<Query.Item> returning(ReturningContext context) {
        return context == null
                ? List.of()
                : context.selectItem().stream().map(queries::item).toList();
    }

    /** Building an index never blocks writers, so CONCURRENTLY changes nothing. */
    Statement createIndex(CreateIndexContext context, From.Table relation) {
        String unsupported = context.UNIQUE() != null
                ? "a unique index"
                : context.WHERE() != null
                        ? "a partial index"
                        : context.method != null && !Tokens.name(context.method).equals("btree")
                                ? "an index method other than btree"
                                : null;
        if (unsupported != null) {
            throw SqlException.unsupported(unsupported).at(Tokens.position(context));
        }
        return new Statement.CreateIndex(
                Tokens.name(context.index),
                context.ifNotExists() != null,
                relation,
                context.sortItem().stream().map(queries::sortItem).toList());
    }
}
