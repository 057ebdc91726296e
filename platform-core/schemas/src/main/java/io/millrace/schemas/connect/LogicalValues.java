package io.millrace.schemas.connect;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;

/** Translates the values of Connect's logical types to and from those of their underlying types. */
final class LogicalValues {

    private LogicalValues() {}

    static Object toPrimitive(Schema schema, Object value) {
        return switch (value) {
            case BigDecimal decimal -> Decimal.fromLogical(schema, decimal);
            case java.util.Date date when Date.LOGICAL_NAME.equals(schema.name()) -> Date.fromLogical(schema, date);
            case java.util.Date time when Time.LOGICAL_NAME.equals(schema.name()) -> Time.fromLogical(schema, time);
            case java.util.Date timestamp -> Timestamp.fromLogical(schema, timestamp);
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield bytes;
            }
            default -> value;
        };
    }

    static Object toLogical(Schema schema, Object value) {
        return switch (value) {
            case byte[] bytes when Decimal.LOGICAL_NAME.equals(schema.name()) -> Decimal.toLogical(schema, bytes);
            case Integer days when Date.LOGICAL_NAME.equals(schema.name()) -> Date.toLogical(schema, days);
            case Integer millis when Time.LOGICAL_NAME.equals(schema.name()) -> Time.toLogical(schema, millis);
            case Long millis when Timestamp.LOGICAL_NAME.equals(schema.name()) -> Timestamp.toLogical(schema, millis);
            default -> value;
        };
    }
}
