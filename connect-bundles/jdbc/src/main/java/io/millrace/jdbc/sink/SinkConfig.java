package io.millrace.jdbc.sink;

import io.millrace.database.event.Unavailable;
import io.millrace.jdbc.driver.Endpoint;
import io.millrace.jdbc.form.EnumSetting;
import io.millrace.jdbc.form.TimeZoneValidator;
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

/** The sink's settings. Names and defaults follow those of the common JDBC sink connectors. */
public final class SinkConfig extends AbstractConfig {

    enum InsertMode {
        INSERT,
        UPSERT,
        UPDATE
    }

    enum KeyMode {
        NONE,
        KAFKA,
        RECORD_KEY,
        RECORD_VALUE
    }

    public static final String URL = "connection.url";
    public static final String DELIVERY = "delivery";
    static final String OFFSETS_TABLE = "offsets.table.name";
    static final String TRUNCATE = "truncate.enabled";
    static final String NUL_REPLACEMENT = "text.nul.replacement";
    /** The default name of the offsets table. */
    public static final String OFFSETS = "millrace_offsets";

    private static final String EXACTLY_ONCE = "exactly-once";
    private static final String AUTO = "auto";

    public static final ConfigDef DEFINITION = new ConfigDef()
            .define(
                    URL,
                    Type.STRING,
                    ConfigDef.NO_DEFAULT_VALUE,
                    new DatabaseUrl(),
                    Importance.HIGH,
                    "JDBC URL of the database: jdbc:postgresql://host:port/database,"
                            + " jdbc:mariadb://host:port/database, jdbc:sqlite:/path/to/file.db, ...")
            .define("connection.user", Type.STRING, "", Importance.HIGH, "User name")
            .define("connection.password", Type.PASSWORD, "", Importance.HIGH, "Password")
            .define(EnumSetting.define(
                    "insert.mode",
                    "insert",
                    List.of("insert", "upsert", "update"),
                    Importance.HIGH,
                    "insert adds rows, upsert inserts or updates by key, update changes only existing rows"))
            .define(EnumSetting.define(
                    "pk.mode",
                    "none",
                    List.of("none", "kafka", "record_key", "record_value"),
                    Importance.HIGH,
                    "Source of the key columns: none, kafka (topic, partition and offset), record_key or record_value"))
            .define(
                    "pk.fields",
                    Type.LIST,
                    List.of(),
                    Importance.MEDIUM,
                    "Key columns; if empty, all fields of the record's key")
            .define(
                    "table.name.format",
                    Type.STRING,
                    "${topic}",
                    Importance.MEDIUM,
                    "Name of the table; ${topic} is the record's topic")
            .define(
                    "fields.whitelist",
                    Type.LIST,
                    List.of(),
                    Importance.MEDIUM,
                    "Fields of the value to write; if empty, all fields")
            .define(
                    "auto.create",
                    Type.BOOLEAN,
                    false,
                    Importance.MEDIUM,
                    "Create a missing table from the record's schema")
            .define(
                    "auto.evolve",
                    Type.BOOLEAN,
                    false,
                    Importance.MEDIUM,
                    "Add missing columns from the record's schema")
            .define(
                    "delete.enabled",
                    Type.BOOLEAN,
                    false,
                    Importance.MEDIUM,
                    "A tombstone deletes its row; requires pk.mode=record_key")
            .define(
                    TRUNCATE,
                    Type.BOOLEAN,
                    false,
                    Importance.MEDIUM,
                    "A captured TRUNCATE deletes all rows of the topic's table; the CDC connector needs"
                            + " skipped.operations=none")
            .define(
                    NUL_REPLACEMENT,
                    Type.STRING,
                    null,
                    Importance.LOW,
                    "Replaces the character U+0000, which PostgreSQL cannot store, in strings; an empty value removes"
                            + " it")
            .define(EnumSetting.define(
                    DELIVERY,
                    AUTO,
                    List.of(AUTO, EXACTLY_ONCE, "at-least-once"),
                    Importance.MEDIUM,
                    "exactly-once stores the offsets in the database, in the transactions that write the rows;"
                            + " auto does so for insert.mode=insert, if the database permits it"))
            .define(
                    OFFSETS_TABLE,
                    Type.STRING,
                    OFFSETS,
                    new ConfigDef.NonEmptyString(),
                    Importance.LOW,
                    "Table that stores the offsets, as schema.table if it is not in the connection's schema; created"
                            + " if missing")
            .define(
                    "batch.size",
                    Type.INT,
                    3000,
                    Range.atLeast(1),
                    Importance.MEDIUM,
                    "Maximum number of rows per statement")
            .define(
                    "db.timezone",
                    Type.STRING,
                    "UTC",
                    new TimeZoneValidator(),
                    Importance.MEDIUM,
                    "Time zone assumed for values without one, such as 2026-03-01T10:11:12, in columns with a time"
                            + " zone")
            .define(
                    "unavailable.value.placeholder",
                    Type.STRING,
                    Unavailable.DEFAULT,
                    new ConfigDef.NonEmptyString(),
                    Importance.LOW,
                    "The CDC connector's placeholder for an unavailable value; must match its setting. Such a column"
                            + " keeps its current value")
            .define(
                    "max.retries",
                    Type.INT,
                    10,
                    Range.atLeast(0),
                    Importance.LOW,
                    "Maximum number of retries of a batch while the database is unavailable")
            .define(
                    "retry.backoff.ms",
                    Type.INT,
                    3000,
                    Range.atLeast(0),
                    Importance.LOW,
                    "Backoff before a batch is retried, in milliseconds");

    public SinkConfig(Map<String, String> properties) {
        super(DEFINITION, properties, false);
    }

    /** The connector of a SQL sink writes the rows of a view, under a name that SQL has already resolved. */
    private boolean isOfSqlSink() {
        return originals().containsKey("millrace.owner");
    }

    Unavailable unavailable() {
        return isOfSqlSink() ? Unavailable.NEVER : new Unavailable(getString("unavailable.value.placeholder"));
    }

    /** Kafka trims settings, but the name of a table may end in a space. */
    String tableNameFormat() {
        return isOfSqlSink() && originals().get("table.name.format") instanceof String exact
                ? exact
                : getString("table.name.format");
    }

    InsertMode insertMode() {
        return InsertMode.valueOf(getString("insert.mode").toUpperCase(Locale.ROOT));
    }

    KeyMode keyMode() {
        return KeyMode.valueOf(getString("pk.mode").toUpperCase(Locale.ROOT));
    }

    public Endpoint endpoint() {
        return new Endpoint(
                URL,
                getString(URL),
                getString("connection.user"),
                getPassword("connection.password").value());
    }

    /** {@code auto} covers only inserts: upserts and updates are idempotent, and rewinding the group rewrites rows. */
    boolean isExactlyOnce() {
        return requiresExactlyOnce() || getString(DELIVERY).equals(AUTO) && insertMode() == InsertMode.INSERT;
    }

    /** Whether exactly-once was set explicitly, which rules out a fallback to at-least-once. */
    boolean requiresExactlyOnce() {
        return getString(DELIVERY).equals(EXACTLY_ONCE);
    }

    /** Returns the conflicts between individually valid settings, by setting name. */
    public Map<String, String> problems() {
        Map<String, String> problems = new HashMap<>();
        if (getBoolean("delete.enabled") && keyMode() != KeyMode.RECORD_KEY) {
            problems.put(
                    "delete.enabled",
                    "delete.enabled=true needs pk.mode=record_key, because a tombstone has only a key");
        }
        if (insertMode() != InsertMode.INSERT && keyMode() == KeyMode.NONE) {
            problems.put(
                    "pk.mode",
                    "insert.mode=" + getString("insert.mode")
                            + " needs a key: set pk.mode to record_key, record_value or kafka");
        }
        return problems;
    }

    /** Rejects a malformed URL before anything starts. */
    private static final class DatabaseUrl implements ConfigDef.Validator {

        @Override
        public void ensureValid(String name, Object value) {
            if (value != null && !new Endpoint(name, value.toString(), "", "").isWellFormed()) {
                throw new ConfigException(name
                        + " must have the form jdbc:postgresql://host:port/database,"
                        + " jdbc:mariadb://host:port/database or jdbc:sqlite:/path/to/file.db");
            }
        }

        @Override
        public String toString() {
            return "jdbc:postgresql://host:port/database, ...";
        }
    }
}
