package io.millrace.cdc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * What the server has under a publication's name.
 *
 * @param everything whether it is one of all tables
 * @param wholes     whether changes of partitions come as those of the partitioned table
 * @param changeable whether this user may alter it
 * @param comment    empty if there is none
 * @param listed     tables that it names
 * @param covered    tables whose changes it tells of, for whatever reason
 */
record Publication(String name, boolean exists, boolean everything, boolean wholes, boolean changeable, String comment, Set<Table.Name> listed,
        Set<Table.Name> covered) {

    // Older servers have no column pubviaroot.
    private static final String STATE = """
            SELECT puballtables, coalesce((to_jsonb(p) ->> 'pubviaroot')::boolean, false), pg_has_role(pubowner, 'USAGE'),
              coalesce(obj_description(oid, 'pg_publication'), '') FROM pg_publication p WHERE pubname = ?""";
    private static final String LISTED = """
            SELECT n.nspname, c.relname FROM pg_publication p JOIN pg_publication_rel r ON r.prpubid = p.oid JOIN pg_class c ON c.oid = r.prrelid
              JOIN pg_namespace n ON n.oid = c.relnamespace WHERE p.pubname = ?""";
    private static final String COVERED = "SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = ?";

    static final String STANDBY = "SELECT pg_is_in_recovery()";

    private static final String AWAITED = "rows still to come: ";

    static Publication of(Connection connection, String name) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(STATE)) {
            query.setString(1, name);
            try (ResultSet row = query.executeQuery()) {
                if (!row.next()) {
                    return new Publication(name, false, false, false, true, "", Set.of(), Set.of());
                }
                Set<Table.Name> listed = tables(connection, LISTED, name);
                Set<Table.Name> covered = tables(connection, COVERED, name);
                covered.addAll(listed);
                return new Publication(name, true, row.getBoolean(1), row.getBoolean(2), row.getBoolean(3), row.getString(4), listed, covered);
            }
        }
    }

    private static Set<Table.Name> tables(Connection connection, String sql, String publication) throws SQLException {
        Set<Table.Name> tables = new HashSet<>();
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            query.setString(1, publication);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    tables.add(new Table.Name(row.getString(1), row.getString(2)));
                }
            }
        }
        return tables;
    }

    /** Whether it has partitions beside their table, as captures of earlier versions may: each has a topic of its own, and keeps it. */
    boolean partitionsApart(Tables tables) {
        return !wholes && listed.stream().map(tables.all()::get).anyMatch(table -> table != null && tables.isPartOfAny(table, listed));
    }

    boolean isOf(CaptureName connector) {
        return mark().equals(connector.mark()) || mark().startsWith(connector.markWith(""));
    }

    /** Whose it is. */
    String mark() {
        return comment.lines().findFirst().orElse("");
    }

    /** Tables that were added to a capture, and whose rows of before it has not taken yet. */
    Set<Table.Name> awaited(Selection selection) {
        List<String> lines = comment.lines().toList();
        return selection.tables().stream().map(Table::name).filter(table -> lines.contains(AWAITED + table.quoted())).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** What else stands in its comment, a line each. */
    List<String> notes() {
        return comment.lines().skip(1).filter(line -> !line.startsWith(AWAITED)).toList();
    }

    static String comment(String mark, Collection<Table.Name> awaited, List<String> notes) {
        return Stream.of(Stream.of(mark), awaited.stream().map(table -> AWAITED + table.quoted()), notes.stream()).flatMap(lines -> lines).collect(Collectors.joining("\n"));
    }

    /**
     * The statements after which it tells of the selected tables.
     *
     * @param own whether it is the connector's own; nothing is taken out of somebody else's
     */
    List<String> changes(Selection selection, boolean own) {
        String quoted = Table.Name.quote(name);
        List<Table.Name> wanted = selection.tables().stream().map(Table::name).toList();
        List<Table.Name> missing = everything ? List.of() : wanted.stream().filter(table -> !covered.contains(table)).toList();
        boolean root = Boolean.parseBoolean(selection.debezium().get(CaptureConfig.VIA_ROOT));
        List<String> statements = new ArrayList<>();
        if (!exists) {
            List<String> options = new ArrayList<>(List.of(PublishedOperations.of(selection.debezium()).clause()));
            options.add(root && selection.tables().stream().anyMatch(Table::partitioned) ? "publish_via_partition_root = true" : "");
            options.removeIf(String::isEmpty);
            statements.add("CREATE PUBLICATION " + quoted + " FOR TABLE " + only(wanted) + (options.isEmpty() ? "" : " WITH (" + String.join(", ", options) + ")"));
            return statements;
        }
        if (root && !wholes && selection.tables().stream().anyMatch(Table::partitioned)) {
            statements.add("ALTER PUBLICATION " + quoted + " SET (publish_via_partition_root = true)");
        }
        if (own && changeable && !everything && !listed.equals(Set.copyOf(wanted))) {
            statements.add("ALTER PUBLICATION " + quoted + " SET TABLE " + only(wanted));
        } else if (!missing.isEmpty()) {
            statements.add("ALTER PUBLICATION " + quoted + " ADD TABLE " + only(missing));
        }
        return statements;
    }

    static String commented(String name, String comment) {
        return "COMMENT ON PUBLICATION " + Table.Name.quote(name) + " IS '" + comment.replace("'", "''") + "'";
    }

    /** @throws ConnectException saying who has to allow what, if this user may not do it */
    void requireRights(Connection connection, Selection selection, List<String> changes) throws SQLException {
        if (changes.isEmpty()) {
            return;
        }
        String sql = String.join("; ", changes);
        if (Sql.isTrue(connection, STANDBY)) {
            throw new ConnectException("publication " + name + " does not publish all changes to be captured, and this server is a standby; on its primary run " + sql);
        }
        if (!changeable) {
            throw new ConnectException("publication " + name + " does not publish all changes to be captured, and user " + user(connection)
                    + " may not alter it; ask its owner to run " + sql);
        }
        if (!exists && !Sql.isTrue(connection, "SELECT has_database_privilege(current_database(), 'CREATE')")) {
            throw new ConnectException("user " + user(connection) + " may not create a publication in database " + Sql.text(connection, "SELECT current_database()")
                    + "; run GRANT CREATE ON DATABASE " + Sql.text(connection, "SELECT quote_ident(current_database())") + " TO " + user(connection));
        }
        List<Table> foreign = selection.tables().stream().filter(table -> !table.owned() && !covered.contains(table.name())).toList();
        if (!foreign.isEmpty()) {
            Table first = foreign.getFirst();
            throw new ConnectException("user " + user(connection) + " may not publish " + foreign.stream().map(table -> table.name().quoted())
                    .collect(Collectors.joining(", ")) + ", because only the owner can; run GRANT " + Table.Name.quote(first.owner()) + " TO " + user(connection)
                    + ", or ask a superuser to run " + sql);
        }
    }

    private static String user(Connection connection) throws SQLException {
        return Sql.text(connection, "SELECT quote_ident(current_user)");
    }

    /** Without the tables that inherit from them: their changes come under names of their own. */
    private static String only(List<Table.Name> tables) {
        return tables.stream().map(table -> "ONLY " + table.quoted()).collect(Collectors.joining(", "));
    }
}
