package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import io.millrace.sql.type.Values;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.ZoneId;
import java.util.List;
import java.util.function.IntPredicate;

/** Writes the server's messages, for one thread. They reach the client when the buffer is full or flushed. */
final class MessageWriter {

    private static final int HEADER_BYTES = 1 + Integer.BYTES;
    private static final int BUFFER_BYTES = 16 << 10;

    Charset charset = UTF_8;

    private final OutputStream out;
    /** Holds whole messages up to {@link #start}, then room for a header, then the fields of the next message. */
    private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).position(HEADER_BYTES);

    private int start;

    MessageWriter(OutputStream out) {
        this.out = out;
    }

    /** Sends the fields that were written since the previous message. */
    void send(char type) throws IOException {
        buffer.put(start, (byte) type).putInt(start + 1, buffer.position() - start - 1);
        start = buffer.position();
        if (start > BUFFER_BYTES / 2) {
            flush();
        } else {
            buffer.position(start + HEADER_BYTES);
        }
    }

    /** Must be called between messages. */
    void flush() throws IOException {
        ByteBuffer full = buffer;
        int length = start;
        start = 0;
        buffer = (full.capacity() > BUFFER_BYTES ? ByteBuffer.allocate(BUFFER_BYTES) : full).position(HEADER_BYTES);
        // In parts, because a socket keeps native memory of the size of its thread's largest write.
        for (int at = 0; at < length; at += BUFFER_BYTES) {
            out.write(full.array(), at, Math.min(BUFFER_BYTES, length - at));
        }
    }

    private ByteBuffer room(int bytes) {
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(buffer.position() * 2 + bytes + BUFFER_BYTES)
                    .put(buffer.flip());
        }
        return buffer;
    }

    MessageWriter int32(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    MessageWriter int16(int value) {
        room(Short.BYTES).putShort((short) value);
        return this;
    }

    MessageWriter letter(char value) {
        room(1).put((byte) value);
        return this;
    }

    MessageWriter bytes(byte[] value) {
        room(value.length).put(value);
        return this;
    }

    MessageWriter string(String value) {
        return bytes(value.replace('\0', '\uFFFD').getBytes(charset)).letter('\0');
    }

    byte[] encode(String text) {
        return Transcoding.encode(text, charset);
    }

    /** @param severity ERROR, or FATAL if the connection ends */
    void error(String severity, SqlException error) throws IOException {
        // A row may have failed halfway.
        buffer.position(start + HEADER_BYTES);
        if (error.position() > 0) {
            letter('P').string(Integer.toString(error.position()));
        }
        report(severity, error.state().code(), error.getMessage()).send('E');
    }

    void notice(String severity, String code, String text) throws IOException {
        report(severity, code, text).send('N');
    }

    private MessageWriter report(String severity, String code, String text) {
        return letter('S')
                .string(severity)
                .letter('V')
                .string(severity)
                .letter('C')
                .string(code)
                .letter('M')
                .string(text)
                .letter('\0');
    }

    /** @param columns null for a statement without rows */
    void rowDescription(List<Column> columns, IntPredicate binary) throws IOException {
        if (columns == null) {
            send('n');
            return;
        }
        int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            SqlType type = columns.get(i).type();
            string(columns.get(i).name())
                    .int32(0)
                    .int16(0)
                    .int32(type.oid())
                    .int16(type.size())
                    .int32(type.modifier())
                    .int16(binary.test(i) ? 1 : 0);
        }
        send('T');
    }

    /** Writes the fields of a row. */
    MessageWriter values(List<Column> columns, Object[] row, IntPredicate binary, ZoneId zone) {
        int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            if (row[i] == null) {
                int32(-1);
                continue;
            }
            SqlType type = columns.get(i).type();
            byte[] value = binary.test(i)
                    ? Transcoding.convert(type, BinaryFormat.encode(type, row[i]), UTF_8, charset)
                    : encode(TextFormat.format(type, row[i], zone));
            Values.checkLength((buffer.position() - start + (long) value.length) / 4);
            int32(value.length).bytes(value);
        }
        return this;
    }
}
