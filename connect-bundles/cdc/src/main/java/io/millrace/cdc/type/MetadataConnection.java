package io.millrace.cdc.type;

import io.debezium.connector.postgresql.connection.PostgresConnection;
import java.util.Objects;

/**
 * The connection on which Debezium's streaming thread reads the catalog. It holds locks there while it asks for
 * converters. A query on another connection could queue behind a VACUUM FULL that waits for these locks, and the server
 * would not see that deadlock.
 */
public final class MetadataConnection {
    private static final ThreadLocal<PostgresConnection> CURRENT = new ThreadLocal<>();

    private MetadataConnection() {}

    /** Call on the thread of the snapshot and the stream, which ends with its task. */
    public static void set(PostgresConnection connection) {
        CURRENT.set(connection);
    }

    static PostgresConnection orElse(PostgresConnection own) {
        return Objects.requireNonNullElse(CURRENT.get(), own);
    }
}
