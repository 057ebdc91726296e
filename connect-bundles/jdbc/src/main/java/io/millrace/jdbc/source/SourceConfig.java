package io.millrace.jdbc.source;

import io.millrace.jdbc.form.EnumSetting;
import io.millrace.jdbc.form.TimeZoneValidator;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** The source's settings. Names follow those of the common JDBC source connectors. */
public final class SourceConfig extends AbstractConfig {

    /** How new rows are detected. */
    enum Mode {
        BULK,
        INCREMENTING,
        TIMESTAMP,
        TIMESTAMP_INCREMENTING;

        boolean usesTimestamp() {
            return this == TIMESTAMP || this == TIMESTAMP_INCREMENTING;
        }

        boolean usesIncrementing() {
            return this == INCREMENTING || this == TIMESTAMP_INCREMENTING;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '+');
        }
    }

    /** Internal: the tables that the connector assigns to one task. */
    public static final String TABLES = "millrace.tables";

    public static final String URL = "connection.url";
    static final String MODE = "mode";
    static final String INCREMENTING_COLUMN = "incrementing.column.name";
    static final String TIMESTAMP_COLUMNS = "timestamp.column.name";
    static final String QUERY = "query";
    static final String WHITELIST = "table.whitelist";
    static final String BLACKLIST = "table.blacklist";
    static final String INCLUDE = "table.include.list";
    static final String EXCLUDE = "table.exclude.list";
    static final String PREFIX = "topic.prefix";
    static final String RANGES = "ranges.per.table";
    static final String COMMIT_DELAY = "commit.delay.interval.ms";

    public static final ConfigDef DEFINITION = new ConfigDef()
            .define(
                    URL,
                    Type.STRING,
                    ConfigDef.NO_DEFAULT_VALUE,
                    Importance.HIGH,
                    "JDBC URL of the database: jdbc:postgresql://host:port/database")
            .define("connection.user", Type.STRING, "", Importance.HIGH, "User name")
            .define("connection.password", Type.PASSWORD, "", Importance.HIGH, "Password")
            .define(EnumSetting.define(
                    MODE,
                    ConfigDef.NO_DEFAULT_VALUE,
                    Arrays.stream(Mode.values()).map(Mode::toString).toList(),
                    new ModeValidator(),
                    Importance.HIGH,
                    "Which rows each poll reads: those with a higher id (incrementing), a later timestamp"
                            + " (timestamp), either (timestamp+incrementing), or all rows (bulk)"))
            .define(
                    PREFIX,
                    Type.STRING,
                    ConfigDef.NO_DEFAULT_VALUE,
                    Importance.HIGH,
                    "Prefix that is prepended to a table's name to form its topic; for a query, the full topic name")
            .define(
                    INCREMENTING_COLUMN,
                    Type.STRING,
                    "",
                    Importance.MEDIUM,
                    "Numeric column that increases with each row; if empty, the primary key")
            .define(
                    "incrementing.initial",
                    Type.LONG,
                    null,
                    Importance.LOW,
                    "Start after this value; if unset, start with the first row")
            .define(
                    TIMESTAMP_COLUMNS,
                    Type.LIST,
                    List.of(),
                    Importance.MEDIUM,
                    "Column with the time of a row's last change; if several are listed, the first that is not NULL is"
                            + " used")
            .define(
                    "timestamp.initial",
                    Type.LONG,
                    null,
                    Importance.LOW,
                    "Start after this time, in epoch milliseconds; -1 for now; if unset, start with the first row")
            .define("timestamp.initial.ms", Type.LONG, null, Importance.LOW, "Alias of timestamp.initial")
            .define(
                    "timestamp.delay.interval.ms",
                    Type.LONG,
                    0L,
                    Range.atLeast(0),
                    Importance.LOW,
                    "Delay before new rows are read, to allow for writers whose clocks are behind")
            .define(
                    COMMIT_DELAY,
                    Type.LONG,
                    5_000L,
                    Range.atLeast(0),
                    Importance.MEDIUM,
                    "For databases that do not expose open transactions: how long new rows wait for earlier ones to"
                            + " commit; no transaction may take longer")
            .define(
                    "validate.non.null",
                    Type.BOOLEAN,
                    true,
                    Importance.LOW,
                    "Reject a nullable incrementing or timestamp column, because rows with NULL in it would never be"
                            + " read")
            .define(QUERY, Type.STRING, "", Importance.MEDIUM, "Read this SELECT instead of tables")
            .define(
                    WHITELIST,
                    Type.LIST,
                    List.of(),
                    Importance.MEDIUM,
                    "Tables to read, as table or schema.table; if empty, all tables")
            .define(BLACKLIST, Type.LIST, List.of(), Importance.MEDIUM, "Tables to exclude")
            .define(
                    INCLUDE,
                    Type.LIST,
                    List.of(),
                    new RegexListValidator(),
                    Importance.MEDIUM,
                    "Regular expressions for the schema.table of tables to read")
            .define(
                    EXCLUDE,
                    Type.LIST,
                    List.of(),
                    new RegexListValidator(),
                    Importance.MEDIUM,
                    "Regular expressions for the schema.table of tables to exclude")
            .define(
                    "table.types",
                    Type.LIST,
                    List.of("TABLE"),
                    Importance.LOW,
                    "Table types to read: TABLE, VIEW, MATERIALIZED VIEW, FOREIGN TABLE, or the database's own type"
                            + " names")
            .define(
                    "schema.pattern",
                    Type.STRING,
                    null,
                    Importance.LOW,
                    "Pattern for the schemas whose tables are read, where % matches any characters; if empty, all"
                            + " schemas")
            .define(
                    "catalog.pattern",
                    Type.STRING,
                    null,
                    Importance.LOW,
                    "Catalog whose tables are read, for databases that have several")
            .define(
                    "table.poll.interval.ms",
                    Type.LONG,
                    10_000L,
                    Range.atLeast(100),
                    Importance.LOW,
                    "Interval between checks for new tables")
            .define(
                    "poll.interval.ms",
                    Type.LONG,
                    5_000L,
                    Range.atLeast(1),
                    Importance.MEDIUM,
                    "Interval between polls of a table that had no new rows")
            .define(
                    "batch.max.rows",
                    Type.INT,
                    1_000,
                    Range.between(1, 1_000_000),
                    Importance.MEDIUM,
                    "Maximum number of rows of one table per transaction")
            .define(
                    RANGES,
                    Type.INT,
                    2,
                    Range.between(0, 64),
                    Importance.LOW,
                    "Number of key ranges of a large table that are read in parallel, each on its own connection; 0"
                            + " reads pages sequentially")
            .define(
                    "db.timezone",
                    Type.STRING,
                    "UTC",
                    new TimeZoneValidator(),
                    Importance.LOW,
                    "Time zone assumed for columns without a time zone");

    public SourceConfig(Map<String, String> properties) {
        super(DEFINITION, properties, false);
    }

    Mode mode() {
        return mode(getString(MODE));
    }

    private static Mode mode(String name) {
        return Arrays.stream(Mode.values())
                .filter(mode -> mode.toString().equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    /** @return the conflicts between settings, by setting name */
    public Map<String, String> problems() {
        Map<String, String> problems = new HashMap<>();
        if (mode().usesTimestamp() && getList(TIMESTAMP_COLUMNS).isEmpty()) {
            problems.put(
                    TIMESTAMP_COLUMNS, "mode=" + mode() + " needs the column with the time of a row's last change");
        }
        if (hasQuery()) {
            Stream.of(WHITELIST, BLACKLIST, INCLUDE, EXCLUDE)
                    .filter(setting -> !getList(setting).isEmpty())
                    .forEach(setting -> problems.put(
                            setting,
                            "a query cannot be combined with a table filter; remove " + setting + " or " + QUERY));
            if (getString(PREFIX).isEmpty()) {
                problems.put(PREFIX, "a query writes to the topic named by " + PREFIX + ", which is empty; set it");
            }
            if (mode().usesIncrementing() && getString(INCREMENTING_COLUMN).isEmpty()) {
                problems.put(
                        INCREMENTING_COLUMN,
                        "mode=" + mode() + " with a query needs the name of the incrementing column");
            }
        }
        return problems;
    }

    public boolean hasQuery() {
        return !query().isEmpty();
    }

    /** Returns the query without a trailing semicolon. */
    String query() {
        return getString(QUERY).strip().replaceFirst("[;\\s]+$", "");
    }

    public String url() {
        return getString(URL);
    }

    public String user() {
        return getString("connection.user");
    }

    public String password() {
        return getPassword("connection.password").value();
    }

    ZoneId zone() {
        return ZoneId.of(getString("db.timezone"));
    }

    private static final class ModeValidator implements ConfigDef.Validator {

        @Override
        public void ensureValid(String name, Object value) {
            if (value != null && mode(value.toString()) == null) {
                throw new ConfigException(name, value, "it must be " + this);
            }
        }

        @Override
        public String toString() {
            return "bulk, incrementing, timestamp or timestamp+incrementing";
        }
    }

    private static final class RegexListValidator implements ConfigDef.Validator {

        @Override
        public void ensureValid(String name, Object value) {
            for (Object pattern : (List<?>) value) {
                try {
                    Pattern.compile(pattern.toString());
                } catch (PatternSyntaxException e) {
                    throw new ConfigException(name, pattern, "invalid regular expression: " + e.getDescription());
                }
            }
        }

        @Override
        public String toString() {
            return "public[.]order.*";
        }
    }
}
