package io.millrace.jdbc.sink;

import io.millrace.jdbc.driver.Endpoint;
import io.millrace.jdbc.form.Choice;
import io.millrace.jdbc.form.TimeZoneName;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** The sink's options; names and defaults are those that users of JDBC sinks know. */
public final class SinkConfig extends AbstractConfig {

    enum InsertMode { INSERT, UPSERT, UPDATE }

    enum KeyMode { NONE, KAFKA, RECORD_KEY, RECORD_VALUE }

    public static final String URL = "connection.url";
    public static final String DELIVERY = "delivery";
    static final String OFFSETS_TABLE = "offsets.table.name";
    static final String TRUNCATE = "truncate.enabled";
    static final String NUL_REPLACEMENT = "text.nul.replacement";
    /** The table that has the offsets, unless somebody calls it otherwise. */
    public static final String OFFSETS = "millrace_offsets";
    private static final String EXACTLY_ONCE = "exactly-once";
    private static final String AUTO = "auto";

    public static final ConfigDef DEFINITION = new ConfigDef()
            .define(URL, Type.STRING, ConfigDef.NO_DEFAULT_VALUE, new DatabaseUrl(), Importance.HIGH,
                    "Address of the database: jdbc:postgresql://host:port/database, jdbc:mariadb://host:port/database, jdbc:sqlite:/path/to/file.db, ...")
            .define("connection.user", Type.STRING, "", Importance.HIGH, "User name")
            .define("connection.password", Type.PASSWORD, "", Importance.HIGH, "Password")
            .define(Choice.option("insert.mode", "insert", List.of("insert", "upsert", "update"), Importance.HIGH,
                    "insert adds rows, upsert adds or replaces by key, update changes rows that exist"))
            .define(Choice.option("pk.mode", "none", List.of("none", "kafka", "record_key", "record_value"), Importance.HIGH,
                    "Where the key columns come from: nowhere, topic, partition and offset, the record's key, or its value"))
            .define("pk.fields", Type.LIST, List.of(), Importance.MEDIUM, "Key columns; empty takes all fields of the record's key")
            .define("table.name.format", Type.STRING, "${topic}", Importance.MEDIUM, "Name of the table; ${topic} is the record's topic")
            .define("fields.whitelist", Type.LIST, List.of(), Importance.MEDIUM, "Fields of the value that are written; empty writes all")
            .define("auto.create", Type.BOOLEAN, false, Importance.MEDIUM, "Create a missing table from the record's schema")
            .define("auto.evolve", Type.BOOLEAN, false, Importance.MEDIUM, "Add missing columns from the record's schema")
            .define("delete.enabled", Type.BOOLEAN, false, Importance.MEDIUM, "A record without a value deletes its row; needs pk.mode=record_key")
            .define(TRUNCATE, Type.BOOLEAN, false, Importance.MEDIUM, "A captured TRUNCATE deletes all rows of the topic's table; the capture needs skipped.operations=none")
            .define(NUL_REPLACEMENT, Type.STRING, null, Importance.LOW, "Replaces the character U+0000, which PostgreSQL cannot store, in texts; empty removes it")
            .define(Choice.option(DELIVERY, AUTO, List.of(AUTO, EXACTLY_ONCE, "at-least-once"), Importance.MEDIUM,
                    "exactly-once keeps the offsets in the database, in the transactions that write the rows; auto does so for insert.mode=insert, if the database lets it"))
            .define(OFFSETS_TABLE, Type.STRING, OFFSETS, new ConfigDef.NonEmptyString(), Importance.LOW,
                    "Table that has the offsets, with its schema if it is not the connection's; made when it is missing")
            .define("batch.size", Type.INT, 3000, Range.atLeast(1), Importance.MEDIUM, "Most rows in one statement")
            .define("db.timezone", Type.STRING, "UTC", new TimeZoneName(), Importance.MEDIUM,
                    "Time zone of times that name none, such as 2026-03-01T10:11:12, where the column has one")
            .define("unavailable.value.placeholder", Type.STRING, "__debezium_unavailable_value", new ConfigDef.NonEmptyString(), Importance.LOW,
                    "What the capture puts where it has no value, as it is set there; such a column keeps what it has")
            .define("max.retries", Type.INT, 10, Range.atLeast(0), Importance.LOW, "How often a batch is tried again when the database is away")
            .define("retry.backoff.ms", Type.INT, 3000, Range.atLeast(0), Importance.LOW, "Pause before a batch is tried again, in ms");

    public SinkConfig(Map<String, String> properties) {
        super(DEFINITION, properties, false);
    }

    InsertMode insertMode() {
        return InsertMode.valueOf(getString("insert.mode").toUpperCase(Locale.ROOT));
    }

    KeyMode keyMode() {
        return KeyMode.valueOf(getString("pk.mode").toUpperCase(Locale.ROOT));
    }

    public Endpoint endpoint() {
        return new Endpoint(URL, getString(URL), getString("connection.user"), getPassword("connection.password").value());
    }

    /** A row that is replaced once more is the same; and whoever sets the group's offsets back to have rows written again gets that. */
    boolean isExactlyOnce() {
        return demandsExactlyOnce() || getString(DELIVERY).equals(AUTO) && insertMode() == InsertMode.INSERT;
    }

    /** Whether somebody asked for it, so that nothing less will do. */
    boolean demandsExactlyOnce() {
        return getString(DELIVERY).equals(EXACTLY_ONCE);
    }

    /** What is wrong between options that are right by themselves, by the option that it is about. */
    public Map<String, String> problems() {
        Map<String, String> problems = new HashMap<>();
        if (getBoolean("delete.enabled") && keyMode() != KeyMode.RECORD_KEY) {
            problems.put("delete.enabled", "delete.enabled=true needs pk.mode=record_key, since a deletion has nothing but its key");
        }
        if (insertMode() != InsertMode.INSERT && keyMode() == KeyMode.NONE) {
            problems.put("pk.mode", "insert.mode=" + getString("insert.mode") + " needs a key: set pk.mode to record_key, record_value or kafka");
        }
        return problems;
    }

    /** An address that nobody can read is refused before anything is started. */
    private static final class DatabaseUrl implements ConfigDef.Validator {

        @Override
        public void ensureValid(String name, Object value) {
            if (value != null && !new Endpoint(name, value.toString(), "", "").isReadable()) {
                throw new ConfigException(name + " must be like jdbc:postgresql://host:port/database, jdbc:mariadb://host:port/database or jdbc:sqlite:/path/to/file.db");
            }
        }

        @Override
        public String toString() {
            return "jdbc:postgresql://host:port/database, ...";
        }
    }
}
