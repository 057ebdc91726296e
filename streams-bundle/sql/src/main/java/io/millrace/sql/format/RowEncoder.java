package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.state.Bags;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import io.millrace.sql.type.Values;
import java.math.BigDecimal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Writes rows in a {@link RowFormat}. For one thread. */
public final class RowEncoder {

    /** Kafka's default limit for a record, less its overhead. */
    private static final int MAX_RECORD_BYTES = 1_000_000;

    private static final int DIGEST_BYTES = 16;
    private static final int MAX_LONG_DIGITS = 19;

    private final RowFormat format;
    private final byte[][] names;
    private final MessageDigest digest;
    private byte[] buffer = new byte[256];
    private int length;
    private long lastDay = Long.MIN_VALUE;
    private byte[] lastDate;

    public RowEncoder(RowFormat format) {
        this.format = format;
        this.names = format.columns().stream()
                .map(column -> (Jsonb.quote(column.name()) + ":").getBytes(UTF_8))
                .toArray(byte[][]::new);
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** @throws SqlException if the row is too large for a record */
    public byte[] value(Object[] row) {
        length = 0;
        for (int i = 0; i < names.length; i++) {
            // JSON's null is a value of jsonb.
            if (row[i] != null
                    || format.text()
                    || !format.columns().get(i).type().is(SqlType.Kind.JSONB)) {
                member(i, row[i]);
            }
        }
        if (length > MAX_RECORD_BYTES - (format.isKeyed() ? Bags.MAX_ROW_BYTES : 0)) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a row of " + length + " bytes is too large for a record");
        }
        return finish();
    }

    /** Returns the record key of a row in a format with key columns. It is the same for rows whose keys are not distinct. */
    public byte[] key(Object[] row) {
        if (!format.isKeyedByColumns()) {
            return rowId(digest(
                    RowCodec.key(format.key().stream().map(index -> row[index]).toArray())));
        }
        length = 0;
        for (int index : format.key()) {
            if (row[index] != null || !format.columns().get(index).type().is(SqlType.Kind.JSONB)) {
                member(index, Values.normalize(row[index]));
            }
        }
        return Bags.checked(finish());
    }

    public String digest(byte[] bytes) {
        return HexFormat.of().formatHex(digest.digest(bytes), 0, DIGEST_BYTES);
    }

    /** @param id needs no escapes */
    public static byte[] rowId(String id) {
        return ("{\"" + RowFormat.ROW_ID + "\":\"" + id + "\"}").getBytes(UTF_8);
    }

    private void member(int index, Object value) {
        put(length == 0 ? '{' : ',');
        put(names[index]);
        SqlType type = format.columns().get(index).type();
        if (value != null && (format.text() || (type.array() && !SortBytes.supports(type)))) {
            string(TextFormat.format(type, value, ZoneOffset.UTC));
        } else {
            write(type, value);
        }
    }

    private byte[] finish() {
        if (length == 0) {
            put('{');
        }
        put('}');
        return Arrays.copyOf(buffer, length);
    }

    private void write(SqlType type, Object value) {
        switch (value) {
            case null -> ascii("null");
            case Long number when type.isInteger() -> integer(number);
            case String text -> string(text);
            case Long micros
            when (type.kind() == SqlType.Kind.TIMESTAMP || type.kind() == SqlType.Kind.TIMESTAMPTZ)
                    && !DateTimes.isInfinite(micros) -> timestamp(micros, type.kind() == SqlType.Kind.TIMESTAMPTZ);
            case BigDecimal number -> ascii(number.toPlainString());
            case Boolean flag -> ascii(flag.toString());
            case Jsonb json -> put(json.toString().getBytes(UTF_8));
            case List<?> elements -> {
                put('[');
                for (int i = 0; i < elements.size(); i++) {
                    ascii(i == 0 ? "" : ",");
                    write(type.element(), elements.get(i));
                }
                put(']');
            }
            default -> {
                String text = TextFormat.format(type, value, ZoneOffset.UTC);
                // JSON has no NaN or infinity, and its readers lose the sign of zero.
                if (type.isNumber() && Double.isFinite(((Number) value).doubleValue()) && !text.equals("-0")) {
                    ascii(text);
                } else {
                    string(text);
                }
            }
        }
    }

    private void timestamp(long micros, boolean zoned) {
        long day = Math.floorDiv(micros, DateTimes.DAY);
        if (day != lastDay) {
            lastDate = ("\"" + LocalDate.ofEpochDay(day) + "T").getBytes(UTF_8);
            lastDay = day;
        }
        put(lastDate);
        long time = micros - day * DateTimes.DAY;
        digits(time / DateTimes.HOUR, 2);
        put(':');
        digits(time / DateTimes.MINUTE % 60, 2);
        put(':');
        digits(time / DateTimes.SECOND % 60, 2);
        long fraction = time % DateTimes.SECOND;
        if (fraction != 0) {
            put('.');
            digits(fraction % 1000 == 0 ? fraction / 1000 : fraction, fraction % 1000 == 0 ? 3 : 6);
        }
        ascii(zoned ? "Z\"" : "\"");
    }

    private void integer(long number) {
        if (number < 0) {
            ascii(Long.toString(number));
            return;
        }
        int width = 1;
        for (long limit = 10; width < MAX_LONG_DIGITS && number >= limit; limit *= 10) {
            width++;
        }
        digits(number, width);
    }

    private void digits(long number, int width) {
        reserve(width);
        long rest = number;
        for (int i = width - 1; i >= 0; i--) {
            buffer[length + i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += width;
    }

    private void string(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        if (JsonBytes.needsEscapes(bytes)) {
            put(Jsonb.quote(text).getBytes(UTF_8));
            return;
        }
        put('"');
        put(bytes);
        put('"');
    }

    private void ascii(String text) {
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            buffer[length++] = (byte) text.charAt(i);
        }
    }

    private void put(char character) {
        reserve(1);
        buffer[length++] = (byte) character;
    }

    private void put(byte[] bytes) {
        reserve(bytes.length);
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
    }

    private void reserve(int more) {
        if (length + more > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(length + more, 2 * buffer.length));
        }
    }
}
