package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Writes a batch in one transaction, so that the tables are as if its records had come one after the other. First in as few statements as possible; if the server
 * refuses that for the rows' sake, one row after the other, and what is refused then is left out.
 */
final class Delivery {

    private final Dialect dialect;
    private final Changes changes;
    private final RunWriter writer;
    private final boolean tolerant;
    private final Commit commit;

    /** Ends the transaction that has the rows. */
    interface Commit {

        /** @param refusals what is left out */
        void run(Connection connection, Refusals refusals) throws SQLException;
    }

    /** @param tolerant whether refused records are left out; else the first one ends the batch */
    Delivery(Dialect dialect, Changes changes, RunWriter writer, boolean tolerant, Commit commit) {
        this.dialect = dialect;
        this.changes = changes;
        this.writer = writer;
        this.tolerant = tolerant;
        this.commit = commit;
    }

    /**
     * Commits the records, all but those that are refused.
     *
     * @throws SQLException if it is the server's fault; nothing is written then
     * @throws org.apache.kafka.connect.errors.DataException naming the first refused record, if none may be left out; nothing is written then
     */
    Refusals write(Connection connection, Collection<SinkRecord> records) throws SQLException {
        Refusals refusals = new Refusals(tolerant);
        List<Change> all = changes.of(() -> connection, records, refusals);
        try {
            writer.write(connection, Run.ofTables(all));
            commit.run(connection, refusals);
            return refusals;
        } catch (SQLException e) {
            if (dialect.classify(e) == Fault.SERVER) {
                throw e;
            }
            connection.rollback();
        }
        // The table may have changed since it was looked up.
        changes.clear();
        try {
            return oneByOne(connection, records, false);
        } catch (SQLException e) {
            if (dialect.classify(e) != Fault.RECORD) {
                throw e;
            }
            // Deferred constraints, which speak at the end only, unless they are asked.
            connection.rollback();
            return oneByOne(connection, records, true);
        }
    }

    private Refusals oneByOne(Connection connection, Collection<SinkRecord> records, boolean deferred) throws SQLException {
        Refusals refusals = new Refusals(tolerant);
        List<Change> all = changes.of(() -> connection, records, refusals);
        if (!all.isEmpty()) {
            isolate(connection, all, deferred, refusals);
        }
        commit.run(connection, refusals);
        return refusals;
    }

    /** Writes the changes, and halves them until those that are refused stand alone. */
    private void isolate(Connection connection, List<Change> part, boolean deferred, Refusals refusals) throws SQLException {
        Savepoint before = connection.setSavepoint();
        try {
            execute(connection, part, deferred);
            connection.releaseSavepoint(before);
        } catch (SQLException e) {
            Fault fault = dialect.classify(e);
            if (fault == Fault.SERVER || fault == Fault.BATCH && part.size() == 1) {
                throw e;
            }
            connection.rollback(before);
            if (part.size() == 1) {
                Change refused = part.getFirst();
                refusals.add(refused.row().record(), culprit(connection, refused, e) + e.getMessage() + refused.shape().advice(e.getSQLState()), e);
                return;
            }
            int middle = part.size() / 2;
            isolate(connection, part.subList(0, middle), deferred, refusals);
            isolate(connection, part.subList(middle, part.size()), deferred, refusals);
        }
    }

    private void execute(Connection connection, List<Change> part, boolean deferred) throws SQLException {
        writer.write(connection, Run.single(part));
        if (deferred) {
            dialect.checkDeferred(connection);
        }
    }

    /** The server does not say which column a value was for: it is the one without whose value the complaint is gone. */
    private String culprit(Connection connection, Change refused, SQLException complaint) throws SQLException {
        String table = refused.shape().table().name();
        for (int i = 0; i < refused.values().length; i++) {
            if (refused.values()[i] != null && !String.valueOf(complaint.getSQLState()).startsWith("23")) {
                Savepoint before = connection.setSavepoint();
                String other = null;
                try {
                    writer.write(connection, Run.single(List.of(refused.without(i))));
                } catch (SQLException e) {
                    other = e.getMessage();
                }
                connection.rollback(before);
                if (!Objects.equals(other, complaint.getMessage())) {
                    return "column " + refused.shape().columns().get(i) + " of " + table + ": ";
                }
            }
        }
        return "table " + table + ": ";
    }
}
