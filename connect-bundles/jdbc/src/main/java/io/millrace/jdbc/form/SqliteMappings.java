package io.millrace.jdbc.form;

import io.millrace.jdbc.form.ColumnMapping.ValueReader;
import io.millrace.jdbc.type.ColumnValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.SchemaBuilder;

/** Maps SQLite result columns by their declared types, because the driver infers types from the first row. */
public final class SqliteMappings {

    private record Mapping(SchemaBuilder schema, ValueReader value) {}

    private interface TemporalEncoder {
        Object of(Object parsed);
    }

    private SqliteMappings() {}

    /** @param count the number of result columns to map */
    public static List<ColumnMapping> of(ResultSetMetaData result, int count) throws SQLException {
        List<ColumnMapping> mappings = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            Mapping mapping = mappingFor(result.getColumnTypeName(i).toLowerCase(Locale.ROOT), result.getScale(i));
            mappings.add(new ColumnMapping(
                    result.getColumnLabel(i), mapping.schema().optional().build(), (row, column) -> {
                        Object value = mapping.value().read(row, column);
                        return row.wasNull() ? null : value;
                    }));
        }
        return mappings;
    }

    /** Follows the order of SQLite's type affinity rules, checking boolean and temporal names before the last rule. */
    private static Mapping mappingFor(String type, int scale) {
        if (type.contains("int")) {
            return new Mapping(SchemaBuilder.int64(), ResultSet::getLong);
        }
        if (type.contains("blob") || type.contains("binary")) {
            return new Mapping(SchemaBuilder.bytes(), ResultSet::getBytes);
        }
        if (type.contains("real") || type.contains("floa") || type.contains("doub")) {
            return new Mapping(SchemaBuilder.float64(), ResultSet::getDouble);
        }
        if (type.startsWith("bool")) {
            return new Mapping(SchemaBuilder.bool(), ResultSet::getBoolean);
        }
        if (type.startsWith("timestamp") || type.startsWith("datetime")) {
            return temporal(
                    "timestamp without time zone",
                    SchemaBuilder.int64().name("io.debezium.time.MicroTimestamp"),
                    value -> {
                        LocalDateTime time = (LocalDateTime) value;
                        return time.toEpochSecond(ZoneOffset.UTC) * 1_000_000 + time.getNano() / 1000;
                    });
        }
        if (type.startsWith("date")) {
            return temporal("date", SchemaBuilder.int32().name("io.debezium.time.Date"), value ->
                    (int) ((LocalDate) value).toEpochDay());
        }
        if (type.startsWith("time")) {
            return temporal(
                    "time without time zone",
                    SchemaBuilder.int64().name("io.debezium.time.MicroTime"),
                    value -> ((LocalTime) value).toNanoOfDay() / 1000);
        }
        if (type.startsWith("num") || type.startsWith("dec")) {
            return scale == 0
                    ? new Mapping(SchemaBuilder.float64(), ResultSet::getDouble)
                    : new Mapping(Decimal.builder(scale), (row, column) -> {
                        String text = row.getString(column);
                        return text == null ? null : new BigDecimal(text).setScale(scale, RoundingMode.HALF_EVEN);
                    });
        }
        return new Mapping(SchemaBuilder.string(), ResultSet::getString);
    }

    /** Applications store dates and times as strings or, like the driver, as epoch milliseconds. */
    private static Mapping temporal(String type, SchemaBuilder schema, TemporalEncoder encoder) {
        ColumnValue reader = new ColumnValue(type, false, ZoneOffset.UTC);
        return new Mapping(schema.version(1), (row, column) -> {
            Object value = row.getObject(column);
            return value == null
                    ? null
                    : encoder.of(reader.convert(value instanceof Integer number ? Long.valueOf(number) : value));
        });
    }
}
