package io.millrace.hosted.store;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * The file of a checkpoint that holds a store's entries. Each entry consists of the key length, the value length or -1
 * for a tombstone, the key and the value.
 */
public final class EntryFile implements AutoCloseable {

    private static final String NAME = "entries";
    private static final int BUFFER_BYTES = 128 * 1024;
    private static final int LENGTHS_BYTES = 2 * Integer.BYTES;

    private final OutputStream out;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    /** Creates the file for writing. */
    EntryFile(Path directory) throws IOException {
        out = Files.newOutputStream(directory.resolve(NAME));
    }

    /** @param value null for a tombstone */
    void write(byte[] key, byte[] value) throws IOException {
        if (buffer.remaining() < LENGTHS_BYTES) {
            flush();
        }
        buffer.putInt(key.length).putInt(value == null ? -1 : value.length);
        append(key);
        if (value != null) {
            append(value);
        }
    }

    private void append(byte[] bytes) throws IOException {
        if (bytes.length <= buffer.remaining()) {
            buffer.put(bytes);
        } else {
            flush();
            out.write(bytes);
        }
    }

    private void flush() throws IOException {
        out.write(buffer.array(), 0, buffer.position());
        buffer.clear();
    }

    @Override
    public void close() throws IOException {
        try (out) {
            flush();
        }
    }

    /** Passes the key and value of each entry to the action, in the order in which they were written. */
    static void read(Path directory, BiConsumer<byte[], byte[]> action) throws IOException {
        Path file = directory.resolve(NAME);
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
            for (long remaining = Files.size(file); remaining > 0; ) {
                long lengths = in.readLong();
                byte[] key = read(in, (int) (lengths >> Integer.SIZE));
                byte[] value = (int) lengths < 0 ? null : read(in, (int) lengths);
                remaining -= (long) LENGTHS_BYTES + key.length + (value == null ? 0 : value.length);
                action.accept(key, value);
            }
        }
    }

    private static byte[] read(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }
}
