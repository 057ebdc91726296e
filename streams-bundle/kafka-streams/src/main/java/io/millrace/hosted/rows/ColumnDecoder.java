package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/** Chooses how to read a column with a given Connect schema as a given Java type. No conversion loses information. */
final class ColumnDecoder {

    private static final String CONNECT = "org.apache.kafka.connect.data.";
    private static final String DEBEZIUM = "io.debezium.time.";

    /** Debezium's values for PostgreSQL's infinite timestamps, in seconds since 1970. */
    private static final long INFINITY_SECOND = 9_223_372_036_825L;

    private static final long MINUS_INFINITY_SECOND = -9_223_372_036_833L;
    /** Debezium's values for infinite dates are earlier than this, the first date that PostgreSQL supports. */
    private static final long FIRST_DAY = LocalDate.of(-4713, 11, 24).toEpochDay();

    /** The Java type that corresponds to a schema, and the reader of its non-null values. */
    private record Natural(ScalarType type, JsonBytes.Reader<?> reader) {

        static Natural of(ScalarType type) {
            return new Natural(type, type::readNonNull);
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
        return switch (schema.path("name").asText()) {
            case CONNECT + "Decimal" -> {
                int scale = schema.path("parameters").path("scale").asInt();
                yield new Natural(ScalarType.DECIMAL, in -> decimal(in, scale));
            }
            case "io.debezium.data.VariableScaleDecimal" ->
                new Natural(ScalarType.DECIMAL, ColumnDecoder::variableScaleDecimal);
            case "io.debezium.data.Uuid" -> Natural.of(ScalarType.UUID);
            case DEBEZIUM + "ZonedTimestamp" -> Natural.of(ScalarType.INSTANT);
            case CONNECT + "Date", DEBEZIUM + "Date" -> new Natural(ScalarType.DATE, ColumnDecoder::date);
            case CONNECT + "Time", DEBEZIUM + "Time" -> time(ChronoUnit.MILLIS);
            case DEBEZIUM + "MicroTime" -> time(ChronoUnit.MICROS);
            case DEBEZIUM + "NanoTime" -> time(ChronoUnit.NANOS);
            case CONNECT + "Timestamp", DEBEZIUM + "Timestamp" -> timestamp(ChronoUnit.MILLIS);
            case DEBEZIUM + "MicroTimestamp" -> timestamp(ChronoUnit.MICROS);
            case DEBEZIUM + "NanoTimestamp" -> timestamp(ChronoUnit.NANOS);
            default ->
                switch (type(schema)) {
                    case "boolean" -> Natural.of(ScalarType.BOOLEAN);
                    case "int8", "int16" -> Natural.of(ScalarType.SHORT);
                    case "int32" -> Natural.of(ScalarType.INTEGER);
                    case "int64" -> Natural.of(ScalarType.LONG);
                    case "float" -> Natural.of(ScalarType.FLOAT);
                    case "double" -> Natural.of(ScalarType.DOUBLE);
                    case "string" -> Natural.of(ScalarType.STRING);
                    case "bytes" -> Natural.of(ScalarType.BYTES);
                    default -> null;
                };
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
                schema.path("name").asText().equals(CONNECT + "Timestamp")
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
        return in.currentToken().isNumeric() ? in.getDecimalValue() : new BigDecimal(unscaled(in), scale);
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
        if (day < FIRST_DAY) {
            throw ScalarType.DATE.doesNotFit("infinity");
        }
        return LocalDate.ofEpochDay(day);
    }

    private static Natural time(ChronoUnit unit) {
        return new Natural(ScalarType.TIME, in -> {
            long amount = (Long) ScalarType.LONG.readNonNull(in);
            try {
                return LocalTime.ofNanoOfDay(
                        Math.multiplyExact(amount, unit.getDuration().toNanos()));
            } catch (DateTimeException | ArithmeticException _) {
                // PostgreSQL has 24:00:00, and MySQL's TIME may be negative or longer than a day.
                throw ScalarType.TIME.doesNotFit(unit.getDuration().multipliedBy(amount));
            }
        });
    }

    private static Natural timestamp(ChronoUnit unit) {
        return new Natural(ScalarType.DATE_TIME, in -> {
            long amount = (Long) ScalarType.LONG.readNonNull(in);
            Instant instant = Instant.EPOCH.plus(amount, unit);
            long second = instant.getEpochSecond();
            if (second >= INFINITY_SECOND
                    || second <= MINUS_INFINITY_SECOND
                    || amount == Long.MAX_VALUE
                    || amount == Long.MIN_VALUE) {
                throw ScalarType.DATE_TIME.doesNotFit("infinity");
            }
            return LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
        });
    }
}
