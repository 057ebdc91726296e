package io.millrace.cdc.binlog;

import io.millrace.cdc.SnapshotMode;
import io.millrace.cdc.Warnings;
import io.millrace.cdc.stream.TableTopics;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceTask;

/**
 * What a task shares with the classes of package {@code hook}. Debezium creates those by name in its plugin's class loader, so they find this by the connector's name,
 * and nothing in it may have a type of Debezium's.
 */
public final class CaptureLink {

    private static final Map<String, CaptureLink> OPEN = new ConcurrentHashMap<>();

    private final BinlogConfig config;
    private final Warnings warnings = new Warnings();
    private final UnsignedValues unsigned = new UnsignedValues(warnings);
    private final Resends resends;
    private volatile SourceTask debeziumTask;

    private CaptureLink(BinlogConfig config) {
        this.config = config;
        this.resends = new Resends(Long.parseLong(config.debezium().getOrDefault("max.queue.size", "8192").strip()));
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
    }

    /** The one that was created last. */
    public SourceTask debeziumTask() {
        return debeziumTask;
    }

    SourceTask newDebeziumTask(DebeziumPlugin plugin) {
        debeziumTask = plugin.make(plugin.kind().taskClass(), SourceTask.class);
        return debeziumTask;
    }

    public Map<String, String> settings() {
        return config.debezium();
    }

    public boolean takesRows() {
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

    public static String cascade(String table) {
        return "table " + table + " has a foreign key with ON DELETE or ON UPDATE CASCADE or SET NULL; the server does not log the rows that it changes, so they stay as they were"
                + " in copies: give the copy the same foreign key, or let the application change those rows itself";
    }

    /** @throws ConnectException if two of the tables would share a topic */
    public static void requireOwnTopics(Map<String, String> debezium, Collection<SqlStatement.Name> tables) {
        Map<String, SqlStatement.Name> owners = new HashMap<>();
        for (SqlStatement.Name table : tables) {
            String topic = TableTopics.topic(debezium, table.database(), table.table());
            SqlStatement.Name other = topic == null ? null : owners.putIfAbsent(topic, table);
            if (other != null) {
                throw new ConnectException("table " + table + " cannot be captured: " + TableTopics.collision(topic, other.toString()));
            }
        }
    }
}
