package io.millrace.cdc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.RetriableException;

/**
 * Transactions that write to a table at the moment when it is published. What they have written before is in no change that is told of, and before they end
 * in no row that is seen.
 */
final class Writers {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private Writers() {}

    /** @throws RetriableException if one of them takes long */
    static void awaitEnd(Connection connection, Collection<Table.Name> tables) throws SQLException {
        if (tables.isEmpty()) {
            return;
        }
        String relations = tables.stream().map(table -> "'" + table.quoted().replace("'", "''") + "'::regclass").map(table -> "SELECT " + table
                + " UNION ALL SELECT relid FROM pg_partition_tree(" + table + ")").collect(Collectors.joining(" UNION ALL "));
        String writing = Sql.text(connection, "SELECT string_agg(DISTINCT virtualtransaction, ',') FROM pg_locks WHERE locktype = 'relation' AND mode = 'RowExclusiveLock' "
                + "AND granted AND relation IN (" + relations + ")");
        long end = System.nanoTime() + LIMIT.toNanos();
        while (writing != null && Sql.isTrue(connection, "SELECT EXISTS (SELECT 1 FROM pg_locks WHERE virtualtransaction = ANY (string_to_array(?, ',')))", writing)) {
            if (System.nanoTime() > end) {
                throw new RetriableException("waiting for the end of a transaction that wrote to " + tables + " before they were captured");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
