package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * Finds uncommitted writes by the locks that they hold. The servers' lists of transactions need global privileges, and
 * do not name the tables.
 */
final class LockProbe {
    static final String WHERE_TO_LOOK = "see information_schema.innodb_trx and XA RECOVER";

    private static final Set<Integer> ACCESS_DENIED = Set.of(1044, 1142);
    private static final int NO_SUCH_TABLE = 1146;

    private final Sql sql;

    /** @param sql a connection that is used for nothing else */
    LockProbe(Sql sql) throws SQLException {
        this.sql = sql;
        // Only without autocommit does LOCK TABLES wait for InnoDB's locks, which a detached XA transaction keeps.
        sql.execute("SET autocommit = 0, innodb_table_locks = 1, lock_wait_timeout = 2, innodb_lock_wait_timeout = 2");
        sql.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
    }

    Optional<String> lastingWriter(Collection<SourceTable> tables) throws SQLException {
        for (SourceTable table : tables) {
            try {
                awaitWriters(Engine.MYSQL.quote(table.name()));
            } catch (SQLException e) {
                if (Sql.isLockTimeout(e)) {
                    return Optional.of("an open or prepared transaction has locked rows of " + table.name() + "; "
                            + WHERE_TO_LOOK);
                } else if (e.getErrorCode() != NO_SUCH_TABLE) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private void awaitWriters(String table) throws SQLException {
        try {
            sql.execute("LOCK TABLES " + table + " READ");
            sql.execute("UNLOCK TABLES");
        } catch (SQLException e) {
            if (!ACCESS_DENIED.contains(e.getErrorCode())) {
                throw e;
            }
            // Locks each row in turn, and releases it because it does not match.
            sql.execute("SELECT 1 FROM " + table + " USE INDEX () WHERE RAND() < 0 LOCK IN SHARE MODE");
        }
        sql.execute("COMMIT");
    }
}
