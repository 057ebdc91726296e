package io.millrace.broker.share;

import io.millrace.broker.log.NativeLz4;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * The {@code millrace.deliver.at} headers of one batch. Every batch is searched before its first delivery, so this
 * walks the bytes and creates no object per record.
 */
final class DeliveryTimes {

    static final String HEADER = "millrace.deliver.at";

    private static final byte[] HEADER_BYTES = HEADER.getBytes(StandardCharsets.US_ASCII);
    private static final int CHUNK = 16 * 1024;
    /** Eighteen digits cannot overflow. */
    private static final int MAX_DIGITS = 18;

    private static final long MALFORMED = -1;

    private byte[] bytes;
    private int position;
    private int limit;
    /** Null for an uncompressed batch. */
    private InputStream source;

    private int[] deltas = {};
    private long[] times = {};
    private int size;
    private final List<Integer> malformed = new ArrayList<>();

    /** @param batch exactly one batch, in a heap buffer */
    DeliveryTimes(ByteBuffer batch) {
        DefaultRecordBatch parsed = (DefaultRecordBatch)
                MemoryRecords.readableRecords(batch.slice()).firstBatch();
        NativeLz4.loadFor(parsed.compressionType());
        try (InputStream records = parsed.isCompressed() ? parsed.recordInputStream(BufferSupplier.NO_CACHING) : null) {
            source = records;
            if (records == null) {
                bytes = batch.array();
                position = batch.arrayOffset() + batch.position() + DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
                limit = batch.arrayOffset() + batch.limit();
            } else {
                bytes = new byte[CHUNK];
            }
            for (int left = parsed.countOrNull(); left > 0; left--) {
                readRecord();
            }
        } catch (IOException | RuntimeException _) {
            // The batch is damaged. It is delivered, so that the consumer detects that and rejects it.
            size = 0;
        }
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the delivery time of the record with that offset delta, or 0. */
    long at(int delta) {
        int index = Arrays.binarySearch(deltas, 0, size, delta);
        return index < 0 ? 0 : times[index];
    }

    /** Returns the offset deltas of the records whose header is not a decimal number. */
    List<Integer> malformed() {
        return malformed;
    }

    private void readRecord() throws IOException {
        varlong(); // length
        octet(); // attributes
        varlong(); // timestamp delta
        int delta = (int) varlong();
        skip(varlong()); // key
        skip(varlong()); // value
        long time = 0;
        for (long headers = varlong(); headers > 0; headers--) {
            if (isDeliveryHeader(varlong())) {
                time = decimal(varlong());
            } else {
                skip(varlong());
            }
        }
        if (time == MALFORMED) {
            malformed.add(delta);
        } else if (time > 0) {
            if (size == deltas.length) {
                deltas = Arrays.copyOf(deltas, 2 * size + 16);
                times = Arrays.copyOf(times, deltas.length);
            }
            deltas[size] = delta;
            times[size++] = time;
        }
    }

    private boolean isDeliveryHeader(long length) throws IOException {
        if (length != HEADER_BYTES.length) {
            skip(length);
            return false;
        }
        boolean equal = true;
        for (byte expected : HEADER_BYTES) {
            equal &= octet() == expected;
        }
        return equal;
    }

    private long decimal(long length) throws IOException {
        if (length < 1 || length > MAX_DIGITS) {
            skip(length);
            return MALFORMED;
        }
        long value = 0;
        boolean valid = true;
        for (int i = 0; i < length; i++) {
            int digit = octet() - '0';
            valid &= digit >= 0 && digit <= 9;
            value = value * 10 + digit;
        }
        return valid ? value : MALFORMED;
    }

    private long varlong() throws IOException {
        long raw = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            byte next = octet();
            raw |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        throw new IOException("a varint has more than 10 bytes");
    }

    private byte octet() throws IOException {
        if (position == limit) {
            fill();
        }
        return bytes[position++];
    }

    /** A negative count stands for null. */
    private void skip(long count) throws IOException {
        long left = Math.max(0, count);
        while (left > limit - position) {
            left -= limit - position;
            fill();
        }
        position += (int) left;
    }

    private void fill() throws IOException {
        limit = source == null ? 0 : source.read(bytes, 0, CHUNK);
        position = 0;
        if (limit <= 0) {
            throw new EOFException();
        }
    }
}
