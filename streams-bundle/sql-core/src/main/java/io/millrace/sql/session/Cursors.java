package io.millrace.sql.session;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The cursors that a session has declared. They move only forward, and compute their rows as they are fetched. */
public final class Cursors {

    private static final class Open {
        Statement.DeclareCursor declaration;
        long serial;
        List<Column> columns;
        Cursor rows;
        Cancellation cancellation;
        MemoryPool.Account memory;
        boolean onRow;
        boolean ended;
        boolean broken;

        boolean isLive() {
            return declaration.query() instanceof Statement.Subscribe;
        }

        /** Returns null at the end. */
        Object[] next() {
            if (broken) {
                throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                        "portal \"" + declaration.name() + "\" cannot be run");
            }
            broken = true;
            Object[] row = ended ? null : rows.next();
            broken = false;
            onRow = row != null;
            ended = row == null;
            return row;
        }

        /** Computes the remaining rows, so that they outlast the transaction. */
        void hold(Cancellation statement) {
            if (isLive()) {
                return;
            }
            statement.forwardTo(cancellation);
            boolean wasOnRow = onRow;
            List<Object[]> rest = new ArrayList<>();
            for (Object[] row = next(); row != null; row = next()) {
                rest.add(memory.hold(row));
            }
            rows.close();
            rows = Cursor.of(rest);
            onRow = wasOnRow;
            ended = false;
        }
    }

    private final Session session;
    private final Map<String, Open> open = new HashMap<>();
    private long serial;
    private long serialAtBegin;

    Cursors(Session session) {
        this.session = session;
    }

    /** Whether the simple protocol sends the rows of this statement in binary format. */
    public boolean isBinary(Statement statement) {
        return statement instanceof Statement.Fetch fetch
                && open.containsKey(fetch.cursor())
                && open.get(fetch.cursor()).declaration.binary();
    }

    boolean isLive(String name) {
        return open.containsKey(name) && open.get(name).isLive();
    }

    /** Returns null if there is no such cursor. */
    public List<Column> columns(String name) {
        return open.containsKey(name) ? open.get(name).columns : null;
    }

    Result declare(Statement.DeclareCursor declaration, Parameters parameters, Cancellation statement) {
        if (!declaration.hold()) {
            session.requireBlock("DECLARE CURSOR");
        }
        if (open.containsKey(declaration.name())) {
            throw SqlState.DUPLICATE_CURSOR.error("cursor \"" + declaration.name() + "\" already exists");
        }
        Open cursor = new Open();
        cursor.declaration = declaration;
        cursor.serial = ++serial;
        cursor.cancellation = session.activity.newCancellation();
        cursor.memory = session.account();
        cursor.rows = () -> null;
        open.put(declaration.name(), cursor);
        try {
            cursor.memory.reserve(PreparedStatements.bytesFor(declaration.length()));
            statement.forwardTo(cursor.cancellation);
            Result result = session.execute(declaration.query(), parameters, cursor.cancellation);
            cursor.columns = result.columns();
            cursor.rows = result.cursor();
            if (session.block == null) {
                cursor.hold(statement);
            }
        } catch (RuntimeException | Error e) {
            closeIf(cursor::equals);
            throw e;
        }
        return Result.done("DECLARE CURSOR");
    }

    /** A subscription waits for its first row, and then returns those that have arrived. */
    Result fetch(Statement.Fetch fetch, Cancellation statement) {
        Open cursor = get(fetch.cursor());
        if (fetch.count() == 0 && cursor.onRow) {
            if (fetch.move()) {
                return Result.done("MOVE 1");
            }
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error("cursor can only scan forward");
        }
        statement.forwardTo(cursor.cancellation);
        Cursor rows = new Cursor() {
            private long count;

            @Override
            public Object[] next() {
                if (count == fetch.count() || (count > 0 && cursor.isLive() && !cursor.rows.ready())) {
                    return null;
                }
                count++;
                return cursor.next();
            }
        };
        if (!fetch.move()) {
            return new Result(Result.FETCH, cursor.columns, rows);
        }
        long moved = 0;
        while (rows.next() != null) {
            moved++;
        }
        return Result.done("MOVE " + moved);
    }

    /** @param name null for all */
    Result close(String name) {
        closeIf(name == null ? _ -> true : get(name)::equals);
        return Result.done(name == null ? "CLOSE CURSOR ALL" : "CLOSE CURSOR");
    }

    private Open get(String name) {
        if (!open.containsKey(name)) {
            throw SqlState.INVALID_CURSOR_NAME.error("cursor \"" + name + "\" does not exist");
        }
        return open.get(name);
    }

    /** Returns a number for {@link #closeSince}. */
    long mark() {
        return serial;
    }

    void closeSince(long mark) {
        closeIf(cursor -> cursor.serial > mark);
    }

    void begin() {
        serialAtBegin = serial;
    }

    void beforeCommit(Cancellation statement) {
        closeIf(cursor -> !cursor.declaration.hold());
        open.values().stream()
                .filter(cursor -> cursor.serial > serialAtBegin)
                .forEach(cursor -> cursor.hold(statement));
    }

    void rollBack() {
        closeSince(serialAtBegin);
    }

    private void closeIf(Predicate<Open> condition) {
        for (Open cursor : open.values().stream().filter(condition).toList()) {
            open.remove(cursor.declaration.name());
            cursor.ended = true;
            cursor.memory.close();
            cursor.rows.close();
        }
    }
}
