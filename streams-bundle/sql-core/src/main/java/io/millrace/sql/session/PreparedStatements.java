package io.millrace.sql.session;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Query;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The prepared statements of a session. Those of PREPARE and those of the protocol share their names. */
public final class PreparedStatements {

    /** @param statement null for an empty query */
    public record Prepared(
            Statement statement, String text, Session.Description description, MemoryPool.Account memory) {}

    private static final int ENTRY_BYTES = 4096;
    private static final int BYTES_PER_CHARACTER = 40;

    private final Session session;
    private final Map<String, Prepared> statements = new HashMap<>();

    PreparedStatements(Session session) {
        this.session = session;
    }

    /** Estimates the heap of a parsed statement, or of its parameters. */
    public static long bytesFor(long length) {
        return ENTRY_BYTES + BYTES_PER_CHARACTER * length;
    }

    public void add(String name, Statement statement, String text, List<SqlType> types) {
        if (statements.containsKey(name)) {
            throw SqlState.DUPLICATE_PREPARED_STATEMENT.error("prepared statement \"" + name + "\" already exists");
        }
        Session.Description description =
                statement == null ? new Session.Description(List.of(), null) : session.describe(statement, types);
        MemoryPool.Account memory = session.account();
        memory.reserve(bytesFor((long) name.length()
                + text.length()
                + description.parameters().size()
                + (description.columns() == null ? 0 : description.columns().size())));
        statements.put(name, new Prepared(statement, text, description, memory));
    }

    public Prepared get(String name) {
        Prepared prepared = statements.get(name);
        if (prepared == null) {
            throw SqlState.INVALID_SQL_STATEMENT_NAME.error(
                    name.isEmpty()
                            ? "unnamed prepared statement does not exist"
                            : "prepared statement \"" + name + "\" does not exist");
        }
        return prepared;
    }

    public void remove(String name) {
        Prepared prepared = statements.remove(name);
        if (prepared != null) {
            prepared.memory.close();
        }
    }

    void clear() {
        List.copyOf(statements.keySet()).forEach(this::remove);
    }

    /** @param name null for all */
    Result deallocate(String name) {
        if (name == null) {
            clear();
            return Result.done("DEALLOCATE ALL");
        }
        get(name);
        remove(name);
        return Result.done("DEALLOCATE");
    }

    Result execute(Statement.Execute execute, Parameters parameters, Cancellation cancellation) {
        Prepared prepared = get(execute.name());
        if (prepared.statement == null || prepared.statement instanceof Statement.Control) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("EXECUTE of this statement is not supported");
        }
        List<SqlType> types = prepared.description.parameters();
        if (types.isEmpty()) {
            return session.execute(prepared.statement, Parameters.none(), cancellation);
        }
        if (types.size() != execute.arguments().size()) {
            throw SqlState.SYNTAX_ERROR.error(
                    "wrong number of parameters for prepared statement \"" + execute.name() + "\"");
        }
        List<Expression> casts = new ArrayList<>();
        for (Expression argument : execute.arguments()) {
            casts.add(new Expression.Cast(argument, types.get(casts.size()), argument.position()));
        }
        Object[] values = session.execute(
                        new Statement.Select(Query.of(new Query.Rows(List.of(casts)), 0)), parameters, cancellation)
                .toList()
                .getFirst();
        return session.execute(prepared.statement, Parameters.of(types, Arrays.asList(values)), cancellation);
    }
}
