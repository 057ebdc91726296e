package io.millrace.cdc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What a capture does to the server, and what that means for whoever works with the database, in sentences. Changes nothing itself. */
final class ServerChanges {

    private final Connection connection;
    private final Map<String, String> properties;
    private final List<String> told = new ArrayList<>();

    private ServerChanges(Connection connection, Map<String, String> properties) {
        this.connection = connection;
        this.properties = properties;
    }

    static List<String> of(Connection connection, Map<String, String> properties, Publication publication, Selection selection) throws SQLException {
        ServerChanges changes = new ServerChanges(connection, properties);
        changes.readRows(selection);
        if (CaptureConfig.publishes(properties)) {
            changes.publish(publication, selection);
        }
        changes.identify(selection);
        if (CaptureConfig.streams(properties)) {
            changes.keepLog();
            changes.end();
        }
        changes.told.addAll(selection.gaps());
        return List.copyOf(changes.told);
    }

    private void readRows(Selection selection) {
        if (Position.takesRows(properties)) {
            long rows = selection.leaves().stream().mapToLong(Table::rows).sum();
            told.add("the rows of " + names(selection.tables()) + (rows == 0 ? "" : ", about " + rows + ",")
                    + " are read once, in one transaction; nobody has to wait for it, but VACUUM clears nothing away until it ends");
        }
    }

    private void publish(Publication publication, Selection selection) {
        List<String> statements = publication.changes(selection, CaptureConfig.ownsPublication(properties));
        told.add("publication " + publication.name() + " tells of their changes" + (statements.isEmpty() ? "" : "; for that this is run, which no writer waits for: "
                + String.join("; ", statements)));
        if (PublishedOperations.of(properties).needIdentity()) {
            told.add("while they are published, the server refuses UPDATE and DELETE on a table that loses its primary key and has no replica identity");
        }
    }

    private void identify(Selection selection) {
        if (properties.containsKey("replica.identity.autoset.values")) {
            told.add("replica identities are set as replica.identity.autoset.values says, by ALTER TABLE, for which writers wait a moment");
            return;
        }
        List<Table> keysOnly = selection.leaves().stream().filter(table -> !table.whole()).toList();
        if (!keysOnly.isEmpty() && PublishedOperations.of(properties).needIdentity()) {
            told.add("replica identities stay as they are: of a row in " + names(keysOnly) + " that is updated or deleted, events tell the key and not what else was in it;"
                    + " ALTER TABLE name REPLICA IDENTITY FULL changes that, and makes the server's log longer");
        }
    }

    private void keepLog() throws SQLException {
        String slot = properties.get("slot.name");
        boolean there = ReplicationSlot.find(connection, slot).isPresent();
        String limit = Sql.text(connection, "SELECT current_setting('max_slot_wal_keep_size', true)");
        SlotLimits limits = SlotLimits.of(properties);
        told.add("replication slot " + slot + (there ? " is there already" : " is made") + "; the server keeps its log on disk until the connector has read it, also while the connector is"
                + " stopped or the node is down, " + (limit == null || limit.equals("-1") ? "without limit (max_slot_wal_keep_size = -1)" : "up to max_slot_wal_keep_size = " + limit)
                + "; " + limits);
    }

    private void end() {
        told.add(CaptureConfig.keepsOnDelete(properties) ? "all this stays when the connector is deleted (" + CaptureConfig.ON_DELETE + "=keep)"
                : "what the connector has made is taken away when it is deleted (" + CaptureConfig.ON_DELETE + "=drop)");
    }

    private static String names(List<Table> tables) {
        int shown = 5;
        return tables.stream().limit(shown).map(table -> table.name().quoted()).collect(Collectors.joining(", "))
                + (tables.size() > shown ? " and " + (tables.size() - shown) + " more" : "");
    }
}
