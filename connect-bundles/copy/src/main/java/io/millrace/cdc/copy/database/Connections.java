package io.millrace.cdc.copy.database;

import io.millrace.database.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Tracks the open connections of one owner, so that another thread can abort them all. Thread-safe. */
public final class Connections implements AutoCloseable {

    private final List<Sql> open = new ArrayList<>();
    private final Connections parent;
    private boolean closed;

    public Connections() {
        this(null);
    }

    /** @param parent closing it also aborts these connections */
    public Connections(Connections parent) {
        this.parent = parent;
    }

    public synchronized Sql add(Connection connection) throws SQLException {
        Sql sql = parent == null ? new Sql(connection) : parent.add(connection);
        if (closed) {
            sql.close();
            throw new SQLException("the copy is stopping", "08003");
        }
        for (Iterator<Sql> others = open.iterator(); others.hasNext(); ) {
            if (others.next().connection().isClosed()) {
                others.remove();
            }
        }
        open.add(sql);
        return sql;
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.forEach(Sql::abort);
        open.clear();
    }
}
