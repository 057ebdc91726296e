package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.Target;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;

/** Changes the target's schema in short transactions, which give way to the applier. */
final class DdlSession {

    /** Undoes the settings with which rows are applied. */
    private static final String SETTINGS = "SET LOCAL search_path = ''; SET LOCAL check_function_bodies = off;"
            + " SET LOCAL enable_hashjoin = on; SET LOCAL enable_mergejoin = on; SET LOCAL enable_seqscan = on";
    /** The timeout is below the default deadlock_timeout, so that a deadlock never ends the applier's transaction. */
    private static final String GIVE_WAY = "; SET LOCAL lock_timeout = 500; SET LOCAL synchronous_commit = off";

    /** An arbitrary number. */
    private static final long ADVISORY_LOCK = 7883950202137043814L;

    private static final int LOCK_ATTEMPTS = 20;
    private static final String UNDEFINED_FILE = "58P01";

    enum Mode {
        /** Nothing is committed. */
        DRY_RUN,
        COPYING,
        /** No more rows are applied. */
        CUTOVER
    }

    interface Query<T> {
        T run() throws SQLException;
    }

    final Target target;
    final Sql sql;
    final Mode mode;
    /** Whether ordinary triggers, rules and foreign keys ignore the copied rows. */
    final boolean replica;

    DdlSession(Target target, Mode mode) throws SQLException {
        this.target = target;
        this.sql = target.sql();
        this.mode = mode;
        this.replica = isReplica(sql);
    }

    static boolean isReplica(Sql sql) throws SQLException {
        return sql.text("SHOW session_replication_role").equals("replica");
    }

    static int majorVersion(Sql sql) throws SQLException {
        return sql.connection().getMetaData().getDatabaseMajorVersion();
    }

    /** Runs a query of either database with qualified names, and undoes its settings, locks and changes. */
    static <T> T read(Sql sql, Query<T> query) throws SQLException {
        boolean idle = sql.connection().getAutoCommit();
        sql.execute((idle ? "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; " : "SAVEPOINT reading; ") + SETTINGS
                + "; SET LOCAL lock_timeout = '30s'; SET LOCAL TimeZone = 'UTC'");
        try {
            return query.run();
        } finally {
            if (!sql.connection().isClosed()) {
                sql.execute(idle ? "ROLLBACK" : "ROLLBACK TO reading; RELEASE reading");
            }
        }
    }

    /** @param firing a value of {@code tgenabled}; null for an object that is neither a trigger nor a rule */
    boolean firesOnCopiedRows(String firing) {
        return mode != Mode.CUTOVER && firing != null && (firing.equals("A") || firing.equals(replica ? "R" : "O"));
    }

    /**
     * Runs the work as one transaction, several times if it gets no lock.
     *
     * @return why the target refused it; null if it succeeded
     */
    String attempt(String object, Sql.Work work) throws SQLException {
        commit();
        for (int attempt = 1; ; attempt++) {
            try {
                sql.atomically(() -> {
                    sql.execute(SETTINGS + (mode == Mode.CUTOVER ? "" : GIVE_WAY));
                    work.run();
                });
                commit();
                return null;
            } catch (SQLException e) {
                if (!Sql.isTransient(e) || UNDEFINED_FILE.equals(e.getSQLState())) {
                    return Sql.reason(e);
                } else if (!Sql.isLockTimeout(e)) {
                    throw e;
                } else if (attempt == LOCK_ATTEMPTS) {
                    throw new SQLException(
                            "cannot copy " + object
                                    + ", because another session of the target holds a lock; see pg_locks",
                            e.getSQLState(),
                            e);
                }
            }
        }
    }

    /** Keeps the jobs of all copies from creating the same object, until {@link #unlock} or the connection's end. */
    void lock() throws SQLException {
        sql.text("SELECT pg_advisory_lock(?)", ADVISORY_LOCK);
        commit();
    }

    void unlock() throws SQLException {
        commit();
        sql.text("SELECT pg_advisory_unlock(?)", ADVISORY_LOCK);
        commit();
    }

    void commit() throws SQLException {
        if (mode != Mode.DRY_RUN) {
            target.commit();
        }
    }

    /** Runs work that may be refused, within the open transaction. */
    static boolean succeeds(Sql sql, Sql.Work work) throws SQLException {
        try {
            sql.atomically(work);
            return true;
        } catch (SQLException e) {
            if (Sql.isTransient(e)) {
                throw e;
            }
            return false;
        }
    }
}
