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
    final List<Column> columns;

    final IntPredicate binary;
    final Cancellation cancellation = new Cancellation();

    private final Parameters parameters;
    private final MemoryPool.Account memory;
    private Result result;
    private boolean ended;

    /** @param memory is closed with the portal */
    Portal(
            Statement statement,
            String text,
            Parameters parameters,
            List<Column> columns,
            IntPredicate binary,
            MemoryPool.Account memory) {
        this.statement = statement;
        this.text = text;
        this.parameters = parameters;
        this.columns = columns;
        this.binary = binary;
        this.memory = memory;
    }

    /** Executes the statement, unless that has happened. */
    Result start(Session session) {
        if (result == null) {
            result = session.execute(statement, parameters, cancellation);
        }
        return result;
    }

    /** @param limit the most rows to send; 0 for all */
    void send(Session session, MessageWriter out, long limit) throws IOException {
        Cursor rows = start(session).cursor();
        long count = 0;
        while (rows != null && !ended) {
            if (limit > 0 && count == limit) {
                out.send('s');
                return;
            }
            if (!rows.ready()) {
                out.flush();
            }
            Object[] row = rows.next();
            if (row == null) {
                close();
            } else {
                out.row(result.columns(), row, binary, session.settings().zone());
                count++;
            }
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
