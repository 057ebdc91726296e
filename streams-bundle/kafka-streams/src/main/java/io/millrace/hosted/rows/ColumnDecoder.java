package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.database.type.ColumnType;
import io.millrace.database.type.FieldType;
import io.millrace.database.type.Infinity;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Timestamp;

/** Chooses how to read a column with a given Connect schema as a given Java type. No conversion loses information. */
final class ColumnDecoder {

    /** Debezium's values for infinite dates are earlier than this, the first date that PostgreSQL supports. */
    private static final long FIRST_DAY = LocalDate.of(-4713, 11, 24).toEpochDay();

    /** The Java type that corresponds to a schema, and the reader of its non-null values. */
    private record Natural(ScalarType type, JsonBytes.Reader<?> reader) {

        /** Returns null if no Java type has the same JSON. */
        static Natural of(ColumnType column) {
            return Stream.of(ScalarType.values())
                    .filter(type -> type.column() == column)
                    .findFirst()
                    .map(type -> new Natural(type, type::readNonNull))
                    .orElse(null);
        }
    }

    private ColumnDecoder() {}

    /**
     * Returns a reader of non-null values.
     *
     * @throws RowException if the column cannot be read as that type
     */
    static JsonBytes.Reader<?> of(JsonNode schema, ValueType target) {
        if (target instanceof ListType list && type(schema).equals("array")) {
            JsonBytes.Reader<?> element = of(schema.path("items"), list.element());
            return in -> ListType.readElements(in, element);
        }
        Natural natural = natural(schema);
        JsonBytes.Reader<?> reader = natural == null ? null : converter(natural, target, schema);
        if (reader == null) {
            String fix = natural != null
                    ? "declare the component as " + natural.type().javaName()
                    : type(schema).equals("array") ? "declare the component as a List" : "remove the component";
            throw new RowException("its type " + schema.path("name").asText(type(schema)) + " cannot be read as "
                    + target.javaName() + "; " + fix);
        }
        return reader;
    }

    private static String type(JsonNode schema) {
        return schema.path("type").asText();
    }

    /** Returns null for an array, a map or a struct such as a geometry. */
    private static Natural natural(JsonNode schema) {
        ColumnType type = ColumnType.of(schema.path("name").asText(), type(schema));
        int scale = schema.path("parameters").path("scale").asInt();
        return switch (type) {
            case DECIMAL -> new Natural(ScalarType.DECIMAL, in -> decimal(in, scale));
            case VARIABLE_DECIMAL -> new Natural(ScalarType.DECIMAL, ColumnDecoder::variableScaleDecimal);
            case DATE -> new Natural(ScalarType.DATE, ColumnDecoder::date);
            case TIME, MICRO_TIME, NANO_TIME -> new Natural(ScalarType.TIME, in -> time(in, type));
            case TIMESTAMP, MICRO_TIMESTAMP, NANO_TIMESTAMP -> timestamp(type);
            case UUID, ZONED_TIMESTAMP -> Natural.of(type);
            default -> Natural.of(ColumnType.plain(type(schema)));
        };
    }

    /** Returns null if there is no conversion. */
    private static JsonBytes.Reader<?> converter(Natural natural, ValueType target, JsonNode schema) {
        JsonBytes.Reader<?> reader = natural.reader();
        ScalarType source = natural.type();
        if (target == source) {
            return reader;
        }
        boolean isString = type(schema).equals("string");
        if (target instanceof EnumType) {
            return isString ? target::readNonNull : null;
        }
        if (!(target instanceof ScalarType scalar)) {
            return null;
        }
        boolean isInteger = source == ScalarType.SHORT || source == ScalarType.INTEGER || source == ScalarType.LONG;
        return switch (scalar) {
            case SHORT, INTEGER, LONG ->
                isInteger
                        ? scalar::readNonNull
                        : source == ScalarType.DECIMAL ? in -> integer((BigDecimal) reader.read(in), scalar) : null;
            case DECIMAL -> isInteger ? scalar::readNonNull : null;
            case DOUBLE -> source == ScalarType.FLOAT ? in -> ((Float) reader.read(in)).doubleValue() : null;
            // MySQL's BOOLEAN is a TINYINT.
            case BOOLEAN -> source == ScalarType.SHORT ? in -> bit((Short) reader.read(in)) : null;
            case STRING, UUID -> isString ? scalar::readNonNull : null;
            // Connect's own type is used for timestamps both with and without a time zone.
            case INSTANT ->
                schema.path("name").asText().equals(Timestamp.LOGICAL_NAME)
                        ? in -> ((LocalDateTime) reader.read(in)).toInstant(ZoneOffset.UTC)
                        : null;
            case FLOAT, BYTES, DATE_TIME, DATE, TIME -> null;
        };
    }

    private static Object integer(BigDecimal value, ScalarType target) {
        try {
            return switch (target) {
                case SHORT -> (Object) value.shortValueExact();
                case INTEGER -> (Object) value.intValueExact();
                default -> (Object) value.longValueExact();
            };
        } catch (ArithmeticException _) {
            throw target.doesNotFit(value);
        }
    }

    private static boolean bit(short value) {
        if (value != 0 && value != 1) {
            throw new RowException("the value " + value + " does not fit Boolean; declare the component as Short");
        }
        return value == 1;
    }

    /** The converter writes a number with {@code decimal.format=NUMERIC}, and otherwise the unscaled value's bytes. */
    private static BigDecimal decimal(JsonParser in, int scale) throws IOException {
        return in.currentToken().isNumeric()
                ? (BigDecimal) ScalarType.DECIMAL.readNonNull(in)
                : new BigDecimal(unscaled(in), scale);
    }

    private static BigInteger unscaled(JsonParser in) throws IOException {
        byte[] bytes = (byte[]) ScalarType.BYTES.readNonNull(in);
        ScalarType.DECIMAL.require(bytes.length > 0, in);
        return new BigInteger(bytes);
    }

    private static BigDecimal variableScaleDecimal(JsonParser in) throws IOException {
        ScalarType.DECIMAL.require(in.hasToken(JsonToken.START_OBJECT), in);
        Integer scale = null;
        BigInteger unscaled = null;
        for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
            in.nextToken();
            switch (field) {
                case "scale" -> scale = (Integer) ScalarType.INTEGER.readNonNull(in);
                case "value" -> unscaled = unscaled(in);
                default -> in.skipChildren();
            }
        }
        if (scale == null || unscaled == null) {
            throw new RowException("expected a decimal with the fields scale and value");
        }
        return new BigDecimal(unscaled, scale);
    }

    private static LocalDate date(JsonParser in) throws IOException {
        int day = (Integer) ScalarType.INTEGER.readNonNull(in);
        if (day < FIRST_DAY || Infinity.ofDay(day) != null) {
            throw ScalarType.DATE.doesNotFit("infinity");
        }
        return LocalDate.ofEpochDay(day);
    }

    private static LocalTime time(JsonParser in, ColumnType type) throws IOException {
        Duration sinceMidnight = type.duration((Long) ScalarType.LONG.readNonNull(in));
        if (FieldType.timeOfDay(sinceMidnight) instanceof LocalTime time) {
            return time;
        }
        throw ScalarType.TIME.doesNotFit(sinceMidnight);
    }

    private static Natural timestamp(ColumnType type) {
        return new Natural(ScalarType.DATE_TIME, in -> {
            long amount = (Long) ScalarType.LONG.readNonNull(in);
            Instant instant = type.instant(amount);
            long second = instant.getEpochSecond();
            if (second >= Infinity.POSITIVE.second()
                    || second <= Infinity.NEGATIVE.second()
                    || amount == Long.MAX_VALUE
                    || amount == Long.MIN_VALUE) {
                throw ScalarType.DATE_TIME.doesNotFit("infinity");
            }
            return LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
        });
    }
}
