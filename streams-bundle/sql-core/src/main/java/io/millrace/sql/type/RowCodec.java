package io.millrace.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/** The stored form of rows. Each value starts with a tag, so decoding needs no types. The format never changes. */
public final class RowCodec {

    private static final int NULL = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;
    private static final int LONG = 3;
    private static final int TEXT = 4;
    private static final int SMALL_NUMERIC = 5;
    private static final int NUMERIC = 6;
    private static final int FLOAT = 7;
    private static final int DOUBLE = 8;
    private static final int BYTES = 9;
    private static final int IDENTIFIER = 10;
    private static final int INTERVAL = 11;
    private static final int JSONB = 12;
    private static final int LIST = 13;

    private byte[] bytes;
    private int at;

    private RowCodec(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Encodes a row exactly. Lists may be nested. */
    public static byte[] encode(Object[] row) {
        return encode(row, false);
    }

    /** Encodes a row so that the bytes are equal exactly if the rows are not distinct. */
    public static byte[] key(Object[] row) {
        return encode(row, true);
    }

    private static byte[] encode(Object[] row, boolean normalize) {
        RowCodec out = new RowCodec(new byte[16 + 12 * row.length]);
        out.writeLong(row.length);
        for (Object value : row) {
            out.write(normalize ? Values.normalize(value) : value);
        }
        return Arrays.copyOf(out.bytes, out.at);
    }

    /** @throws SqlException if the bytes are not an encoded row */
    public static Object[] decode(byte[] bytes) {
        try {
            RowCodec in = new RowCodec(bytes);
            Object[] row = in.readAll(0);
            if (in.at != bytes.length) {
                throw corrupt();
            }
            return row;
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            throw corrupt();
        }
    }

    private static SqlException corrupt() {
        return SqlState.DATA_CORRUPTED.error("a stored row cannot be decoded");
    }

    private void write(Object value) {
        if (value instanceof Long number) {
            writeByte(LONG).writeLong(number);
            return;
        }
        switch (value) {
            case null -> writeByte(NULL);
            case String text -> writeByte(TEXT).writeBytes(text.getBytes(UTF_8));
            case BigDecimal number
            when number.precision() <= 18 ->
                writeByte(SMALL_NUMERIC)
                        .writeLong(number.scale())
                        .writeLong(number.scaleByPowerOfTen(number.scale()).longValue());
            case BigDecimal number ->
                writeByte(NUMERIC)
                        .writeLong(number.scale())
                        .writeBytes(number.unscaledValue().toByteArray());
            case Boolean flag -> writeByte(flag ? TRUE : FALSE);
            case Double number -> writeByte(DOUBLE).writeLong(Long.reverseBytes(Double.doubleToLongBits(number)));
            case Float number -> writeByte(FLOAT).writeLong(Float.floatToIntBits(number));
            case Bytes binary -> writeByte(BYTES).writeBytes(binary.value());
            case UUID id ->
                writeByte(IDENTIFIER).writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
            case Interval interval ->
                writeByte(INTERVAL)
                        .writeLong(interval.months())
                        .writeLong(interval.days())
                        .writeLong(interval.micros());
            case Jsonb json -> writeByte(JSONB).writeBytes(json.toString().getBytes(UTF_8));
            case List<?> list -> {
                writeByte(LIST).writeLong(list.size());
                list.forEach(this::write);
            }
            default -> throw new IllegalArgumentException("not a storable SQL value: " + value.getClass());
        }
    }

    private RowCodec writeByte(int value) {
        reserve(1);
        bytes[at++] = (byte) value;
        return this;
    }

    /** Writes a zigzag varint. */
    private RowCodec writeLong(long value) {
        reserve(10);
        long rest = value << 1 ^ value >> 63;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 0x80);
        }
        bytes[at++] = (byte) rest;
        return this;
    }

    private void writeBytes(byte[] value) {
        writeLong(value.length).reserve(value.length);
        System.arraycopy(value, 0, bytes, at, value.length);
        at += value.length;
    }

    private void reserve(int length) {
        if (at + length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(at + length, 2 * bytes.length));
        }
    }

    private Object[] readAll(int depth) {
        if (depth > JsonReader.MAX_DEPTH) {
            throw corrupt();
        }
        Object[] values = new Object[readLength()];
        for (int i = 0; i < values.length; i++) {
            values[i] = read(depth);
        }
        return values;
    }

    private Object read(int depth) {
        return switch (bytes[at++]) {
            case NULL -> null;
            case FALSE -> false;
            case TRUE -> true;
            case LONG -> readLong();
            case TEXT -> readText();
            case SMALL_NUMERIC -> {
                int scale = (int) readLong();
                yield BigDecimal.valueOf(readLong(), scale);
            }
            case NUMERIC -> {
                int scale = (int) readLong();
                yield new BigDecimal(new BigInteger(readBytes()), scale);
            }
            case FLOAT -> Float.intBitsToFloat((int) readLong());
            case DOUBLE -> Double.longBitsToDouble(Long.reverseBytes(readLong()));
            case BYTES -> new Bytes(readBytes());
            case IDENTIFIER -> new UUID(readLong(), readLong());
            case INTERVAL -> new Interval((int) readLong(), (int) readLong(), readLong());
            case JSONB -> Jsonb.parse(readText());
            case LIST -> Arrays.asList(readAll(depth + 1));
            default -> throw corrupt();
        };
    }

    private long readLong() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[at++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value >>> 1 ^ -(value & 1);
            }
        }
    }

    private int readLength() {
        long length = readLong();
        if (length < 0 || length > bytes.length - at) {
            throw corrupt();
        }
        return (int) length;
    }

    private String readText() {
        int length = readLength();
        at += length;
        return new String(bytes, at - length, length, UTF_8);
    }

    private byte[] readBytes() {
        int length = readLength();
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }
}
