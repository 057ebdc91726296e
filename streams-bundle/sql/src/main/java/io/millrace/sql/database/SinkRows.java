package io.millrace.sql.database;

import static io.millrace.sql.database.NarrowedColumns.INTEGERS;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.Sql;
import io.millrace.sql.dataflow.StoredJson;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * Feeds a {@link RowComparison} from a sink's table in PostgreSQL, and then from its topic. Both sides have values as
 * text, and are compared by what that means. For one thread.
 */
public final class SinkRows {

    /** Whether the table stores and shows rows as they are written. */
    private static final String IS_PLAIN = """
        SELECT relkind IN ('r', 'p') AND NOT relhasrules AND NOT row_security_active(c.oid)
          AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgtype & 3 = 3 AND tgenabled <> 'D'
            AND (tgrelid = c.oid OR tgrelid IN (SELECT relid FROM pg_partition_tree(c.oid))))
        FROM pg_class c WHERE oid = to_regclass(?)\
        """;

    private static final int FETCH_ROWS = 200;
    private static final int KEY_BYTES = 16;

    private final RowFormat format;
    private final RowComparison comparison;
    private final List<Column> key;
    private final MessageDigest digest;
    /** The columns whose type in the table keeps each value as it is, or only rounds it. */
    private final List<Column> compared = new ArrayList<>();

    private NarrowedColumns narrowed = new NarrowedColumns(List.of(), List.of(), Map.of());
    private boolean comparable;

    public SinkRows(RowFormat format, RowComparison comparison) {
        this.format = format;
        this.comparison = comparison;
        this.key = !format.isKeyed()
                ? List.of()
                : format.isKeyedByColumns() ? format.keyColumns() : List.of(new Column(RowFormat.ROW_ID, SqlType.TEXT));
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Reads the table at one moment. Returns false if the records can say nothing about it. */
    public boolean readTable(SinkDatabase sink) {
        return !sink.database().isMysql()
                && sink.database().use(sql -> {
                    sql.connection().setAutoCommit(false);
                    sql.execute("SET LOCAL lock_timeout = '1s'");
                    comparable = sql.isTrue(IS_PLAIN, sink.quoted()) && chooseColumns(sql, sink);
                    // The locks on the catalog would otherwise last as long as the scan.
                    sql.connection().commit();
                    if (comparable) {
                        scan(sql, sink);
                    }
                    return comparable || !narrowed.isEmpty();
                });
    }

    private boolean chooseColumns(Sql sql, SinkDatabase sink) throws SQLException {
        Map<String, String> types = new HashMap<>();
        PostgresTables.named(sql, sink.quoted())
                .ifPresent(table -> table.columns()
                        .forEach(
                                column -> types.put(column.name(), column.type().sql())));
        for (Column column : format.columns()) {
            String declared = types.getOrDefault(column.name(), "");
            if (keeps(types, column)) {
                compared.add(column);
            } else if (column.type().is(SqlType.Kind.NUMERIC) && declared.matches("numeric(\\(\\d+,\\d+\\))?")) {
                compared.add(new Column(column.name(), SqlType.parse(declared)));
            }
        }
        narrowed = new NarrowedColumns(format.columns(), key, types);
        return key.stream().allMatch(column -> keeps(types, column) || differsOnlyInLimits(types, column));
    }

    private static boolean differsOnlyInLimits(Map<String, String> types, Column column) {
        String limits = "\\([\\d,]+\\)";
        return types.getOrDefault(column.name(), "")
                .replaceFirst(limits, "")
                .equals(column.type().sqlName().replaceFirst(limits, ""));
    }

    private static boolean keeps(Map<String, String> types, Column column) {
        String declared = types.getOrDefault(column.name(), "");
        String wanted = column.type().sqlName();
        return declared.equals(wanted) || (INTEGERS.contains(declared) && INTEGERS.contains(wanted));
    }

    private void scan(Sql sql, SinkDatabase sink) throws SQLException {
        List<Column> columns = Exprs.concat(key, compared);
        sql.execute("SET LOCAL lock_timeout = '1s'; SET LOCAL IntervalStyle = postgres; SET LOCAL TimeZone = UTC");
        try (Statement statement = sql.connection().createStatement()) {
            statement.setEscapeProcessing(false);
            statement.setFetchSize(FETCH_ROWS);
            ResultSet rows = statement.executeQuery("SELECT "
                    + String.join(", ", Exprs.map(columns, column -> Identifiers.quote(column.name()))) + " FROM "
                    + sink.quoted());
            while (rows.next()) {
                String[] texts = new String[columns.size()];
                for (int i = 0; i < texts.length; i++) {
                    texts[i] = rows.getString(i + 1);
                }
                byte[] values = digest(compared, Arrays.copyOfRange(texts, key.size(), texts.length));
                comparison.found(key.isEmpty() ? values : digest(key, texts), hash(values));
            }
        }
    }

    /** @param settled whether the record was in the table before that was read */
    public void readRecord(Record record, boolean settled) {
        if (record.hasValue() && !narrowed.isEmpty()) {
            narrowed.check(StoredJson.tree(Utils.utf8(record.value())));
        }
        if (!comparable) {
            return;
        }
        byte[] values = record.hasValue() ? digest(compared, record.value()) : null;
        byte[] id = key.isEmpty() ? values : digest(key, record.key());
        if (!settled) {
            comparison.unsettled(id);
        } else if (values == null) {
            comparison.deleted(id);
        } else {
            comparison.written(id, hash(values));
        }
    }

    /** A table that has changed keys differs for that reason, and a refill would not help. */
    public RowComparison.Difference difference() {
        return narrowed.hasChangedKey() ? new RowComparison.Difference(0, 0, false, 0) : comparison.difference();
    }

    /** Returns a cause and its fix if a column has been too narrow for one of the records. */
    public Optional<String> narrowedColumn() {
        return narrowed.problem();
    }

    private byte[] digest(List<Column> columns, ByteBuffer json) {
        JsonNode object = StoredJson.tree(Utils.utf8(json));
        return digest(
                columns,
                columns.stream()
                        .map(column -> object.path(column.name()).textValue())
                        .toArray(String[]::new));
    }

    private byte[] digest(List<Column> columns, String[] texts) {
        Object[] values = IntStream.range(0, columns.size())
                .mapToObj(i -> value(columns.get(i).type(), texts[i]))
                .toArray();
        return Arrays.copyOf(digest.digest(RowCodec.key(values)), KEY_BYTES);
    }

    /** Others may have written a value that Millrace's type cannot hold. */
    private static Object value(SqlType type, String text) {
        try {
            Object value = text == null ? null : TextFormat.parse(type, text, ZoneOffset.UTC);
            return value instanceof BigDecimal number && type.precision() >= 0
                    ? number.setScale(type.scale(), RoundingMode.HALF_UP)
                    : value;
        } catch (SqlException _) {
            return text;
        }
    }

    private static long hash(byte[] digest) {
        return ByteBuffer.wrap(digest).getLong();
    }
}
