package io.millrace.cdc.binlog;

import io.millrace.cdc.SnapshotMode;
import io.millrace.cdc.Warnings;
import io.millrace.cdc.owned.OwnedCapture;
import io.millrace.cdc.stream.TableTopics;
import io.millrace.database.statement.SqlStatement;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceTask;

/**
 * State that a task shares with the classes of package {@code hook}. Debezium instantiates those by name in its
 * plugin's class loader, so they look this object up by connector name. It must not refer to any Debezium type.
 */
public final class CaptureLink {

    private static final Map<String, CaptureLink> OPEN = new ConcurrentHashMap<>();

    private final BinlogConfig config;
    private final Warnings warnings = new Warnings();
    private final UnsignedValues unsigned = new UnsignedValues(warnings);
    private final Resends resends;
    private volatile SourceTask debeziumTask;
    private volatile OwnedCapture owner;

    private CaptureLink(BinlogConfig config) {
        this.config = config;
        this.resends = new Resends(Long.parseLong(
                config.debezium().getOrDefault("max.queue.size", "8192").strip()));
    }

    static CaptureLink open(BinlogConfig config) {
        CaptureLink link = new CaptureLink(config);
        OPEN.put(config.connector(), link);
        return link;
    }

    /** @throws ConnectException if the task has stopped meanwhile */
    public static CaptureLink of(String connector) {
        CaptureLink link = OPEN.get(connector);
        if (link == null) {
            throw new ConnectException("the task of connector " + connector + " has stopped");
        }
        return link;
    }

    void close() {
        OPEN.remove(config.connector(), this);
        if (owner != null) {
            owner.close();
        }
    }

    /** Null unless a SQL source owns the connector. */
    public OwnedCapture owner() {
        return owner;
    }

    /** Begins a new session with the owner, if there is one, and applies its settings. */
    void openOwner(boolean hasOffset) {
        if (owner != null) {
            owner.close();
        }
        owner = OwnedCapture.open(config.debezium(), hasOffset, false);
        if (owner != null) {
            config.debezium().putAll(owner.settings(Map.of()));
        }
    }

    /** Returns the most recently created Debezium task. */
    public SourceTask debeziumTask() {
        return debeziumTask;
    }

    SourceTask newDebeziumTask(DebeziumPlugin plugin) {
        debeziumTask = plugin.newInstance(plugin.kind().taskClass(), SourceTask.class);
        return debeziumTask;
    }

    public Map<String, String> settings() {
        return config.debezium();
    }

    public boolean takesSnapshot() {
        return SnapshotMode.of(config.debezium()).rows();
    }

    public Warnings warnings() {
        return warnings;
    }

    public UnsignedValues unsigned() {
        return unsigned;
    }

    public Resends resends() {
        return resends;
    }

    /** Warns if decoding the bytes has put U+FFFD into the text. */
    public void checkText(String column, byte[] bytes, Object decoded) {
        if (decoded instanceof String text
                && text.indexOf('\uFFFD') >= 0
                && !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            warnings.add("a value of column " + column
                    + " has bytes that are not a character, such as a UTF-16 surrogate, and was captured with"
                    + " U+FFFD in their place; correct the row");
        }
    }

    public static String cascadeWarning(String table) {
        return "table " + table
                + " has a foreign key with ON DELETE or ON UPDATE CASCADE or SET NULL; the server does not log the"
                + " rows that such a key changes, so they remain unchanged in downstream copies: give the copy the"
                + " same foreign key, or let the application change those rows itself";
    }

    /** @throws ConnectException if two of the tables would share a topic */
    public static void requireDistinctTopics(Map<String, String> debezium, Collection<SqlStatement.Name> tables) {
        Map<String, SqlStatement.Name> owners = new HashMap<>();
        for (SqlStatement.Name table : tables) {
            String topic = TableTopics.topic(debezium, table.database(), table.table());
            SqlStatement.Name other = topic == null ? null : owners.putIfAbsent(topic, table);
            if (other != null) {
                throw new ConnectException(
                        "table " + table + " cannot be captured: " + TableTopics.collision(topic, other.toString()));
            }
        }
    }
}
