package io.millrace.sql.database;

import io.millrace.database.mysql.MysqlServer;
import io.millrace.database.mysql.MysqlTable;
import io.millrace.sql.format.ConnectTypes;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.apache.kafka.common.utils.Utils;

/**
 * The MariaDB or MySQL database of a source. Its catalog has no ids that survive a rename, so tables and columns are
 * known by their names, and each added or redefined column needs a snapshot.
 */
final class MysqlSource implements SourceServer {

    private static final String COLUMNS =
            "SELECT table_name, column_name, column_type, is_nullable = 'YES', column_key = 'PRI' FROM information_schema.columns WHERE table_schema = database() ORDER BY ordinal_position";
    private static final String CASCADES =
            "SELECT table_name FROM information_schema.referential_constraints WHERE constraint_schema = database() AND concat(update_rule, delete_rule) REGEXP 'CASCADE|SET'";

    private record Described(TableLayout.Field field, boolean inKey) {}

    private final Database database;
    private final Database.Link link;

    MysqlSource(Database database) {
        this.database = database;
        this.link = new Database.Link(database);
    }

    @Override
    public List<TableLayout> tables() {
        return link.use(sql -> {
            Map<String, List<Described>> columns = new HashMap<>();
            sql.each(
                    COLUMNS,
                    row -> columns.computeIfAbsent(row.getString(1), _ -> new ArrayList<>())
                            .add(new Described(
                                    field(row.getString(2), row.getString(3), row.getBoolean(4)), row.getBoolean(5))));
            List<String> cascading = sql.texts(CASCADES);
            return MysqlTable.list(sql, MysqlTable.OWN_DATABASE).stream()
                    .filter(table -> !table.name().equals("millrace_offsets") && columns.containsKey(table.name()))
                    .map(table -> layout(table, columns.get(table.name()), cascading.contains(table.name())))
                    .toList();
        });
    }

    private static TableLayout.Field field(String name, String declared, boolean nullable) {
        SqlType type = RecordField.named(name) == null ? MysqlTypes.of(declared) : null;
        String encoding = declared.startsWith("tinyint")
                ? ConnectTypes.TINYINT
                : declared.equals("json") ? ConnectTypes.JSON : null;
        return new TableLayout.Field(
                id(name),
                name,
                type,
                nullable,
                encoding,
                id(declared + nullable),
                null,
                type == null ? "(" + declared + ") is left out, because its type or name is not supported" : null);
    }

    private static TableLayout layout(MysqlTable table, List<Described> columns, boolean cascading) {
        List<TableLayout.Field> fields = Exprs.map(columns, Described::field);
        List<TableLayout.Field> key =
                columns.stream().filter(Described::inKey).map(Described::field).toList();
        String obstacle = null;
        if (key.isEmpty() || key.stream().anyMatch(field -> field.type() == null)) {
            obstacle = "it has no primary key, or one with a column that is left out";
        } else if (cascading) {
            obstacle = "it has a foreign key with CASCADE or SET NULL, whose changes the binlog lacks";
        } else if (!table.type().equals("BASE TABLE")) {
            obstacle = "it is system-versioned";
        }
        return new TableLayout(
                id(table.name()),
                RelationName.of(table.name()),
                0,
                Map.of((long) id(table.name()), (long) id(Exprs.map(fields, field -> field.name() + field.version())
                        .toString())),
                fields,
                key.stream().map(TableLayout.Field::number).sorted().toList(),
                obstacle);
    }

    private static int id(String text) {
        CRC32 checksum = new CRC32();
        checksum.update(Utils.utf8(text));
        return (int) checksum.getValue();
    }

    /** The connector reports the DDL of the binlog, so this only checks the connection. */
    @Override
    public String fingerprint(Collection<SourceTable> tables) {
        return link.use(sql -> sql.text("SELECT connection_id()"));
    }

    @Override
    public long mark() {
        return link.use(sql -> sql.first(
                        MysqlServer.read(sql).statusQuery(),
                        row -> MysqlServer.position(row.getString(1), row.getLong(2)))
                .orElseThrow(() -> new SQLException("the server has no binlog")));
    }

    @Override
    public String topic(String prefix, RelationName table) {
        return prefix + "." + Topics.escape(database.name()) + "." + Topics.escape(table.name());
    }

    @Override
    public Map<String, String> connectorConfig() {
        return Map.of(
                "connector.class",
                "io.millrace.cdc.binlog.BinlogSourceConnector",
                "bigint.unsigned.handling.mode",
                "precise");
    }

    @Override
    public Map<String, String> selection(String prefix, Map<String, RelationName> tables) {
        return Map.of(
                "table.include.list",
                tables.values().stream()
                        .map(table -> pattern(database.name() + "." + table.name()))
                        .collect(Collectors.joining(",")));
    }

    private static String pattern(String name) {
        return name.codePoints()
                .mapToObj(c -> Character.isLetterOrDigit(c) || c == '_'
                        ? Character.toString(c)
                        : "\\x{" + Integer.toHexString(c) + "}")
                .collect(Collectors.joining());
    }

    @Override
    public void limitLockWaits() {
        link.limitLockWaits();
    }

    @Override
    public void close() {
        link.close();
    }
}
