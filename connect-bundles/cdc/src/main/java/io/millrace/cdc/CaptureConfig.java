package io.millrace.cdc;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnector;
import io.debezium.connector.postgresql.SharedSource;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.jdbc.JdbcConfiguration;
import io.millrace.cdc.stream.StreamSignals;
import io.millrace.cdc.stream.StreamSockets;
import io.millrace.cdc.stream.TableTopics;
import io.millrace.cdc.stream.TopicNames;
import io.millrace.cdc.type.ColumnConverter;
import io.millrace.cdc.type.MovedRows;
import io.millrace.database.postgres.DriverOptions;
import io.millrace.database.sql.DatabaseUrl;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** Translates this connector's options into Debezium's. Every option of Debezium may be given as it is and wins. */
final class CaptureConfig {

    static final String URL = "database.url";
    static final String TABLES = "tables";
    static final String VIA_ROOT = "publish.via.partition.root";

    static final String ON_DELETE = "on.delete";
    static final String WARN_BYTES = "slot.warn.bytes";
    static final String DROP_BYTES = "slot.drop.bytes";
    static final String ON_LOST = "on.slot.lost";
    static final String CHANGES = "server.changes";
    private static final String KEEP = "keep";
    private static final String SNAPSHOT = "snapshot";

    static final ConfigDef OWN = new ConfigDef()
            .define(URL, Type.STRING, null, Importance.HIGH, "Database to capture: postgresql://user:password@host:port/database")
            .define(TABLES, Type.STRING, null, Importance.HIGH, "Tables to capture, comma-separated, as schema.table; empty captures all")
            .define(ON_DELETE, Type.STRING, "drop", ConfigDef.ValidString.in("drop", KEEP), Importance.MEDIUM,
                    "Whether to drop or keep the replication slot and publication that the connector created when the connector is deleted")
            .define(WARN_BYTES, Type.LONG, 1L << 30, ConfigDef.Range.atLeast(0), Importance.MEDIUM,
                    "Bytes of WAL that the replication slot may retain before the node logs a warning; 0 disables the warning")
            .define(DROP_BYTES, Type.LONG, 0L, ConfigDef.Range.atLeast(0), Importance.MEDIUM,
                    "Bytes of WAL that the replication slot may retain before it is dropped to protect the server's disk; 0 means no limit")
            .define(ON_LOST, Type.STRING, "fail", ConfigDef.ValidString.in("fail", SNAPSHOT), Importance.MEDIUM,
                    "Action when the replication slot is missing or has lost changes: fail the task, or take a new snapshot")
            .define(TableTopics.ESCAPE, Type.BOOLEAN, false, Importance.MEDIUM, TableTopics.ESCAPE_DOC)
            .define(CHANGES, Type.STRING, "", Importance.LOW,
                    "Read-only. Validation returns the connector's effects on the server here, one per line");

    /** Whether the names of the slot and the publication were made here: then they are nobody else's. */
    private static final String OWN_SLOT = "millrace.own.slot";
    private static final String OWN_PUBLICATION = "millrace.own.publication";
    private static final String CLUSTER = "millrace.cluster";
    static final String SKIPS_TRUNCATE = "millrace.skips.truncate";
    private static final String OWN_HEARTBEATS = "millrace.own.heartbeats";

    private static final String MESSAGES = "message.prefix.exclude.list";
    private static final String HEARTBEAT = "millrace";
    /** Gives the server something to tell of that is for no topic. */
    static final String HEARTBEAT_QUERY = "SELECT pg_logical_emit_message(true, '" + HEARTBEAT + "', '')";
    /** The driver properties for which Debezium has settings of its own. */
    private static final Set<String> DATABASE_OPTIONS = Set.of("user", "password", "sslmode", "sslcert", "sslkey", "sslpassword", "sslrootcert", "sslfactory");
    private static final String SIGNALS = "signal.enabled.channels";

    private static final Set<String> HEARTBEATS_OF_THE_USER = Set.of("heartbeat.interval.ms", "heartbeat.topics.prefix", "topic.heartbeat.prefix", "topic.heartbeat.name");

    private CaptureConfig() {}

    /**
     * @param cluster the Kafka cluster's id
     * @throws ConfigException naming the option that cannot be read
     */
    static Map<String, String> toDebezium(Map<String, String> given, String cluster) {
        Map<String, String> result = new HashMap<>(defaults(new CaptureName(cluster, given.getOrDefault("name", "capture"))));
        String url = given.get(URL);
        if (url != null && !url.isBlank()) {
            result.putAll(connection(url));
        }
        given.forEach((key, value) -> {
            if (!key.equals(URL)) {
                result.put(key, value);
            }
        });
        // The heartbeat's own message is for no topic.
        if (!given.containsKey("message.prefix.include.list")) {
            result.merge(MESSAGES, HEARTBEAT, (others, own) -> others + "," + own);
        }
        OWN.defaultValues().forEach((key, value) -> {
            if (value != null) {
                result.putIfAbsent(key, value.toString());
            }
        });
        TableTopics.configure(given, result);
        // Debezium would skip a TRUNCATE without a word; the task does it with a warning.
        result.put(SKIPS_TRUNCATE, Boolean.toString(result.putIfAbsent("skipped.operations", "none") == null));
        addChannels(result);
        result.put(OWN_SLOT, Boolean.toString(!given.containsKey("slot.name")));
        result.put(OWN_PUBLICATION, Boolean.toString(!given.containsKey("publication.name")));
        result.put(CLUSTER, cluster);
        result.put(OWN_HEARTBEATS, Boolean.toString(given.keySet().stream().noneMatch(HEARTBEATS_OF_THE_USER::contains)));
        ColumnConverter.addTo(result);
        MovedRows.addTo(result);
        StreamSockets.addTo(result);
        // Debezium chooses its parts by this class.
        result.put("connector.class", PostgresConnector.class.getName());
        return result;
    }

    static Map<String, String> connection(String url) {
        if (DatabaseUrl.engineOf(url) instanceof Engine engine && engine != Engine.POSTGRESQL) {
            throw new ConfigException(URL + " is not a valid URL (the scheme is wrong); write postgresql://user:password@host:port/database,"
                    + " or for MariaDB and MySQL set connector.class=io.millrace.cdc.binlog.BinlogSourceConnector");
        }
        DatabaseUrl parsed = DatabaseUrl.parse(URL, url, Engine.POSTGRESQL);
        Map<String, String> settings = parsed.debezium();
        settings.put("database.dbname", parsed.database());
        DriverOptions.of(parsed).forEach((name, value) -> settings.put((DATABASE_OPTIONS.contains(name) ? "database." : "driver.") + name, value));
        return settings;
    }

    private static Map<String, String> defaults(CaptureName name) {
        Map<String, String> defaults = new HashMap<>();
        defaults.put("plugin.name", "pgoutput");
        defaults.put("sourceinfo.struct.maker", SharedSource.class.getName());
        defaults.put("topic.naming.strategy", TopicNames.class.getName());
        // A statement that the server has prepared fails when its table has got another column, and rows that were asked for would be left out.
        defaults.put("driver.prepareThreshold", "0");
        defaults.put("slot.name", name.own());
        defaults.put("publication.name", name.own());
        defaults.put("publication.autocreate.mode", "filtered");
        // How long Debezium does not look for changes when there were none: its default of 500 ms is the latency its users see. They are waited for here.
        defaults.put("poll.interval.ms", "1");
        // An idle captured table would otherwise pin the server's log. The server tells of nothing but what is captured, so it is given something to tell.
        defaults.put("heartbeat.interval.ms", "10000");
        defaults.put("heartbeat.action.query", HEARTBEAT_QUERY);
        defaults.put("statistics.metrics.enabled", "false");
        // After a lost connection; until the server is there again it is tried for ever.
        defaults.put("retriable.restart.connector.wait.ms", "1000");
        // Four headers on every record, which only OpenLineage has a use for.
        defaults.put("extended.headers.enabled", "false");
        defaults.put("signal.poll.interval.ms", "500");
        defaults.put("incremental.snapshot.chunk.size", "8192");
        // Columns of types that Debezium does not know would have no values when they come from the server's log.
        defaults.put("include.unknown.datatypes", "true");
        // As a number of microseconds every month would have 30.4375 days.
        defaults.put("interval.handling.mode", "string");
        return defaults;
    }

    /** What is asked for through the node, and what it tells of; beside those that the user has. */
    private static void addChannels(Map<String, String> result) {
        String signals = result.getOrDefault(SIGNALS, result.containsKey("signal.data.collection") ? "source" : "");
        result.put(SIGNALS, signals.isBlank() ? StreamSignals.NAME : signals + "," + StreamSignals.NAME);
        result.merge("notification.enabled.channels", SnapshotNotifications.NAME, (others, own) -> others + "," + own);
    }

    static CaptureName name(Map<String, String> debezium) {
        return new CaptureName(debezium.getOrDefault(CLUSTER, ""), debezium.getOrDefault("name", "capture"));
    }

    static boolean ownsSlot(Map<String, String> debezium) {
        return Boolean.parseBoolean(debezium.get(OWN_SLOT));
    }

    static boolean ownsPublication(Map<String, String> debezium) {
        return Boolean.parseBoolean(debezium.get(OWN_PUBLICATION));
    }

    /** Whether nobody but this connector wants heartbeats: then there is no topic of them. */
    static boolean hidesHeartbeats(Map<String, String> debezium) {
        return Boolean.parseBoolean(debezium.get(OWN_HEARTBEATS));
    }

    /** Whether what the connector made on the server outlives it. */
    static boolean keepsOnDelete(Map<String, String> debezium) {
        return KEEP.equals(debezium.get(ON_DELETE));
    }

    /** Whether a capture that has lost changes begins anew by itself. */
    static boolean beginsAnew(Map<String, String> debezium) {
        return SNAPSHOT.equals(debezium.get(ON_LOST));
    }

    /** Whether changes are read at all, for which a slot is needed. */
    static boolean streams(Map<String, String> debezium) {
        return SnapshotMode.of(debezium).changes();
    }

    /** Whether the publication is made and kept here rather than by Debezium or the user. */
    static boolean publishes(Map<String, String> debezium) {
        return streams(debezium) && "pgoutput".equals(debezium.get("plugin.name")) && "filtered".equals(debezium.get("publication.autocreate.mode"));
    }

    /** Whether Debezium makes a publication of all tables, as far as there is none. */
    static boolean publishesEverything(Map<String, String> debezium) {
        return streams(debezium) && "pgoutput".equals(debezium.get("plugin.name")) && "all_tables".equals(debezium.get("publication.autocreate.mode"));
    }

    /** With every setting that Debezium's own connections have, those of encryption above all. */
    static Sql connect(Map<String, String> debezium) throws SQLException {
        // What PostgresConnectorConfig.getJdbcConfig returns. Each instance of that class logs three lines, and checks connect every few seconds.
        Configuration all = Configuration.from(debezium);
        Configuration settings = all.subset("database.", true).merge(all.subset("driver.", true));
        Configuration limited = settings.edit().withDefault("connectTimeout", "5").withDefault("socketTimeout", "15").build();
        return new Sql(new PostgresConnection(JdbcConfiguration.adapt(limited), "Millrace").connection());
    }

    static String address(Map<String, String> debezium) {
        return debezium.get("database.hostname") + ":" + debezium.getOrDefault("database.port", "5432") + "/" + debezium.get("database.dbname");
    }
}
