package io.millrace.api.objects;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** A range of an open file. Fails if the file ends early. */
final class FileRange extends InputStream {

    /** The JDK keeps a direct buffer of the size of a thread's largest read. */
    private static final int MAX_READ_BYTES = 256 * 1024;

    private final String name;
    private final FileChannel file;
    private final long end;
    private long position;

    FileRange(String name, FileChannel file, long position, long length) {
        this.name = name;
        this.file = file;
        this.position = position;
        this.end = position + length;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (position == end) {
            return length == 0 ? 0 : -1;
        }
        int wanted = (int) Math.min(Math.min(length, MAX_READ_BYTES), end - position);
        int read = file.read(ByteBuffer.wrap(bytes, offset, wanted), position);
        if (read < 0) {
            throw new EOFException(name + " has " + file.size() + " bytes, expected at least " + end);
        }
        position += read;
        return read;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
