package io.millrace.database.postgres;

import io.millrace.database.sql.Sql;
import java.sql.SQLException;

/** A partition that is new to its table. The WAL has no events for the rows that it brings. */
public final class AttachedPartition {

    private AttachedPartition() {}

    /**
     * Whether a partition had rows when it was attached; one that was created empty needs no snapshot. Such rows are
     * older than the attachment and come first in a scan.
     */
    public static boolean hadRows(Sql sql, PostgresTable partition, PostgresTables all) throws SQLException {
        // For a subpartition, the attachment of its parent counts too.
        PostgresTable parent =
                partition.parents().stream().findFirst().map(all.all()::get).orElse(null);
        String attachments = partition.oid() + (parent == null || !parent.partition() ? "" : ", " + parent.oid());
        return !partition.access().readable()
                || !partition.access().reachable()
                || sql.isTrue("SELECT EXISTS (SELECT 1 FROM (SELECT age(xmin) FROM "
                        + partition.name().quoted()
                        + " LIMIT 1000) r (age) WHERE r.age >= (SELECT min(age(xmin)) FROM pg_inherits WHERE"
                        + " inhrelid IN ("
                        + attachments + ")))");
    }
}
