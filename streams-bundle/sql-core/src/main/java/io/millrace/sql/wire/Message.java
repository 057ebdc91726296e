package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.catalog.Memory;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;

/** A message from the client. Reading past its end is a protocol error. */
final class Message {

    private static final int SMALL_BYTES = 4096;

    final char type;
    Charset charset = UTF_8;
    /** Why the message was discarded; null if it was not. */
    SqlException refusal;

    private final ByteBuffer body;

    private Message(char type, byte[] body) {
        this.type = type;
        this.body = ByteBuffer.wrap(body);
    }

    /** Returns null at the end of the stream. */
    static Message read(DataInputStream in, int maxBytes) throws IOException {
        return read(in, maxBytes, null);
    }

    /** @param memory is charged for the message and its decoded text; null for none */
    static Message read(DataInputStream in, int maxBytes, Memory memory) throws IOException {
        int type = in.read();
        return type < 0 ? null : readBody((char) type, in, maxBytes, memory);
    }

    /** Reads a message of the startup phase, which has no type. */
    static Message readStartup(DataInputStream in, int maxBytes) throws IOException {
        return readBody('\0', in, maxBytes, null);
    }

    private static Message readBody(char type, DataInputStream in, int maxBytes, Memory memory) throws IOException {
        int length = in.readInt();
        if (length < Integer.BYTES) {
            throw violation("invalid message length");
        }
        if (length - Integer.BYTES > maxBytes) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a message of " + length + " bytes exceeds the limit of "
                    + maxBytes + "; split the statement, or raise sql.max.statement.bytes");
        }
        try {
            if (memory != null && length > SMALL_BYTES) {
                memory.reserve(4L * length);
            }
        } catch (SqlException e) {
            in.skipNBytes(length - Integer.BYTES);
            Message discarded = new Message(type, new byte[0]);
            discarded.refusal = e;
            return discarded;
        }
        // Allocates as the bytes arrive, and not for the length that the client claims.
        byte[] body = in.readNBytes(length - Integer.BYTES);
        if (body.length < length - Integer.BYTES) {
            throw new EOFException();
        }
        return new Message(type, body);
    }

    static SqlException violation(String problem) {
        return SqlState.PROTOCOL_VIOLATION.error(problem);
    }

    int size() {
        return body.capacity();
    }

    private ByteBuffer need(int bytes) {
        if (bytes < 0 || body.remaining() < bytes) {
            throw violation("insufficient data left in message");
        }
        return body;
    }

    char letter() {
        return (char) need(1).get();
    }

    /** Reads an unsigned 16-bit number. */
    int count() {
        return need(Short.BYTES).getChar();
    }

    int int32() {
        return need(Integer.BYTES).getInt();
    }

    /** Reads a length and that many bytes; null for the length -1. */
    byte[] value() {
        int length = int32();
        if (length == -1) {
            return null;
        }
        need(length);
        byte[] value = new byte[length];
        body.get(value);
        return value;
    }

    String string() {
        int start = body.position();
        int length = 0;
        while (letter() != 0) {
            length++;
        }
        return Transcoding.decode(body.array(), start, length, charset);
    }

    byte[] rest() {
        return Arrays.copyOfRange(body.array(), body.position(), body.limit());
    }

    void end() {
        if (body.hasRemaining()) {
            throw violation("invalid message format");
        }
    }
}
