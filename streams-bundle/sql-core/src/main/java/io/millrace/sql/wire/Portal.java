package io.millrace.sql.wire;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.session.Session;
import io.millrace.sql.type.Column;
import java.io.IOException;
import java.util.List;
import java.util.function.IntPredicate;

/** A statement with its parameters, whose rows the client may fetch in parts. */
final class Portal implements AutoCloseable {

    /** Null for an empty query. */
    final Statement statement;

    final String text;
    /** The columns that the client was told; null if there are no rows, or if it has not been told. */
    List<Column> columns;
    /** Whether the statement may return other columns than at Parse, as long as the client has not been told. */
    boolean adaptable;

    final IntPredicate binary;
    final Cancellation cancellation;
    /** For what the portal holds. It is closed with the portal. */
    final MemoryPool.Account memory;

    private final Session session;
    private final Parameters parameters;
    private Result result;
    private boolean ended;

    Portal(
            Session session,
            Statement statement,
            String text,
            Parameters parameters,
            List<Column> columns,
            IntPredicate binary) {
        this.session = session;
        this.statement = statement;
        this.text = text;
        this.parameters = parameters;
        this.columns = columns;
        this.binary = binary;
        cancellation = session.activity().newCancellation();
        memory = session.account();
    }

    /** Whether the statement has run, and has no rows that could be asked for again. */
    boolean isSpent() {
        return result != null && (result.cursor() == null || statement instanceof Statement.CopyOut);
    }

    /** Executes the statement, unless that has happened. */
    Result start() {
        if (result == null) {
            result = session.execute(statement, parameters, cancellation);
        }
        return result;
    }

    /** @param limit the most rows to send; 0 for all */
    void send(MessageWriter out, long limit) throws IOException {
        Cursor rows = start().cursor();
        CopyFormat copy = statement instanceof Statement.CopyOut copyOut
                ? new CopyFormat(
                        copyOut.options(), result.columns(), session.settings().get("client_encoding"))
                : null;
        if (copy != null) {
            copy.begin(out);
        }
        long count = 0;
        while (rows != null && !ended) {
            if (limit > 0 && count == limit && copy == null) {
                out.send('s');
                return;
            }
            if (!rows.ready()) {
                out.flush();
            }
            Object[] row = rows.next();
            if (row == null) {
                close();
                break;
            }
            session.activity().holdForClient(row);
            if (copy != null) {
                copy.row(out, row, session.settings().zone());
            } else {
                out.values(result.columns(), row, binary, session.settings().zone())
                        .send('D');
            }
            count++;
        }
        if (copy != null) {
            copy.end(out);
        }
        out.string(result.tag(count)).send('C');
    }

    @Override
    public void close() {
        ended = true;
        memory.close();
        if (result != null && result.cursor() != null) {
            result.cursor().close();
        }
    }
}
