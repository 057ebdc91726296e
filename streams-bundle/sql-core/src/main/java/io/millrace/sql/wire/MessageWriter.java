package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import io.millrace.sql.type.Values;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.ZoneId;
import java.util.List;
import java.util.function.IntPredicate;

/** Writes the server's messages, for one thread. They reach the client when the buffer is full or flushed. */
final class MessageWriter {

    private static final int REUSED_BYTES = 1 << 16;

    private final DataOutputStream out;
    private ByteArrayOutputStream buffer;
    private DataOutputStream body;

    MessageWriter(OutputStream out) {
        this.out = new DataOutputStream(new BufferedOutputStream(out));
        newBuffer();
    }

    private void newBuffer() {
        buffer = new ByteArrayOutputStream();
        body = new DataOutputStream(buffer);
    }

    /** Sends the fields that were written since the previous message. */
    void send(char type) throws IOException {
        out.write(type);
        out.writeInt(Integer.BYTES + buffer.size());
        buffer.writeTo(out);
        if (buffer.size() > REUSED_BYTES) {
            newBuffer();
        }
        buffer.reset();
    }

    void flush() throws IOException {
        out.flush();
    }

    MessageWriter int32(int value) throws IOException {
        body.writeInt(value);
        return this;
    }

    MessageWriter int16(int value) throws IOException {
        body.writeShort(value);
        return this;
    }

    MessageWriter letter(char value) throws IOException {
        body.write(value);
        return this;
    }

    MessageWriter string(String value) throws IOException {
        body.write(value.replace('\0', '\uFFFD').getBytes(UTF_8));
        return letter('\0');
    }

    /** @param severity ERROR, or FATAL if the connection ends */
    void error(String severity, SqlException error) throws IOException {
        // A row may have failed halfway.
        buffer.reset();
        if (error.position() > 0) {
            letter('P').string(Integer.toString(error.position()));
        }
        report(severity, error.state().code(), error.getMessage()).send('E');
    }

    void notice(String text) throws IOException {
        report("NOTICE", "00000", text).send('N');
    }

    private MessageWriter report(String severity, String code, String text) throws IOException {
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

    void row(List<Column> columns, Object[] row, IntPredicate binary, ZoneId zone) throws IOException {
        int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            if (row[i] == null) {
                int32(-1);
                continue;
            }
            SqlType type = columns.get(i).type();
            byte[] value = binary.test(i)
                    ? BinaryFormat.encode(type, row[i])
                    : TextFormat.format(type, row[i], zone).getBytes(UTF_8);
            Values.checkLength((buffer.size() + (long) value.length) / 4);
            int32(value.length).body.write(value);
        }
        send('D');
    }
}
