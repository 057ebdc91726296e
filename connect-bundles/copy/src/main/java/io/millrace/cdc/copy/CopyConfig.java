package io.millrace.cdc.copy;

import io.millrace.cdc.copy.apply.CopySettings;
import io.millrace.cdc.copy.database.Database;
import io.millrace.cdc.copy.mysql.MysqlDatabase;
import io.millrace.cdc.copy.plan.Mask;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.postgres.PostgresDatabase;
import io.millrace.database.plugin.Cluster;
import io.millrace.database.sql.Digest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** A copy's connector configuration. Error messages omit URLs, because they may contain a password. */
record CopyConfig(String name, CopySettings settings, long retentionMs) {

    static final String SOURCE = "source";
    static final String ROLE = "copy.task";
    static final ConfigDef DEFINITION = new ConfigDef()
            .define(
                    SOURCE,
                    Type.PASSWORD,
                    Importance.HIGH,
                    "The database to copy: postgresql://, mariadb:// or mysql://user:password@host:port/database.")
            .define("target", Type.PASSWORD, Importance.HIGH, "The database that receives the copy, in the same form.")
            .define(
                    "tables",
                    Type.LIST,
                    "",
                    Importance.MEDIUM,
                    "The tables to copy, as name or schema.name, where * is a wildcard. All by default.")
            .define("exclude.tables", Type.LIST, "", Importance.MEDIUM, "Tables to exclude, in the same form.")
            .define(
                    "rename",
                    Type.LIST,
                    "",
                    Importance.MEDIUM,
                    "Names in the target: table=name, table=schema.name or schema.*=schema.*.")
            .define("exclude.columns", Type.LIST, "", Importance.MEDIUM, "Columns to exclude: table.column.")
            .define(
                    "mask.columns",
                    Type.LIST,
                    "",
                    Importance.MEDIUM,
                    "Columns whose values are replaced: table.column=null, =redact or =hash. =keep copies a column"
                            + " that has the name of a masked one.")
            .define("mask.secret", Type.PASSWORD, "", Importance.MEDIUM, "The HMAC key for columns masked with hash.")
            .define(
                    "on.drop",
                    Type.STRING,
                    "keep",
                    ConfigDef.ValidString.in("keep", "drop"),
                    Importance.MEDIUM,
                    "Whether the target keeps the data of dropped tables and columns in archive tables.")
            .define(
                    "on.invalid.value",
                    Type.STRING,
                    "reject",
                    ConfigDef.ValidString.in("reject", "replace"),
                    Importance.LOW,
                    "For dates and characters that the target cannot store: reject the row, or write NULL for the date"
                            + " and remove or replace the characters.")
            .define(
                    "replace",
                    Type.BOOLEAN,
                    false,
                    Importance.LOW,
                    "Whether to replace tables that already exist in the target; on.drop applies to their rows.")
            .define(
                    "set.replica.identity",
                    Type.BOOLEAN,
                    false,
                    Importance.LOW,
                    "Whether tables of a PostgreSQL source that have no usable key are altered to REPLICA IDENTITY"
                            + " FULL.")
            .define(
                    "snapshot.threads",
                    Type.INT,
                    2,
                    ConfigDef.Range.between(1, 16),
                    Importance.LOW,
                    "The number of snapshots that run in parallel.")
            .define(
                    "retention.ms",
                    Type.LONG,
                    Duration.ofDays(7).toMillis(),
                    ConfigDef.Range.atLeast(1_000),
                    Importance.LOW,
                    "The retention time of the copy's topic. A target that falls further behind gets new snapshots.");

    private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";
    /** The runtime's settings that a copy depends on. */
    private static final Map<String, String> FIXED =
            Map.of("tasks.max", "2", "key.converter", BYTES, "value.converter", BYTES);

    private static final Set<String> RUNTIME = Set.of(
            "name",
            "connector.class",
            "connector.plugin.version",
            "task.class",
            "config.action.reload",
            "exactly.once.support",
            "millrace.hide.passwords",
            ROLE);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,99}");

    /** @throws ConfigException naming the setting */
    static CopyConfig of(Map<String, String> properties) {
        String name = properties.getOrDefault("name", "");
        if (!NAME.matcher(name).matches()) {
            throw new ConfigException(
                    "a copy's name must have 1 to 100 letters, digits, - or _, and start with a letter or digit");
        }
        properties.forEach((key, value) -> {
            if (FIXED.containsKey(key)
                    ? !FIXED.get(key).equals(value)
                    : !DEFINITION.names().contains(key)
                            && !RUNTIME.contains(key)
                            && !key.startsWith("header.converter")) {
                throw new ConfigException(
                        "a copy has no setting " + key + "; its settings are " + String.join(", ", DEFINITION.names()));
            }
        });
        AbstractConfig config = new AbstractConfig(DEFINITION, properties, false);
        Rules rules = new Rules(
                config.getList("tables"),
                config.getList("exclude.tables"),
                renames(config),
                columnRules(config),
                config.getString("on.invalid.value").equals("replace"));
        String readable = name.toLowerCase(Locale.ROOT).replace('-', '_');
        String id = "millrace_copy_" + readable.substring(0, Math.min(readable.length(), 36)) + "_"
                + Digest.of(Cluster.id() + "\n" + name).substring(0, 12);
        return new CopyConfig(
                name,
                new CopySettings(
                        id,
                        database(config, SOURCE),
                        database(config, "target"),
                        rules,
                        config.getString("on.drop").equals("keep"),
                        config.getBoolean("replace"),
                        config.getInt("snapshot.threads")),
                config.getLong("retention.ms"));
    }

    String topic() {
        return topic(name);
    }

    static String topic(String name) {
        return "millrace-copy-" + name;
    }

    private static Database database(AbstractConfig config, String key) {
        String url =
                config.getPassword(key) == null ? "" : config.getPassword(key).value();
        try {
            if (url.startsWith("postgresql://") || url.startsWith("postgres://")) {
                return new PostgresDatabase(url, config.getBoolean("set.replica.identity"));
            } else if (url.startsWith("mariadb://") || url.startsWith("mysql://")) {
                return new MysqlDatabase(url);
            }
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage().replace("database.url", key));
        }
        throw new ConfigException(key
                + " must start with postgresql://, mariadb:// or mysql://, followed by"
                + " user:password@host:port/database");
    }

    private static Map<String, String> renames(AbstractConfig config) {
        Map<String, String> renames = new LinkedHashMap<>();
        for (String entry : config.getList("rename")) {
            if (!entry.matches("[^=*]+=[^=*.]+(\\.[^=*]+)?|([^=*]+\\.)?\\*=[^=*]+\\.\\*")
                    || renames.put(entry.split("=")[0], entry.split("=")[1]) != null) {
                throw new ConfigException(
                        "rename",
                        entry,
                        "write table=name, table=schema.name or schema.*=schema.*, once for each table");
            }
        }
        return renames;
    }

    private static List<Rules.ColumnRule> columnRules(AbstractConfig config) {
        String secret = config.getPassword("mask.secret") == null
                ? ""
                : config.getPassword("mask.secret").value();
        List<Rules.ColumnRule> rules = new ArrayList<>();
        for (String entry : config.getList("mask.columns")) {
            if (!entry.matches(".+=(null|redact|hash|keep)")) {
                throw new ConfigException("mask.columns", entry, "write table.column=null, =redact, =hash or =keep");
            }
            String mask = entry.substring(entry.lastIndexOf('=') + 1);
            Mask.Kind kind = mask.equals("keep") ? Mask.Kind.NONE : Mask.Kind.valueOf(mask.toUpperCase(Locale.ROOT));
            if (kind == Mask.Kind.HASH && secret.isEmpty()) {
                throw new ConfigException(
                        "masking with hash requires mask.secret, because unkeyed hashes can be reversed by guessing;"
                                + " set mask.secret");
            }
            rules.add(columnRule("mask.columns", entry.substring(0, entry.lastIndexOf('=')), new Mask(kind, secret)));
        }
        config.getList("exclude.columns")
                .forEach(entry -> rules.add(columnRule("exclude.columns", entry, new Mask(Mask.Kind.EXCLUDE, ""))));
        return rules;
    }

    private static Rules.ColumnRule columnRule(String key, String column, Mask mask) {
        int dot = column.lastIndexOf('.');
        if (dot <= 0 || dot == column.length() - 1) {
            throw new ConfigException(key, column, "name the column as table.column or schema.table.column");
        }
        if (column.startsWith("*.") && mask.kind() != Mask.Kind.NONE) {
            throw new ConfigException(key, column, "name the table; only *.column=keep may use a wildcard");
        }
        return new Rules.ColumnRule(column.substring(0, dot), column.substring(dot + 1), mask);
    }
}
