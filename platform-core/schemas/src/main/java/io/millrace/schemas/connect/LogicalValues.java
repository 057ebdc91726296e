package io.millrace.schemas.connect;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;

/** Translates the values of Connect's logical types to and from those of their underlying types. */
final class LogicalValues {

    /** Rescaling 1e999999999 would take minutes. */
    private static final int MAX_RESCALING = 20_000;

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
            case byte[] bytes when Decimal.LOGICAL_NAME.equals(schema.name()) -> decimal(schema, bytes);
            case Integer days when Date.LOGICAL_NAME.equals(schema.name()) -> Date.toLogical(schema, days);
            case Integer millis when Time.LOGICAL_NAME.equals(schema.name()) -> Time.toLogical(schema, millis);
            case Long millis when Timestamp.LOGICAL_NAME.equals(schema.name()) -> Timestamp.toLogical(schema, millis);
            default -> value;
        };
    }

    private static BigDecimal decimal(Schema schema, byte[] unscaled) {
        if (unscaled.length == 0) {
            throw new DataException("a decimal has no bytes");
        }
        return new BigDecimal(new BigInteger(unscaled), scale(schema));
    }

    /** @throws ArithmeticException if the value would change */
    static BigDecimal rescale(BigDecimal value, Schema decimal) {
        int scale = scale(decimal);
        if (Math.abs((long) value.scale() - scale) > MAX_RESCALING) {
            throw new ArithmeticException("its scale is " + value.scale() + ", not " + scale);
        }
        return value.setScale(scale, RoundingMode.UNNECESSARY);
    }

    private static int scale(Schema decimal) {
        try {
            return Integer.parseInt(
                    decimal.parameters() == null ? null : decimal.parameters().get(Decimal.SCALE_FIELD));
        } catch (NumberFormatException e) {
            throw new DataException("the schema of a decimal has no valid scale", e);
        }
    }
}
