package io.millrace.cdc;

import io.debezium.connector.postgresql.connection.PostgresConnection;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.errors.ConnectException;

/** Looks whether a server can be captured, and says what to change if not. Changes nothing. */
final class ServerCheck {

    /** Amazon's servers give the right to replicate with these, and have no ALTER ROLE ... REPLICATION. */
    private static final String REPLICATES = """
            SELECT rolreplication OR rolsuper OR EXISTS (SELECT 1 FROM pg_roles r WHERE r.rolname IN ('rds_replication', 'rds_superuser', 'rdsadmin', 'rdsrepladmin')
              AND pg_has_role(current_user, r.oid, 'MEMBER')) FROM pg_roles WHERE rolname = current_user""";

    private ServerCheck() {}

    /**
     * What was found.
     *
     * @param problem why the server cannot be captured so, with the mend; empty if it can
     * @param changes what a capture does there
     */
    record Finding(Optional<String> problem, List<String> changes) {

        private static Finding problem(String what) {
            return new Finding(Optional.of(what), List.of());
        }
    }

    static Finding of(Map<String, String> properties) {
        try (PostgresConnection opened = Sql.connect(properties)) {
            Connection connection = opened.connection();
            requireDecoding(connection, properties);
            CaptureName name = CaptureConfig.name(properties);
            Publication publication = Publication.of(connection, properties.get("publication.name"));
            if (!publication.exists() && CaptureConfig.ownsPublication(properties)) {
                // Maybe the connector is there already, and an earlier version made it.
                Publication former = Publication.of(connection, name.former());
                publication = former.exists() && former.changeable() ? former : publication;
            }
            Selection selection = selection(connection, properties, publication);
            if (CaptureConfig.publishes(properties)) {
                publication.requireRights(connection, selection, publication.changes(selection, CaptureConfig.ownsPublication(properties)));
            }
            return new Finding(Optional.empty(), ServerChanges.of(connection, properties, publication, selection));
        } catch (ConnectException e) {
            return Finding.problem(e.getMessage());
        } catch (SQLException e) {
            return Finding.problem("cannot connect to " + Sql.address(properties) + " as " + properties.getOrDefault("database.user", "") + ": "
                    + (e.getCause() instanceof UnknownHostException ? "unknown host; correct the host name" : e.getMessage()));
        }
    }

    static List<String> leftOut(Map<String, String> properties) {
        try (PostgresConnection opened = Sql.connect(properties)) {
            Connection connection = opened.connection();
            return selection(connection, properties, Publication.of(connection, properties.get("publication.name"))).leftOut().entrySet().stream()
                    .map(table -> "table " + table.getKey().quoted() + " is skipped: " + table.getValue()).toList();
        } catch (SQLException e) {
            throw new ConnectException("cannot query " + Sql.address(properties) + ": " + e.getMessage(), e);
        }
    }

    /** @throws ConnectException if changes cannot be read there by this user */
    static void requireDecoding(Connection connection, Map<String, String> properties) throws SQLException {
        if (!CaptureConfig.streams(properties)) {
            return;
        }
        String level = Sql.text(connection, "SHOW wal_level");
        // PostgreSQL 19 goes over to logical by itself when the first slot is made, unless the level is minimal.
        boolean switches = Sql.text(connection, "SELECT current_setting('effective_wal_level', true)") != null && !"minimal".equals(level);
        if (!"logical".equals(level) && !switches) {
            throw new ConnectException("PostgreSQL at " + Sql.address(properties) + " has wal_level=" + level
                    + "; run ALTER SYSTEM SET wal_level = logical and restart the server" + (Sql.isTrue(connection, "SELECT EXISTS (SELECT 1 FROM pg_roles WHERE rolname = 'rds_superuser')")
                    ? "; on Amazon RDS, set the parameter rds.logical_replication = 1" : ""));
        }
        if (!Sql.isTrue(connection, REPLICATES)) {
            String user = Sql.text(connection, "SELECT quote_ident(current_user)");
            throw new ConnectException("user " + user + " of " + Sql.address(properties) + " lacks the replication privilege; run "
                    + (Sql.isTrue(connection, "SELECT EXISTS (SELECT 1 FROM pg_roles WHERE rolname = 'rds_replication')") ? "GRANT rds_replication TO " + user
                    : "ALTER ROLE " + user + " REPLICATION"));
        }
    }

    /** @throws ConnectException naming what cannot be captured as it is, and the mend */
    static Selection selection(Connection connection, Map<String, String> properties, Publication publication) throws SQLException {
        Tables tables = Tables.of(connection);
        Map<String, String> settings = new HashMap<>(properties);
        settings.putIfAbsent(CaptureConfig.VIA_ROOT, Boolean.toString(!publication.partitionsApart(tables)));
        if (!publication.exists() && CaptureConfig.publishesEverything(properties)) {
            requireIdentities(tables, properties);
        }
        Selection selection = Selection.of(settings, tables, publication.covered());
        for (Table table : selection.tables()) {
            if (!table.readable() || !table.reachable()) {
                String user = Sql.text(connection, "SELECT quote_ident(current_user)");
                throw new ConnectException("user " + user + " may not read " + table.name().quoted() + "; run " + (table.readable() ? "" : "GRANT SELECT ON " + table.name().quoted()
                        + " TO " + user) + (table.readable() || table.reachable() ? "" : "; ")
                        + (table.reachable() ? "" : "GRANT USAGE ON SCHEMA " + Table.Name.quote(table.name().schema()) + " TO " + user));
            }
        }
        return selection;
    }

    private static void requireIdentities(Tables tables, Map<String, String> properties) {
        List<String> unidentified = tables.all().values().stream().filter(table -> table.logged() && !table.partitioned() && !table.identified())
                .map(table -> table.name().quoted()).toList();
        if (!unidentified.isEmpty() && PublishedOperations.of(properties).needIdentity()) {
            throw new ConnectException("a publication of all tables would make the server reject every UPDATE and DELETE on " + String.join(", ", unidentified)
                    + ", which have neither a primary key nor a replica identity; run ALTER TABLE ... REPLICA IDENTITY FULL on them, or remove publication.autocreate.mode");
        }
    }

    static boolean hasUncoveredKey(Connection connection, Publication publication) throws SQLException {
        Tables tables = Tables.of(connection);
        return publication.listed().stream().map(tables.all()::get).filter(java.util.Objects::nonNull).flatMap(table -> tables.leaves(table).stream())
                .anyMatch(leaf -> leaf.traits().uncoveredKey());
    }
}
