package io.millrace.cdc.type;

import io.debezium.data.VariableScaleDecimal;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.HexFormat;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/** Formats a key column's value as text that PostgreSQL can parse. */
final class KeyText {

    private KeyText() {}

    static String of(Schema schema, Object value) {
        return switch (value) {
            case BigDecimal number -> number.toPlainString();
            case Struct number
            when VariableScaleDecimal.LOGICAL_NAME.equals(schema.name()) ->
                VariableScaleDecimal.toLogical(number).toString();
            case ByteBuffer bytes -> of(schema, Utils.toArray(bytes));
            case byte[] bytes -> "\\x" + HexFormat.of().formatHex(bytes);
            case String digits when ColumnConverter.HEX.equals(schema.name()) -> "\\x" + digits;
            case Date time -> Instant.ofEpochMilli(time.getTime()).toString();
            case Number number -> formatNumber(String.valueOf(schema.name()), number);
            case null, default -> String.valueOf(value);
        };
    }

    /** Formats dates and timestamps. A column without a time zone ignores the zone in the text. */
    private static String formatNumber(String logicalType, Number number) {
        return switch (logicalType) {
            case "io.debezium.time.Date" ->
                LocalDate.ofEpochDay(number.longValue()).toString();
            case "io.debezium.time.Timestamp" ->
                Instant.ofEpochMilli(number.longValue()).toString();
            case "io.debezium.time.MicroTimestamp" ->
                Instant.EPOCH.plus(number.longValue(), ChronoUnit.MICROS).toString();
            case "io.debezium.time.NanoTimestamp" ->
                Instant.EPOCH.plusNanos(number.longValue()).toString();
            default -> number.toString();
        };
    }
}
