package io.millrace.cdc.owned;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.database.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Marks the events of tables without a key that a snapshot already has. The stream resumes at a position before the
 * snapshot, and only rows with a key can be applied twice.
 */
public final class KeylessTables {

    /** By connector. Debezium creates the reader of a snapshot by itself. */
    private static final Map<String, KeylessTables> OPEN = new ConcurrentHashMap<>();

    /** PostgreSQL's snapshot, with the lower 32 bits of the transaction ids, as the WAL has them. */
    record Visibility(int next, Set<Integer> running) {

        /** @param text {@code xmin:xmax:running} */
        static Visibility parse(String text) {
            List<Integer> ids = Stream.of(text.split("[:,]"))
                    .map(id -> (int) Long.parseLong(id))
                    .toList();
            return new Visibility(ids.get(1), Set.copyOf(ids.subList(2, ids.size())));
        }

        boolean sees(int transaction) {
            return transaction - next < 0 && !running.contains(transaction);
        }
    }

    private final String connector;
    private final Set<String> topics;
    private final Set<String> snapshots;
    private volatile Visibility visibility;

    KeylessTables(String connector, CaptureOwner.Session session) {
        this.connector = connector;
        this.topics = Stream.of(session.settings()
                        .getOrDefault(CaptureOwner.KEYLESS, "")
                        .split(","))
                .filter(topic -> !topic.isEmpty())
                .collect(Collectors.toSet());
        this.snapshots = new HashSet<>(session.snapshots());
        if (!topics.isEmpty()) {
            OPEN.put(connector, this);
        }
    }

    /** Called in the transaction of each snapshot. */
    public static void onSnapshot(String connector, Connection connection) throws SQLException {
        KeylessTables tables = OPEN.get(connector);
        if (tables != null) {
            // Debezium chooses an isolation level only together with a new slot.
            if (connection.getTransactionIsolation() < Connection.TRANSACTION_REPEATABLE_READ) {
                connection.commit();
                new Sql(connection).execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
            }
            tables.visibility = Visibility.parse(new Sql(connection).text("SELECT pg_current_snapshot()"));
        }
    }

    /**
     * Returns false at the first row of a snapshot that the owner has not asked for.
     *
     * @param passed whether the stream is past all transactions of the last snapshot
     */
    boolean inspect(SourceRecord record, Struct event, boolean passed) {
        if (passed && !snapshots.isEmpty()) {
            snapshots.clear();
        }
        if (!topics.contains(record.topic())) {
            return true;
        }
        if ("r".equals(event.get("op"))) {
            return !snapshots.add(record.topic());
        }
        if (visibility != null
                && snapshots.contains(record.topic())
                && visibility.sees(event.getStruct("source").getInt64("txId").intValue())) {
            record.headers().addBoolean(CaptureOwner.REDUNDANT, true);
        }
        return true;
    }

    void close() {
        OPEN.remove(connector, this);
    }
}
