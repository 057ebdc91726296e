package io.millrace.cdc.binlog;

import io.millrace.cdc.Cluster;
import io.millrace.cdc.stream.StreamSignals;
import io.millrace.cdc.stream.TableTopics;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/**
 * Turns a short configuration into Debezium's; every option of Debezium's may be given too and wins.
 *
 * @param tables          as the user wrote them, with the address's database before those that have none
 * @param debezium        Debezium's options
 * @param hidesHeartbeats whether nobody has asked for a topic of them
 */
record BinlogConfig(BinlogAddress address, String connector, List<String> tables, Map<String, String> debezium, boolean hidesHeartbeats) {

    static final String URL = "database.url";
    static final String TABLES = "tables";
    static final String CHANGES = "server.changes";

    static final ConfigDef OWN = new ConfigDef()
            .define(URL, Type.STRING, ConfigDef.NO_DEFAULT_VALUE, Importance.HIGH, "Server to capture: mariadb://user:password@host:port/database, or mysql://...")
            .define(TABLES, Type.STRING, null, Importance.HIGH, "Tables to capture, comma-separated, as database.table; empty captures all")
            .define(TableTopics.ESCAPE, Type.BOOLEAN, false, Importance.MEDIUM, TableTopics.ESCAPE_DOC)
            .define(CHANGES, Type.STRING, "", Importance.LOW,
                    "Not to be set. A validation has here what the capture does to the server, and what that means, a sentence a line");

    private static final String HISTORY = "schema.history.internal.kafka.";
    private static final String SIGNALS = "signal.enabled.channels";
    private static final String SIGNAL_TABLE = "signal.data.collection";
    private static final String SSL_MODE = "database.ssl.mode";
    private static final String HOOKS = BinlogConfig.class.getPackageName() + ".hook.";
    /** Without the operators of regular expressions. */
    private static final Pattern NAME = Pattern.compile("[^.\\\\^*+?()\\[\\]{}|]+(\\.[^.\\\\^*+?()\\[\\]{}|]+)?");
    /** Above those that people give their servers. */
    private static final long FIRST_SERVER_ID = 1L << 30;
    private static final long SERVER_IDS = 1L << 30;

    /** @throws ConfigException naming the option that cannot be read */
    static BinlogConfig of(Map<String, String> given) {
        String url = given.get(URL);
        if (url == null || url.isBlank()) {
            throw new ConfigException(URL + " is missing; write mariadb://user:password@host:port/database");
        }
        BinlogAddress address = BinlogAddress.parse(url);
        String connector = given.getOrDefault("name", "capture");
        List<String> tables = Arrays.stream(given.getOrDefault(TABLES, "").split(",")).map(table -> table.strip().replace("`", "")).filter(table -> !table.isEmpty())
                .map(table -> isName(table) && table.indexOf('.') < 0 && !address.database().isEmpty() ? address.database() + "." + table : table).toList();
        Map<String, String> debezium = defaults(address, connector, given.containsKey(SIGNAL_TABLE));
        debezium.putAll(address.options());
        if (!tables.isEmpty()) {
            debezium.put("table.include.list", tables.stream().map(table -> isName(table) ? table.replace(".", "\\.").replace("$", "\\$") : table)
                    .collect(Collectors.joining(",")));
        } else if (!address.database().isEmpty()) {
            debezium.put("database.include.list", Pattern.quote(address.database()));
        }
        if (tables.isEmpty() && !given.containsKey("table.include.list")) {
            // A sink's offsets are nobody's data.
            debezium.put("table.exclude.list", ".*\\.millrace_offsets");
        }
        given.forEach((key, value) -> {
            if (!OWN.names().contains(key)) {
                debezium.put(key, value);
            }
        });
        debezium.merge(SIGNALS, StreamSignals.NAME, (others, own) -> others + "," + own);
        debezium.computeIfPresent(SSL_MODE, (_, mode) -> SslModes.of(address.kind(), mode));
        TableTopics.configure(given, debezium);
        addHooks(debezium);
        if (!given.containsKey(HISTORY + "bootstrap.servers")) {
            Cluster.clientSettings(connector).forEach((key, value) -> List.of("producer.", "consumer.")
                    .forEach(client -> debezium.putIfAbsent("schema.history.internal." + client + key, value)));
        }
        debezium.put("connector.class", address.kind().connectorClass());
        return new BinlogConfig(address, connector, tables, debezium, given.keySet().stream().noneMatch(key -> key.contains("heartbeat")));
    }

    private static void addHooks(Map<String, String> debezium) {
        debezium.merge("post.processors", "millrace", (others, own) -> others.isBlank() ? own : others + "," + own);
        debezium.put("post.processors.millrace.type", HOOKS + "SchemaHook");
        debezium.merge("notification.enabled.channels", "millrace-scans", (others, own) -> others + "," + own);
        if (debezium.putIfAbsent("snapshot.query.mode", "custom") == null) {
            debezium.put("snapshot.query.mode.custom.name", "millrace-exact");
        }
    }

    private static Map<String, String> defaults(BinlogAddress address, String connector, boolean signalTable) {
        Map<String, String> defaults = new HashMap<>();
        defaults.put("database.server.id", Long.toString(serverId(Cluster.id(), connector)));
        // Whoever wants them gets them by include.schema.changes=true: they are for no table's readers.
        defaults.put("include.schema.changes", "false");
        defaults.put("poll.interval.ms", "10");
        // It would move the years 1 to 99 into this century and the last.
        defaults.put("enable.time.adjuster", "false");
        // While nothing is captured the position has to follow the log, whose oldest files the server throws away.
        defaults.put("heartbeat.interval.ms", "10000");
        defaults.put("extended.headers.enabled", "false");
        // Closing the reading of a large table takes until the driver's patience is over; it is cut off then, and Debezium waits twice before.
        defaults.put("executor.shutdown.timeout.ms", "1000");
        defaults.put("signal.poll.interval.ms", "500");
        defaults.put("incremental.snapshot.chunk.size", "8192");
        if (address.kind() == Kind.MARIADB) {
            // Otherwise the driver reads a TIMESTAMP of the session's time zone as one of the JVM's.
            defaults.put("driver.timezone", "UTC");
            defaults.put("driver.preserveInstants", "true");
        }
        if (signalTable) {
            defaults.put(SIGNALS, "source");
        } else if (address.kind() == Kind.MARIADB) {
            // Rows can then be read beside the changes without a table that the connector has to write to.
            defaults.put("read.only", "true");
        }
        if (!Cluster.bootstrapServers().isEmpty()) {
            defaults.put(HISTORY + "bootstrap.servers", Cluster.bootstrapServers());
            defaults.put(HISTORY + "topic", historyTopic(connector));
        }
        return defaults;
    }

    /** Whether it is one and no regular expression for several. */
    static boolean isName(String table) {
        return NAME.matcher(table).matches();
    }

    /** Every reader of a log needs one that no other reader and no server of the same replication has. */
    static long serverId(String cluster, String connector) {
        CRC32 sum = new CRC32();
        sum.update((cluster + "\n" + connector).getBytes(StandardCharsets.UTF_8));
        return FIRST_SERVER_ID + sum.getValue() % SERVER_IDS;
    }

    /** Where Debezium keeps what tables looked like at each place of the log. */
    static String historyTopic(String connector) {
        return "schema-history." + connector.replaceAll("[^A-Za-z0-9._-]", "_") + "." + Long.toHexString(serverId("", connector));
    }

    /** Whether the topic was named here, so that it is nobody else's. */
    boolean ownsHistory() {
        return historyTopic(connector).equals(debezium.get(HISTORY + "topic"));
    }

    /** Where the server is, without secrets. */
    String server() {
        return debezium.get("database.hostname") + ":" + debezium.get("database.port");
    }
}
