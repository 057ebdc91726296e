package io.millrace.jdbc.form;

import io.millrace.jdbc.form.ColumnForm.Value;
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
public final class SqliteForms {

    private record Form(SchemaBuilder schema, Value value) {}

    private interface Moment {
        Object of(Object parsed);
    }

    private SqliteForms() {}

    /** @param count the number of result columns to map */
    public static List<ColumnForm> of(ResultSetMetaData result, int count) throws SQLException {
        List<ColumnForm> forms = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            Form form = form(result.getColumnTypeName(i).toLowerCase(Locale.ROOT), result.getScale(i));
            forms.add(new ColumnForm(result.getColumnLabel(i), form.schema().optional().build(), (row, column) -> {
                Object value = form.value().read(row, column);
                return row.wasNull() ? null : value;
            }));
        }
        return forms;
    }

    /** Follows the order of SQLite's type affinity rules, checking boolean and temporal names before the last rule. */
    private static Form form(String type, int scale) {
        if (type.contains("int")) {
            return new Form(SchemaBuilder.int64(), ResultSet::getLong);
        }
        if (type.contains("blob") || type.contains("binary")) {
            return new Form(SchemaBuilder.bytes(), ResultSet::getBytes);
        }
        if (type.contains("real") || type.contains("floa") || type.contains("doub")) {
            return new Form(SchemaBuilder.float64(), ResultSet::getDouble);
        }
        if (type.startsWith("bool")) {
            return new Form(SchemaBuilder.bool(), ResultSet::getBoolean);
        }
        if (type.startsWith("timestamp") || type.startsWith("datetime")) {
            return moment("timestamp without time zone", SchemaBuilder.int64().name("io.debezium.time.MicroTimestamp"), value -> {
                LocalDateTime time = (LocalDateTime) value;
                return time.toEpochSecond(ZoneOffset.UTC) * 1_000_000 + time.getNano() / 1000;
            });
        }
        if (type.startsWith("date")) {
            return moment("date", SchemaBuilder.int32().name("io.debezium.time.Date"), value -> (int) ((LocalDate) value).toEpochDay());
        }
        if (type.startsWith("time")) {
            return moment("time without time zone", SchemaBuilder.int64().name("io.debezium.time.MicroTime"), value -> ((LocalTime) value).toNanoOfDay() / 1000);
        }
        if (type.startsWith("num") || type.startsWith("dec")) {
            return scale == 0 ? new Form(SchemaBuilder.float64(), ResultSet::getDouble) : new Form(Decimal.builder(scale), (row, column) -> {
                String text = row.getString(column);
                return text == null ? null : new BigDecimal(text).setScale(scale, RoundingMode.HALF_EVEN);
            });
        }
        return new Form(SchemaBuilder.string(), ResultSet::getString);
    }

    /** Applications store dates and times as strings or, like the driver, as epoch milliseconds. */
    private static Form moment(String type, SchemaBuilder schema, Moment moment) {
        ColumnValue reader = new ColumnValue(type, false, ZoneOffset.UTC);
        return new Form(schema.version(1), (row, column) -> {
            Object value = row.getObject(column);
            return value == null ? null : moment.of(reader.convert(value instanceof Integer number ? Long.valueOf(number) : value));
        });
    }
}
