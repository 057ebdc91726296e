package io.millrace.sql.wire;

import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.TextFormat;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A message from the client. Reading past its end is a protocol error. */
final class Message {

    final char type;
    private final ByteBuffer body;

    private Message(char type, byte[] body) {
        this.type = type;
        this.body = ByteBuffer.wrap(body);
    }

    /** Returns null at the end of the stream. */
    static Message read(DataInputStream in, int maxBytes) throws IOException {
        int type = in.read();
        return type < 0 ? null : readBody((char) type, in, maxBytes);
    }

    /** Reads a message of the startup phase, which has no type. */
    static Message readStartup(DataInputStream in, int maxBytes) throws IOException {
        return readBody('\0', in, maxBytes);
    }

    private static Message readBody(char type, DataInputStream in, int maxBytes) throws IOException {
        int length = in.readInt();
        if (length < Integer.BYTES) {
            throw violation("invalid message length");
        }
        if (length - Integer.BYTES > maxBytes) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a message of " + length + " bytes exceeds the limit of "
                    + maxBytes + "; split the statement, or raise sql.max.statement.bytes");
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
        return TextFormat.decodeUtf8(body.array(), start, length);
    }

    void end() {
        if (body.hasRemaining()) {
            throw violation("invalid message format");
        }
    }
}
