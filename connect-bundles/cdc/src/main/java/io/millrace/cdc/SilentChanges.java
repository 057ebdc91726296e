package io.millrace.cdc;

import java.sql.Connection;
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
 * Rows that became others when their table was changed: a column was added with a value for them, or has another name or type, or a partition was attached. The server's log does not tell of
 * them, so they are sent again, beside the changes. What is still to be sent is noted on the publication until it has come. For one thread.
 */
final class SilentChanges {

    private static final Logger LOG = LoggerFactory.getLogger(SilentChanges.class);
    private static final String AGAIN = "rows to come again: ";
    /** Looks after which a snapshot that nobody has heard of is asked for again. */
    private static final int PATIENCE = 4;

    private final Map<String, String> properties;
    private final String connector;
    /** Whom the rows were asked of, and how many such wishes it had fulfilled then. */
    private RunningCapture asked;
    private int fulfilled;
    private int looks;
    private boolean come;

    SilentChanges(Map<String, String> properties) {
        this.properties = properties;
        this.connector = CaptureConfig.name(properties).connector();
    }

    /** The notes with lines for tables that have none yet: a change must be noticed even if it comes before the first look. */
    static List<String> withNewTables(Connection connection, List<String> notes, Selection selection) throws SQLException {
        Set<String> withColumns = notes.stream().map(TableColumns::read).filter(Objects::nonNull).map(Map.Entry::getKey).collect(Collectors.toSet());
        Set<String> withParts = notes.stream().map(TableParts::read).filter(Objects::nonNull).map(Map.Entry::getKey).collect(Collectors.toSet());
        Map<Table.Name, TableColumns> columns = TableColumns.of(connection);
        Tables all = Tables.of(connection);
        List<String> lines = new ArrayList<>(notes);
        for (Table table : selection.tables()) {
            if (!withColumns.contains(table.name().quoted()) && columns.containsKey(table.name())) {
                lines.add(columns.get(table.name()).line(table.name()));
            }
            if (!withParts.contains(table.name().quoted())) {
                lines.add(TableParts.of(table, all).line(table.name()));
            }
        }
        return lines;
    }

    /** @return whether there is something to look after, though no table changes */
    boolean look(Connection connection, RunningCapture running, Publication publication, Selection selection) throws SQLException {
        if (!running.readsChanges() || !publication.changeable() || !publication.awaited(selection).isEmpty()) {
            return true;
        }
        if (Sql.isTrue(connection, Publication.STANDBY)) {
            // Nothing can be noted there.
            return false;
        }
        Map<String, TableColumns> known = new LinkedHashMap<>();
        Map<String, TableParts> knownParts = new LinkedHashMap<>();
        Set<String> again = new LinkedHashSet<>();
        for (String line : publication.notes()) {
            Map.Entry<String, TableColumns> columns = TableColumns.read(line);
            Map.Entry<String, TableParts> parts = TableParts.read(line);
            if (parts != null) {
                knownParts.put(parts.getKey(), parts.getValue());
            } else if (columns != null) {
                known.put(columns.getKey(), columns.getValue());
            } else if (line.startsWith(AGAIN)) {
                again.add(line.substring(AGAIN.length()));
            }
        }
        if (hasCome(running)) {
            again.clear();
            asked = null;
        }
        Map<Table.Name, TableColumns> now = TableColumns.of(connection);
        now.keySet().retainAll(selection.tables().stream().map(Table::name).toList());
        boolean more = false;
        for (Map.Entry<Table.Name, TableColumns> table : now.entrySet()) {
            TableColumns before = known.get(table.getKey().quoted());
            if (before != null && table.getValue().changesRows(before)) {
                LOG.info("connector {} sends the rows of {} again: its columns were changed, and its rows with them", connector, table.getKey().quoted());
                more |= again.add(table.getKey().quoted());
                // What is on its way may be of before.
                asked = null;
            }
        }
        Tables all = Tables.of(connection);
        for (Table table : selection.tables()) {
            if (gainedRows(connection, running, table, all, knownParts.remove(table.name().quoted()))) {
                LOG.info("connector {} sends the rows of {} again: a partition with rows was attached", connector, table.name().quoted());
                more |= again.add(table.name().quoted());
                asked = null;
            }
        }
        all.all().keySet().forEach(table -> knownParts.remove(table.quoted()));
        knownParts.keySet().forEach(table -> running.warnings().add(Warnings.rowsRemain("table " + table + " was dropped or renamed")));
        again.retainAll(selection.tables().stream().map(table -> table.name().quoted()).collect(Collectors.toSet()));
        List<String> notes = Stream.of(again.stream().map(table -> AGAIN + table), now.entrySet().stream().map(table -> table.getValue().line(table.getKey())),
                selection.tables().stream().map(table -> TableParts.of(table, all).line(table.name()))).flatMap(lines -> lines).toList();
        if (!notes.equals(publication.notes())) {
            Sql.run(connection, Publication.commented(publication.name(), Publication.comment(publication.mark(), List.of(), notes)));
        }
        if (!again.isEmpty() && (more || asked != running)) {
            ask(running, again);
        }
        return !again.isEmpty();
    }

    /** Warns if the table has lost a part. @param before null if the table is new to the capture */
    private static boolean gainedRows(Connection connection, RunningCapture running, Table table, Tables all, TableParts before) throws SQLException {
        if (before == null) {
            return false;
        }
        if (!TableParts.of(table, all).oids().containsAll(before.oids())) {
            running.warnings().add(Warnings.rowsRemain(table.partitioned() ? "a partition of " + table.name().quoted() + " was dropped or detached"
                    : "table " + table.name().quoted() + " was replaced by another of its name"));
        }
        for (Table leaf : table.partitioned() ? all.leaves(table) : List.<Table>of()) {
            if (!before.oids().contains(leaf.traits().oid()) && TableParts.broughtRows(connection, leaf, all)) {
                return true;
            }
        }
        return false;
    }

    /** Not at the first look that finds them, for the last of them may not be committed yet. */
    private boolean hasCome(RunningCapture running) {
        if (asked != running) {
            return false;
        }
        if (come) {
            return true;
        }
        come = running.fulfilledWishes() > fulfilled && !running.readsAskedRows();
        if (!come && !running.readsAskedRows() && ++looks > PATIENCE) {
            asked = null;
        }
        return false;
    }

    private void ask(RunningCapture running, Set<String> tables) {
        try {
            fulfilled = running.fulfilledWishes();
            Signal.send(properties, Map.of("type", "execute-snapshot", "data", Map.of("data-collections", List.copyOf(tables))));
            asked = running;
            looks = 0;
            come = false;
        } catch (ConnectException e) {
            LOG.debug("connector {} cannot send rows of {} again yet", connector, tables, e);
        }
    }
}
