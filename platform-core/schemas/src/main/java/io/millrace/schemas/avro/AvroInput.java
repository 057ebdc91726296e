package io.millrace.schemas.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.Json;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.Function;

/**
 * Reads Avro's binary encoding from untrusted bytes. Unlike the library's decoder, it never allocates or iterates more
 * than the input can justify. Every method throws {@link InvalidDataException} on malformed input.
 */
public final class AvroInput {

    /** Nulls and empty records take no bytes, so the size of the input does not bound their number. */
    private static final int MAX_EMPTY_VALUES = 1_000_000;

    private final ByteBuffer bytes;
    private long valuesLeft;
    private int depth;

    private AvroInput(ByteBuffer payload) {
        this.bytes = payload.slice().order(ByteOrder.LITTLE_ENDIAN);
        this.valuesLeft = 4L * payload.remaining() + MAX_EMPTY_VALUES;
    }

    /** Reads one datum, which must fill the payload. */
    public static <T> T read(ByteBuffer payload, Function<AvroInput, T> reader) {
        AvroInput input = new AvroInput(payload);
        try {
            T datum = reader.apply(input);
            if (input.bytes.hasRemaining()) {
                throw malformed(input.bytes.remaining() + " bytes follow its end");
            }
            return datum;
        } catch (BufferUnderflowException _) {
            throw malformed("it ends too early");
        }
    }

    public boolean readBoolean() {
        return bytes.get() != 0;
    }

    public int readInt() {
        long value = readLong();
        if (value != (int) value) {
            throw malformed(value + " is not an int");
        }
        return (int) value;
    }

    public long readLong() {
        long zigZag = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = bytes.get();
            zigZag |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (zigZag >>> 1) ^ -(zigZag & 1);
            }
        }
        throw malformed("a number is longer than 10 bytes");
    }

    public float readFloat() {
        return bytes.getFloat();
    }

    public double readDouble() {
        return bytes.getDouble();
    }

    public byte[] readBytes() {
        return readFixed(readLong());
    }

    public byte[] readFixed(long length) {
        if (length < 0 || length > bytes.remaining()) {
            throw malformed("a value has " + length + " bytes, but " + bytes.remaining() + " remain");
        }
        byte[] value = new byte[(int) length];
        bytes.get(value);
        return value;
    }

    public String readString() {
        return new String(readBytes(), UTF_8);
    }

    /** Reads the index of a union branch or an enum symbol, and returns that choice. */
    public <T> T readChoice(List<T> choices) {
        int index = readInt();
        if (index < 0 || index >= choices.size()) {
            throw malformed("it selects branch or symbol " + index + " of " + choices.size());
        }
        return choices.get(index);
    }

    /** Runs the reader once per element of an array or entry of a map. */
    public void readItems(Runnable reader) {
        for (long count = readLong(); count != 0; count = readLong()) {
            if (count < 0) {
                // A negative count is followed by the block's size in bytes.
                readLong();
            }
            long items = Math.abs(Math.max(count, -Long.MAX_VALUE));
            enter(items);
            for (long i = 0; i < items; i++) {
                reader.run();
            }
            leave();
        }
    }

    /** Begins a record or block of this many values; {@link #leave} ends it. */
    public void enter(long values) {
        if (values > valuesLeft || ++depth > Json.MAX_DEPTH) {
            throw malformed("it has too many values or is nested too deeply");
        }
        valuesLeft -= values;
    }

    public void leave() {
        depth--;
    }

    private static InvalidDataException malformed(String reason) {
        return new InvalidDataException("the Avro data does not match its schema: " + reason);
    }
}
