package io.millrace.sql.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.Values;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigDecimal;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/** Encodes values so that their unsigned bytes sort as SQL sorts them. The format is stored, and never changes. */
public final class SortBytes {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] bytes = new byte[32];
    private int length;
    private int mask;

    public static boolean supports(SqlType type) {
        return type.kind() != SqlType.Kind.JSONB && type.kind() != SqlType.Kind.JSON;
    }

    public static byte[] ofTime(long time) {
        return ofTime(time, State.FIRST);
    }

    static byte[] ofTime(long time, byte[] suffix) {
        byte[] bytes = new byte[Long.BYTES + suffix.length];
        LONGS.set(bytes, 0, time ^ Long.MIN_VALUE);
        System.arraycopy(suffix, 0, bytes, Long.BYTES, suffix.length);
        return bytes;
    }

    /** Reads the result of {@link #ofTime} at the start of the bytes. */
    public static long time(byte[] bytes) {
        return (long) LONGS.get(bytes, 0) ^ Long.MIN_VALUE;
    }

    public SortBytes add(Object value, boolean descending, boolean nullsFirst) {
        mask = 0;
        put(value != null ? 1 : nullsFirst ? 0 : 2);
        mask = descending ? 0xff : 0;
        if (value != null) {
            write(Values.normalize(value));
        }
        return this;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private void write(Object value) {
        switch (value) {
            case Long number -> putSigned(number);
            case String text -> putTerminated(text.getBytes(UTF_8));
            case BigDecimal number -> putNumeric(number);
            case Boolean flag -> put(flag ? 1 : 0);
            case Number floating -> {
                long bits = Double.doubleToLongBits(floating.doubleValue());
                putSigned(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
            }
            case Bytes binary -> putTerminated(binary.value());
            case UUID id -> {
                putSigned(id.getMostSignificantBits() ^ Long.MIN_VALUE);
                putSigned(id.getLeastSignificantBits() ^ Long.MIN_VALUE);
            }
            case Interval interval -> {
                putSigned(interval.months() * 30L + interval.days() + Math.floorDiv(interval.micros(), DateTimes.DAY));
                putSigned(Math.floorMod(interval.micros(), DateTimes.DAY));
            }
            case List<?> elements -> {
                for (Object element : elements) {
                    put(element == null ? 2 : 1);
                    if (element != null) {
                        write(element);
                    }
                }
                put(0);
            }
            default -> throw new IllegalArgumentException("no sort order for " + value.getClass());
        }
    }

    private void putNumeric(BigDecimal number) {
        put(1 + number.signum());
        if (number.signum() != 0) {
            int outer = mask;
            mask ^= number.signum() < 0 ? 0xff : 0;
            BigDecimal digits = number.abs().stripTrailingZeros();
            putSigned((long) digits.precision() - digits.scale());
            putTerminated(digits.unscaledValue().toString().getBytes(UTF_8));
            mask = outer;
        }
    }

    private void putTerminated(byte[] value) {
        for (byte next : value) {
            put(next);
            if (next == 0) {
                put(1);
            }
        }
        put(0);
        put(0);
    }

    private void putSigned(long value) {
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            put((int) ((value ^ Long.MIN_VALUE) >>> shift));
        }
    }

    private void put(int value) {
        if (length == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * length);
        }
        bytes[length++] = (byte) (value ^ mask);
    }
}
