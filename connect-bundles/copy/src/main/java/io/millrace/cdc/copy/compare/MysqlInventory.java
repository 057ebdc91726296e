package io.millrace.cdc.copy.compare;

import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads an {@link Inventory} from the information schema of MariaDB or MySQL. */
final class MysqlInventory {
    private static final String NAME = "`(?:[^`]++|``)*+`";
    private static final String TEXT = "(?:" + NAME + "|'(?:[^'\\\\]++|\\\\.)*+'|(?! CHECK \\()[^\n`'])*+";
    private static final String NAMES = "\\(((?:" + NAME + "|, )++)\\)";
    private static final Pattern CHECK =
            Pattern.compile("\n  (?:CONSTRAINT )?(" + NAME + ")" + TEXT + " CHECK (" + TEXT + ")");
    private static final Pattern FOREIGN_KEY = Pattern.compile("\n  CONSTRAINT (" + NAME + ") FOREIGN KEY " + NAMES
            + " REFERENCES ((?:" + NAME + "\\.?)++) " + NAMES + "(.*)");
    private static final Pattern OPTION = Pattern.compile("`?(\\w+)`?=(\\S+)");
    private static final Pattern ON_UPDATE = Pattern.compile("ON UPDATE \\S+");

    /** A row whose columns differ between the servers and their versions. */
    private record Row(Map<String, String> values) {
        String get(String column) {
            return Objects.requireNonNullElse(values.get(column), "");
        }

        String join(String columns) {
            return Stream.of(columns.split(" "))
                    .map(this::get)
                    .filter(value -> !value.isEmpty())
                    .collect(Collectors.joining(" "));
        }
    }

    private final Sql sql;
    private final Inventory inventory;

    private MysqlInventory(Sql sql, Engine engine) {
        this.sql = sql;
        this.inventory = new Inventory(engine);
    }

    static Inventory read(Sql sql, Engine engine) throws SQLException {
        MysqlInventory reader = new MysqlInventory(sql, engine);
        Inventory inventory = reader.inventory;
        if (engine == Engine.MYSQL) {
            sql.execute("SET information_schema_stats_expiry = 0");
        }
        inventory.database = sql.text("SELECT database()");
        inventory.version = sql.text("SELECT substring_index(version(), '-', 1)");
        inventory.user = sql.text("SELECT current_user()");
        inventory.collation =
                reader.rows("schemata", "schema_name", "1").getFirst().get("default_collation_name");
        inventory.hiddenKinds = new Visibility(sql).hiddenKinds();
        reader.readTables();
        reader.readColumns();
        reader.readIndexes();
        reader.readPrograms();
        if (!inventory.hiddenKinds.contains("PRIVILEGES")) {
            reader.readPrivileges();
        }
        inventory.items.removeIf(item -> item.name().startsWith("millrace_copy_"));
        return inventory;
    }

    private List<Row> rows(String view, String schemaColumn, String order) throws SQLException {
        return query("SELECT * FROM information_schema." + view + " WHERE " + schemaColumn + " = database() ORDER BY "
                + order);
    }

    /** Returns no rows for a table that has just been dropped, or that the user may not read. */
    private List<Row> query(String query) throws SQLException {
        try {
            return sql.list(query, row -> {
                Map<String, String> values = new HashMap<>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    values.put(row.getMetaData().getColumnLabel(i).toLowerCase(Locale.ROOT), row.getString(i));
                }
                return new Row(values);
            });
        } catch (SQLException e) {
            if (e.getErrorCode() == 1146 || e.getErrorCode() == 1142) {
                return List.of();
            }
            throw e;
        }
    }

    private Inventory.Table table(Row row) {
        return inventory.table("", row.get("table_name"));
    }

    private void readTables() throws SQLException {
        for (Row row : rows("tables", "table_schema", "table_name")) {
            String name = row.get("table_name");
            if (row.get("table_type").equals("SEQUENCE")) {
                for (Row state : query("SELECT * FROM " + inventory.engine.quote(name))) {
                    String options =
                            state.join("minimum_value maximum_value start_value increment cache_size cycle_option")
                                    + " " + row.get("table_comment");
                    inventory.items.add(new Inventory.Item(
                            "SEQUENCE",
                            name,
                            null,
                            Map.of("options", options, "next value", state.get("next_not_cached_value"))));
                }
            } else if (!row.get("table_type").equals("VIEW") && !name.matches("(?s)millrace_(copy|dropped)_.*")) {
                Inventory.Table table = new Inventory.Table();
                inventory.tables.put(new TableName("", name), table);
                table.properties.put(
                        Inventory.STORAGE, row.join("engine table_type").replace("InnoDB BASE TABLE", ""));
                table.properties.put("collation", row.get("table_collation"));
                table.properties.put("option COMMENT", row.get("table_comment"));
                OPTION.matcher(row.get("create_options").toUpperCase(Locale.ROOT))
                        .results()
                        .forEach(option -> table.properties.put(
                                "option " + option.group(1), option.group(2).replaceAll("['\"]", "")));
                table.properties.remove("option ENCRYPTION", "N");
                table.nextValue =
                        row.get("auto_increment").isEmpty() ? null : new BigInteger(row.get("auto_increment"));
                query("SHOW CREATE TABLE " + inventory.engine.quote(name))
                        .forEach(shown -> readConstraints(table, shown.get("create table")));
            }
        }
        for (Row row : rows(
                "partitions",
                "partition_name IS NOT NULL AND table_schema",
                "partition_ordinal_position, subpartition_ordinal_position")) {
            String partition = row.join("partition_name subpartition_name partition_method partition_expression"
                    + " subpartition_method subpartition_expression partition_description partition_comment");
            table(row).properties.merge("partitioning", partition + "; ", String::concat);
        }
    }

    /** MariaDB's information schema hides constraints from a user who may only read. */
    private static void readConstraints(Inventory.Table table, String statement) {
        CHECK.matcher(statement)
                .results()
                .forEach(check -> table.checks.merge(
                        names(check.group(1)).getFirst(), check.group(2).replaceFirst(",$", ""), String::concat));
        FOREIGN_KEY.matcher(statement).results().forEach(key -> {
            List<String> referenced = names(key.group(3));
            table.foreignKeys.add(new Inventory.ForeignKey(
                    names(key.group(1)).getFirst(),
                    names(key.group(2)),
                    new TableName(referenced.size() > 1 ? referenced.getFirst() : "", referenced.getLast()),
                    names(key.group(4)),
                    Inventory.actions(key.group(5))));
        });
    }

    private static List<String> names(String text) {
        return Pattern.compile(NAME)
                .matcher(text)
                .results()
                .map(name -> text.substring(name.start() + 1, name.end() - 1).replace("``", "`"))
                .toList();
    }

    private void readColumns() throws SQLException {
        for (Row row : rows("columns", "table_schema", "ordinal_position")) {
            String extra = row.get("extra").toUpperCase(Locale.ROOT).replace(",", "");
            String expression = unescaped(row.get("generation_expression"));
            Inventory.Column column = new Inventory.Column(
                    row.get("column_name"),
                    row.get("column_type"),
                    row.get("collation_name"),
                    row.get("is_nullable").equals("NO"),
                    defaultValue(row, extra),
                    expression.isEmpty() ? "" : expression + (extra.contains("VIRTUAL") ? " VIRTUAL" : " STORED"),
                    extra.contains("AUTO_INCREMENT"),
                    ON_UPDATE
                            .matcher(extra)
                            .results()
                            .map(MatchResult::group)
                            .findFirst()
                            .orElse(""),
                    (extra.contains("INVISIBLE") ? "INVISIBLE " : "")
                            + (row.get("column_comment").isEmpty() ? "" : "COMMENT " + row.get("column_comment")));
            table(row).columns.add(column);
            if (!row.get("srs_id").isEmpty()) {
                table(row).properties.put("SRID of " + column.name(), row.get("srs_id"));
            }
        }
    }

    /** Returns an expression, as MariaDB does. MySQL shows a constant without quotes. */
    private String defaultValue(Row column, String extra) throws SQLException {
        String shown = column.values().get("column_default");
        if (shown == null || (inventory.engine == Engine.MARIADB && shown.equals("NULL"))) {
            return "";
        }
        if (inventory.engine == Engine.MYSQL && column.get("data_type").equals("timestamp") && shown.matches("\\d.*")) {
            // The information schema has it in the time zone of the session that created the table.
            shown = printedDefault(column, "'([^']+)'").findFirst().orElse(shown);
        }
        String hex = shown.contains("?") || shown.startsWith("0x") ? storedDefault(column, shown) : null;
        if (hex != null) {
            return inventory.engine.literal(
                    column.get("collation_name").isEmpty()
                            ? hex
                            : new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8));
        }
        return inventory.engine == Engine.MARIADB
                        || extra.contains("DEFAULT_GENERATED")
                        || column.get("data_type").matches(".*int|decimal|float|double|bit|year")
                ? unescaped(shown)
                : inventory.engine.literal(shown);
    }

    /**
     * The information schema replaces what utf8mb3 lacks with {@code ?}, and MySQL's ends a value at a zero byte.
     *
     * @return a binary or UTF-8 constant in hex; null for any other default
     */
    private String storedDefault(Row column, String shown) throws SQLException {
        String name = inventory.engine.quote(column.get("column_name"));
        String table = inventory.engine.quote(column.get("table_name"));
        if (!column.get("collation_name").matches("|utf8.*")
                || !inventory.tables.containsKey(new TableName("", column.get("table_name")))) {
            return null;
        }
        Stream<String> values = Stream.empty();
        if (inventory.engine == Engine.MYSQL) {
            values = printedDefault(column, "0x(\\w+)");
        } else if (shown.matches("'(?:[^']++|'')*+'")) {
            values = query("SELECT hex(DEFAULT(t." + name + ")) AS hex FROM (SELECT 1) one LEFT JOIN (SELECT " + name
                            + " FROM " + table + " LIMIT 0) t ON true")
                    .stream()
                    .map(row -> row.get("hex"));
        }
        return values.findFirst().orElse(null);
    }

    private Stream<String> printedDefault(Row column, String value) throws SQLException {
        Pattern printed = Pattern.compile("\n  " + Pattern.quote(inventory.engine.quote(column.get("column_name")))
                + " [^'\n]*? DEFAULT " + value);
        return query("SHOW CREATE TABLE " + inventory.engine.quote(column.get("table_name"))).stream()
                .flatMap(row -> printed.matcher(row.get("create table")).results())
                .map(found -> found.group(1));
    }

    private String unescaped(String expression) {
        return inventory.engine == Engine.MYSQL ? expression.replaceAll("\\\\([\\\\'])", "$1") : expression;
    }

    private void readIndexes() throws SQLException {
        for (Row row : rows("statistics", "table_schema", "seq_in_index")) {
            String name = row.get("index_name");
            boolean primary = name.equals("PRIMARY");
            boolean invisible =
                    row.get("ignored").equals("YES") || row.get("is_visible").equals("NO");
            Inventory.Index first = new Inventory.Index(
                    (primary ? "constraint " : "index ") + name,
                    primary ? "PRIMARY KEY" : row.get("non_unique").equals("0") ? "UNIQUE" : "INDEX",
                    new ArrayList<>(),
                    new ArrayList<>(List.of(row.join("index_type index_comment") + (invisible ? " INVISIBLE" : ""))));
            Inventory.Index index = table(row).indexes.computeIfAbsent(name, _ -> first);
            boolean whole =
                    row.get("sub_part").isEmpty() || row.get("index_type").equals("SPATIAL");
            index.columns().add(row.get("column_name") + Spelling.withoutIntroducers(unescaped(row.get("expression"))));
            index.details()
                    .add((whole ? "whole" : "prefix " + row.get("sub_part"))
                            + (row.get("collation").equals("D") ? " DESC" : ""));
        }
    }

    private void readPrograms() throws SQLException {
        for (Row row : rows("views", "table_schema", "table_name")) {
            add("VIEW", row.get("table_name"), row, "view_definition", "check_option security_type")
                    .put("algorithm", row.values().get("algorithm"));
        }
        Map<String, String> parameters = new HashMap<>();
        for (Row row : rows("parameters", "specific_schema", "ordinal_position")) {
            parameters.merge(
                    row.join("routine_type specific_name"),
                    row.join("parameter_mode parameter_name dtd_identifier") + "; ",
                    String::concat);
        }
        for (Row row : rows("routines", "routine_schema", "routine_name")) {
            String list = parameters.getOrDefault(row.join("routine_type routine_name"), "");
            String options = "is_deterministic sql_data_access security_type routine_comment";
            add(row.get("routine_type"), row.get("routine_name"), row, "routine_definition", options)
                    .put("parameters", row.get("routine_definition").isEmpty() ? null : list);
        }
        for (Row row : rows("triggers", "event_object_schema", "action_order, trigger_name")) {
            add("TRIGGER", row.get("trigger_name"), row, "action_statement", "action_timing event_manipulation");
        }
        for (Row row : rows("events", "event_schema", "event_name")) {
            add(
                    "EVENT",
                    row.get("event_name"),
                    row,
                    "event_definition",
                    "time_zone execute_at interval_value interval_field starts ends status on_completion event_comment");
        }
    }

    private Map<String, String> add(String kind, String name, Row row, String body, String options) {
        Map<String, String> properties = new HashMap<>(
                Map.of("options", row.join(options), "definer", row.get("definer"), "sql_mode", row.get("sql_mode")));
        properties.put("definition", row.get(body).isEmpty() ? null : row.get(body));
        inventory.items.add(new Inventory.Item(
                kind,
                name,
                kind.equals("TRIGGER") ? new TableName("", row.get("event_object_table")) : null,
                properties));
        return properties;
    }

    private void readPrivileges() throws SQLException {
        Map<String, Inventory.Item> grants = new TreeMap<>();
        for (String view : List.of("schema_privileges", "table_privileges", "column_privileges")) {
            for (Row row : rows(view, "CAST(replace(table_schema, '\\\\', '') AS BINARY)", "1")) {
                String table = row.get("table_name");
                Map<String, String> held = grant(
                        grants,
                        row.get("grantee").replaceAll("^'|'$", "").replace("'@'", "@"),
                        table.isEmpty() ? "the database" : "table " + table,
                        table.isEmpty() ? null : new TableName("", table));
                held.put(row.join("privilege_type column_name"), "granted");
                if (row.get("is_grantable").equals("YES")) {
                    held.put("GRANT OPTION", "granted");
                }
            }
        }
        for (Row row : query("SELECT * FROM mysql.procs_priv WHERE db = database()")) {
            String routine = row.get("routine_type").toLowerCase(Locale.ROOT) + " " + row.get("routine_name");
            for (String privilege :
                    row.get("proc_priv").toUpperCase(Locale.ROOT).split(",", -1)) {
                grant(grants, row.get("user") + "@" + row.get("host"), routine, null)
                        .put(privilege, "granted");
            }
        }
        inventory.items.addAll(grants.values());
    }

    /** A role has no host on MariaDB, and any host on MySQL. */
    private static Map<String, String> grant(
            Map<String, Inventory.Item> grants, String account, String scope, TableName table) {
        return grants.computeIfAbsent(
                        "of " + account.replaceFirst("@$", "@%") + " on " + scope,
                        name -> new Inventory.Item("PRIVILEGES", name, table, new HashMap<>()))
                .properties();
    }
}
