package io.millrace.cdc;

import io.millrace.database.postgres.AttachedPartition;
import io.millrace.database.postgres.PostgresServer;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects DDL that changes rows without row events in the WAL: a column is added with a value, renamed or retyped, or a
 * partition is attached. The affected tables get an incremental snapshot. Pending snapshots are recorded in the
 * publication's comment until they complete. Not thread-safe.
 */
final class SilentChanges {

    private static final Logger LOG = LoggerFactory.getLogger(SilentChanges.class);
    private static final String PENDING_PREFIX = "rows to come again: ";
    /** The number of checks after which a snapshot that has neither started nor completed is requested again. */
    private static final int MAX_CHECKS = 4;

    private final Map<String, String> properties;
    private final String connector;
    /** The task that the snapshot was requested from, and its count of completed snapshots at that time. */
    private RunningCapture requestedFrom;

    private int completedBefore;
    private int checks;
    private boolean completed;

    SilentChanges(Map<String, String> properties) {
        this.properties = properties;
        this.connector = CaptureConfig.name(properties).connector();
    }

    /** Adds notes for tables that have none, so that DDL before the first check is detected. */
    static List<String> withNewTables(Sql sql, List<String> notes, Selection selection) throws SQLException {
        Set<String> withColumns = notes.stream()
                .map(TableColumns::parse)
                .filter(Objects::nonNull)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        Set<String> withParts = notes.stream()
                .map(TableParts::parse)
                .filter(Objects::nonNull)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        Map<TableName, TableColumns> columns = TableColumns.of(sql);
        PostgresTables all = PostgresTables.of(sql);
        List<String> lines = new ArrayList<>(notes);
        for (PostgresTable table : selection.tables()) {
            if (!withColumns.contains(table.name().quoted()) && columns.containsKey(table.name())) {
                lines.add(columns.get(table.name()).line(table.name()));
            }
            if (!withParts.contains(table.name().quoted())) {
                lines.add(TableParts.of(table, all).line(table.name()));
            }
        }
        return lines;
    }

    /** @return whether another check is needed even if the catalog does not change */
    boolean check(Sql sql, RunningCapture running, Publication publication, Selection selection) throws SQLException {
        if (!running.isStreaming()
                || !publication.state().owned()
                || !publication.awaited(selection).isEmpty()) {
            return true;
        }
        if (PostgresServer.read(sql).standby()) {
            // A standby is read-only, so the notes cannot be updated.
            return false;
        }
        Map<String, TableColumns> known = new LinkedHashMap<>();
        Map<String, TableParts> knownParts = new LinkedHashMap<>();
        Set<String> pending = new LinkedHashSet<>();
        for (String line : publication.notes()) {
            Map.Entry<String, TableColumns> columns = TableColumns.parse(line);
            Map.Entry<String, TableParts> parts = TableParts.parse(line);
            if (parts != null) {
                knownParts.put(parts.getKey(), parts.getValue());
            } else if (columns != null) {
                known.put(columns.getKey(), columns.getValue());
            } else if (line.startsWith(PENDING_PREFIX)) {
                pending.add(line.substring(PENDING_PREFIX.length()));
            }
        }
        if (isSnapshotComplete(running)) {
            pending.clear();
            requestedFrom = null;
        }
        Map<TableName, TableColumns> current = TableColumns.of(sql);
        current.keySet()
                .retainAll(selection.tables().stream().map(PostgresTable::name).toList());
        boolean added = false;
        for (Map.Entry<TableName, TableColumns> table : current.entrySet()) {
            TableColumns before = known.get(table.getKey().quoted());
            if (before != null && table.getValue().changesRows(before)) {
                LOG.info(
                        "connector {} takes a new snapshot of {}: a column change has changed its rows",
                        connector,
                        table.getKey().quoted());
                added |= pending.add(table.getKey().quoted());
                // A snapshot in progress may have read the old rows.
                requestedFrom = null;
            }
        }
        PostgresTables all = PostgresTables.of(sql);
        for (PostgresTable table : selection.tables()) {
            if (gainedRows(
                    sql, running, table, all, knownParts.remove(table.name().quoted()))) {
                LOG.info(
                        "connector {} takes a new snapshot of {}: a partition with rows was attached",
                        connector,
                        table.name().quoted());
                added |= pending.add(table.name().quoted());
                running.requestOwnerSnapshot(table.name());
                requestedFrom = null;
            }
        }
        all.all().keySet().forEach(table -> knownParts.remove(table.quoted()));
        knownParts
                .keySet()
                .forEach(table ->
                        running.warnings().add(Warnings.rowsRemain("table " + table + " was dropped or renamed")));
        pending.retainAll(
                selection.tables().stream().map(table -> table.name().quoted()).collect(Collectors.toSet()));
        List<String> notes = Stream.of(
                        pending.stream().map(table -> PENDING_PREFIX + table),
                        current.entrySet().stream()
                                .map(table -> table.getValue().line(table.getKey())),
                        selection.tables().stream()
                                .map(table -> TableParts.of(table, all).line(table.name())))
                .flatMap(lines -> lines)
                .toList();
        if (!notes.equals(publication.notes())) {
            publication.note(sql, publication.mark(), notes);
        }
        if (!pending.isEmpty() && (added || requestedFrom != running)) {
            requestSnapshot(running, pending);
        }
        return !pending.isEmpty();
    }

    /**
     * Returns whether a partition with rows was attached. Adds a warning if the table has lost a partition.
     *
     * @param before null if the table was not captured before
     */
    private static boolean gainedRows(
            Sql sql, RunningCapture running, PostgresTable table, PostgresTables all, TableParts before)
            throws SQLException {
        if (before == null) {
            return false;
        }
        if (!TableParts.of(table, all).oids().containsAll(before.oids())) {
            running.warnings()
                    .add(Warnings.rowsRemain(
                            table.partitioned()
                                    ? "a partition of " + table.name().quoted() + " was dropped or detached"
                                    : "table " + table.name().quoted()
                                            + " was replaced by another table of the same name"));
        }
        for (PostgresTable leaf : table.partitioned() ? all.leaves(table) : List.<PostgresTable>of()) {
            if (!before.oids().contains(leaf.oid()) && AttachedPartition.hadRows(sql, leaf, all)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true one check after the snapshot completes, because its last rows may not be committed yet. */
    private boolean isSnapshotComplete(RunningCapture running) {
        if (requestedFrom != running) {
            return false;
        }
        if (completed) {
            return true;
        }
        completed = running.completedSnapshots() > completedBefore && !running.hasIncrementalSnapshot();
        if (!completed && !running.hasIncrementalSnapshot() && ++checks > MAX_CHECKS) {
            requestedFrom = null;
        }
        return false;
    }

    private void requestSnapshot(RunningCapture running, Set<String> tables) {
        try {
            completedBefore = running.completedSnapshots();
            Signal.send(
                    properties,
                    Map.of("type", "execute-snapshot", "data", Map.of("data-collections", List.copyOf(tables))),
                    false);
            requestedFrom = running;
            checks = 0;
            completed = false;
        } catch (ConnectException e) {
            LOG.debug("connector {} cannot request a snapshot of {} yet", connector, tables, e);
        }
    }
}
