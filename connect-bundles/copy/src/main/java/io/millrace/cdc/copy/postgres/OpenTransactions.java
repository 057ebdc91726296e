package io.millrace.cdc.copy.postgres;

import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Finds the transactions of a PostgreSQL server that have written and not ended. Needs no privilege. */
record OpenTransactions(Sql sql) {
    private static final int POLLS = 20;
    private static final long POLL_MS = 100;

    /** The locks of a prepared transaction have no process. */
    private static final String WRITERS = """
        WITH locks AS MATERIALIZED (SELECT * FROM pg_locks WHERE granted)
        SELECT DISTINCT CASE WHEN t.pid IS NULL THEN format('the prepared transaction %L', gid)
          ELSE format('the open transaction %s of process %s', t.transactionid, t.pid) END || ' has written ' || r.relation::regclass
        FROM locks r JOIN locks t USING (virtualtransaction) LEFT JOIN pg_prepared_xacts ON transaction = t.transactionid
        WHERE r.database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND r.relation = ANY (?::oid[])
          AND r.mode IN ('RowExclusiveLock', 'AccessExclusiveLock') AND t.locktype = 'transactionid' AND (t.pid IS NOT NULL OR gid IS NOT NULL)
        ORDER BY 1
        """;

    private static final String OLDEST = """
        SELECT description FROM (SELECT backend_xid, format('process %s in database %s', pid, datname) FROM pg_stat_activity
          UNION ALL SELECT transaction, format('prepared as %L in database %s', gid, database) FROM pg_prepared_xacts) t(id, description)
        WHERE id IS NOT NULL ORDER BY age(id) DESC LIMIT 1
        """;

    /** Describes a transaction that has written one of the tables, and that is still open after two seconds. */
    Optional<String> lastingWriter(long[] tables) throws SQLException, InterruptedException {
        List<String> writers = sql.texts(WRITERS, tables);
        for (int i = 0; i < POLLS && !writers.isEmpty(); i++) {
            Thread.sleep(POLL_MS);
            writers.retainAll(sql.texts(WRITERS, tables));
        }
        return writers.stream().findFirst();
    }

    String oldest() throws SQLException {
        return sql.first(OLDEST, row -> row.getString(1)).orElse("it has ended since");
    }
}
