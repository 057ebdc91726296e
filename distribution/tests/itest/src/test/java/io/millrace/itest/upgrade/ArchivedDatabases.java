package io.millrace.itest.upgrade;

import io.millrace.itest.support.CutProxy;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/**
 * Runs the PostgreSQL server of an unpacked archive, {@code postgres/data}, at the address that the connectors of an
 * {@link ArchivedCluster} have stored. The directory holds their replication slots and the WAL behind them, so only
 * PostgreSQL 18 can open it.
 */
final class ArchivedDatabases implements AutoCloseable {

    static final String SOURCE = "shop";
    static final String TARGET = "reports";

    /** Next to the ports of {@link ArchivedCluster}. */
    private static final int PORT = 14_350;

    private final EmbeddedPostgres server;
    private final CutProxy proxy;

    ArchivedDatabases(Path directory, String address) throws IOException, InterruptedException {
        server = EmbeddedPostgres.start(directory.resolve("postgres"));
        try {
            proxy = CutProxy.at(address, PORT, server.port());
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    /** Returns the URL by which the nodes reach a database. */
    static String url(String database) {
        return "postgresql://postgres:postgres-test-only@" + ArchivedCluster.HOST + ":" + PORT + "/" + database;
    }

    /** Returns the rows as {@link SqlConnection#run} does. */
    List<String> run(String database, String sql) throws SQLException {
        try (SqlConnection connection = SqlConnection.to(server, database)) {
            return connection.run(sql);
        }
    }

    /** Waits until a query of the target database returns these rows. */
    void awaitInTarget(String query, String... rows) throws SQLException {
        try (SqlConnection connection = SqlConnection.to(server, TARGET)) {
            connection.await(query, List.of(rows));
        }
    }

    @Override
    public void close() throws IOException {
        try (server) {
            proxy.close();
        }
    }
}
