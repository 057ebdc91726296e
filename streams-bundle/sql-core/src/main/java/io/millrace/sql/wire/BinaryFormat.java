package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.DateTimeText;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.TextFormat;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** PostgreSQL's binary format of each type. Values are not null here. */
final class BinaryFormat {

    private static final long EPOCH_MICROS = DateTimes.POSTGRES_EPOCH_DAY * DateTimes.DAY;
    private static final int NEGATIVE = 0x4000;
    private static final byte JSONB_VERSION = 1;

    private BinaryFormat() {}

    static byte[] encode(SqlType type, Object value) {
        if (type.array()) {
            return encodeArray(type.element(), (List<?>) value, type.isVector() ? 0 : 1);
        }
        ByteBuffer out = ByteBuffer.allocate(Math.max(0, type.size()));
        return switch (type.kind()) {
            case BOOL -> out.put((byte) ((Boolean) value ? 1 : 0)).array();
            case INT2 -> out.putShort(((Long) value).shortValue()).array();
            case INT4, OID -> out.putInt(((Long) value).intValue()).array();
            case INT8, TIME -> out.putLong((Long) value).array();
            case FLOAT4 -> out.putFloat((Float) value).array();
            case FLOAT8 -> out.putDouble((Double) value).array();
            case NUMERIC -> encodeNumeric((BigDecimal) value);
            case CHAR -> value.equals("") ? new byte[1] : ((String) value).getBytes(UTF_8);
            case TEXT, VARCHAR, NAME, JSON, UNKNOWN -> ((String) value).getBytes(UTF_8);
            case JSONB -> ((char) JSONB_VERSION + value.toString()).getBytes(UTF_8);
            case BYTEA -> ((Bytes) value).value();
            case UUID ->
                out.putLong(((UUID) value).getMostSignificantBits())
                        .putLong(((UUID) value).getLeastSignificantBits())
                        .array();
            case DATE ->
                out.putInt(Math.clamp(
                                shift((Long) value, -DateTimes.POSTGRES_EPOCH_DAY),
                                Integer.MIN_VALUE,
                                Integer.MAX_VALUE))
                        .array();
            case TIMESTAMP, TIMESTAMPTZ ->
                out.putLong(shift((Long) value, -EPOCH_MICROS)).array();
            case INTERVAL ->
                out.putLong(((Interval) value).micros())
                        .putInt(((Interval) value).days())
                        .putInt(((Interval) value).months())
                        .array();
            case REGCLASS, REGTYPE, REGNAMESPACE ->
                out.putInt((int) ((NamedOid) value).oid()).array();
            case INT2VECTOR, OIDVECTOR -> throw new IllegalStateException("a vector is an array");
            case RECORD -> throw SqlException.unsupported("a record in binary format");
        };
    }

    private static long shift(long value, long distance) {
        return DateTimes.isInfinite(value) ? value : value + distance;
    }

    /** The digits are in base 10,000, and the weight is the exponent of the first. */
    private static byte[] encodeNumeric(BigDecimal value) {
        int fractionGroups = Math.ceilDiv(value.scale(), 4);
        String digits = value.signum() == 0
                ? ""
                : value.abs().setScale(4 * fractionGroups).unscaledValue().toString();
        int groups = Math.ceilDiv(digits.length(), 4);
        digits = "0".repeat(4 * groups - digits.length()) + digits;
        int sent = groups;
        while (sent > 0 && digits.startsWith("0000", 4 * sent - 4)) {
            sent--;
        }
        ByteBuffer out = ByteBuffer.allocate(8 + 2 * sent)
                .putShort((short) sent)
                .putShort((short) (groups == 0 ? 0 : groups - fractionGroups - 1))
                .putShort((short) (value.signum() < 0 ? NEGATIVE : 0))
                .putShort((short) value.scale());
        for (int i = 0; i < sent; i++) {
            out.putShort((short) Integer.parseInt(digits, 4 * i, 4 * i + 4, 10));
        }
        return out.array();
    }

    private static byte[] encodeArray(SqlType type, List<?> elements, int firstIndex) {
        List<byte[]> values = elements.stream()
                .map(element -> element == null ? null : encode(type, element))
                .toList();
        ByteBuffer out = ByteBuffer.allocate((values.isEmpty() ? 12 : 20)
                + values.stream()
                        .mapToInt(value -> 4 + (value == null ? 0 : value.length))
                        .sum());
        out.putInt(values.isEmpty() ? 0 : 1)
                .putInt(values.contains(null) ? 1 : 0)
                .putInt(type.oid());
        if (!values.isEmpty()) {
            out.putInt(values.size()).putInt(firstIndex);
        }
        for (byte[] value : values) {
            out.putInt(value == null ? -1 : value.length).put(value == null ? new byte[0] : value);
        }
        return out.array();
    }

    static Object decode(SqlType type, byte[] bytes) {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            Object value = type.array() ? decodeArray(type.element(), in) : decode(type, in);
            if (in.hasRemaining()) {
                throw invalid(type);
            }
            return value;
        } catch (BufferUnderflowException e) {
            throw invalid(type);
        }
    }

    private static SqlException invalid(SqlType type) {
        return SqlState.INVALID_BINARY_REPRESENTATION.error("incorrect binary data format for type " + type.sqlName());
    }

    private static Object decode(SqlType type, ByteBuffer in) {
        return switch (type.kind()) {
            case BOOL -> in.get() != 0;
            case INT2 -> (long) in.getShort();
            case INT4 -> (long) in.getInt();
            case OID -> Integer.toUnsignedLong(in.getInt());
            case INT8 -> in.getLong();
            case FLOAT4 -> in.getFloat();
            case FLOAT8 -> in.getDouble();
            case NUMERIC -> decodeNumeric(in);
            case BYTEA -> new Bytes(take(in, in.remaining(), type));
            case UUID -> new UUID(in.getLong(), in.getLong());
            case DATE -> {
                int days = in.getInt();
                boolean infinite = days == Integer.MAX_VALUE || days == Integer.MIN_VALUE;
                yield infinite
                        ? (days > 0 ? DateTimes.INFINITY : DateTimes.MINUS_INFINITY)
                        : DateTimes.checkDate(days + DateTimes.POSTGRES_EPOCH_DAY);
            }
            case TIME -> {
                long micros = in.getLong();
                if (micros < 0 || micros > DateTimes.DAY) {
                    throw invalid(type);
                }
                yield micros;
            }
            case TIMESTAMP, TIMESTAMPTZ -> {
                long micros = in.getLong();
                yield DateTimes.isInfinite(micros) ? micros : DateTimes.checkTimestamp(micros + EPOCH_MICROS);
            }
            case INTERVAL -> {
                long micros = in.getLong();
                int days = in.getInt();
                yield new Interval(in.getInt(), days, micros);
            }
            default -> {
                if (type.is(Kind.CHAR) && in.remaining() == 1 && in.get(in.position()) == 0) {
                    in.get();
                    yield "";
                }
                if (type.is(Kind.JSONB) && in.get() != JSONB_VERSION) {
                    throw invalid(type);
                }
                byte[] text = take(in, in.remaining(), type);
                yield TextFormat.parse(type, TextFormat.decodeUtf8(text, 0, text.length), ZoneOffset.UTC);
            }
        };
    }

    private static byte[] take(ByteBuffer in, int length, SqlType type) {
        if (length < 0 || length > in.remaining()) {
            throw invalid(type);
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static BigDecimal decodeNumeric(ByteBuffer in) {
        int groups = in.getChar();
        int weight = in.getShort();
        int sign = in.getChar();
        int scale = in.getChar();
        if (sign != 0 && sign != NEGATIVE) {
            throw SqlException.unsupported("NaN or infinity as a numeric");
        }
        StringBuilder digits = new StringBuilder(sign == NEGATIVE ? "-0" : "0");
        for (int i = 0; i < groups; i++) {
            int group = in.getChar();
            if (group > 9999) {
                throw invalid(SqlType.NUMERIC);
            }
            digits.append(DateTimeText.pad(group, 4));
        }
        return Numbers.numeric(new BigDecimal(digits.toString())
                .scaleByPowerOfTen(4 * (weight + 1 - groups))
                .setScale(scale, RoundingMode.DOWN));
    }

    private static List<Object> decodeArray(SqlType type, ByteBuffer in) {
        int dimensions = in.getInt();
        // The flag for NULLs says nothing that the elements do not.
        in.getInt();
        int oid = in.getInt();
        if (oid != type.oid()
                && !(type.isString()
                        && SqlType.ofOid(oid).filter(SqlType::isString).isPresent())) {
            throw invalid(type.arrayOf());
        }
        List<Object> elements = new ArrayList<>();
        int count = dimensions == 0 ? 0 : in.getInt();
        if (dimensions != 0 && (dimensions != 1 || in.getInt() != 1)) {
            throw SqlException.unsupported("an array with more than one dimension or with explicit bounds");
        }
        for (int i = 0; i < count; i++) {
            int length = in.getInt();
            elements.add(length == -1 ? null : decode(type, take(in, length, type)));
        }
        return elements;
    }
}
