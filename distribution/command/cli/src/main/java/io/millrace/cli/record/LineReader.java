package io.millrace.cli.record;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Reads lines as bytes, without decoding them. Strips CRLF line endings and a leading byte-order mark. A lone carriage
 * return ends a line only if the first 64 kB have no line feed, as in classic Mac OS files. Not thread-safe.
 */
public final class LineReader {

    private static final byte[] UTF_8_BOM = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private final InputStream input;
    private final int limit;
    private final byte[] buffer = new byte[1 << 16];
    private int from;
    private int to;
    private long number;
    private boolean mustLookAhead;
    private boolean endsAtReturn;
    private boolean isAfterReturn;
    private boolean isEof;

    /** @param limit the maximum length of a line in bytes */
    public LineReader(InputStream input, int limit) {
        this(input, limit, true);
    }

    /** @param isText false if a lone carriage return never ends a line */
    public LineReader(InputStream input, int limit, boolean isText) {
        this.mustLookAhead = isText;
        this.input = input;
        this.limit = limit;
    }

    /** Returns the number of lines read so far. */
    public long number() {
        return number;
    }

    /** Returns whether {@link #next} would block for more input. */
    public boolean wouldBlock() throws IOException {
        return lineEnd() == to && input.available() == 0;
    }

    private int lineEnd() {
        int end = from;
        while (end < to && buffer[end] != '\n' && !(endsAtReturn && buffer[end] == '\r')) {
            end++;
        }
        return end;
    }

    /** Appends to the buffer. Never reads again after EOF, because a terminal would block for more input. */
    private void fill() throws IOException {
        int count = isEof ? -1 : input.read(buffer, to, buffer.length - to);
        isEof = count < 0;
        to += Math.max(0, count);
    }

    /**
     * Reads the next line. Blocks.
     *
     * @return null at the end
     * @throws IOException also if a line exceeds the limit; the rest of it is not read
     */
    public byte[] next() throws IOException {
        if (mustLookAhead) {
            mustLookAhead = false;
            while (lineEnd() == to && to < buffer.length && !isEof) {
                fill();
            }
            endsAtReturn =
                    lineEnd() == to && (isEof || IntStream.range(0, to - 1).anyMatch(at -> buffer[at] == '\r'));
        }
        ByteArrayOutputStream line = null;
        while (true) {
            if (from == to) {
                from = 0;
                to = 0;
                fill();
                if (to == 0) {
                    return line == null ? null : finishLine(line.toByteArray());
                }
            }
            if (isAfterReturn && buffer[from] == '\n') {
                from++;
            }
            isAfterReturn = false;
            if (from == to) {
                continue;
            }
            int end = lineEnd();
            if (end - from + (line == null ? 0 : line.size()) > limit) {
                throw new IOException(
                        "line " + (number + 1) + " is longer than " + (limit >> 20) + " MB, the maximum record size");
            }
            boolean ended = end < to;
            isAfterReturn = ended && buffer[end] == '\r';
            if (ended && line == null) {
                byte[] all = Arrays.copyOfRange(buffer, from, end);
                from = end + 1;
                return finishLine(all);
            }
            line = line == null ? new ByteArrayOutputStream() : line;
            line.write(buffer, from, end - from);
            from = ended ? end + 1 : end;
            if (ended) {
                return finishLine(line.toByteArray());
            }
        }
    }

    private byte[] finishLine(byte[] line) {
        int begin = number++ == 0
                        && line.length >= UTF_8_BOM.length
                        && Arrays.equals(line, 0, UTF_8_BOM.length, UTF_8_BOM, 0, UTF_8_BOM.length)
                ? UTF_8_BOM.length
                : 0;
        int end = line.length > begin && line[line.length - 1] == '\r' ? line.length - 1 : line.length;
        return begin == 0 && end == line.length ? line : Arrays.copyOfRange(line, begin, end);
    }
}
