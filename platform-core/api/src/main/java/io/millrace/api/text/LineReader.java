package io.millrace.api.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Streams a user's file or standard input as lines. Converts UTF-16 and UTF-32, with or without a byte order mark, to
 * UTF-8. Never waits for input beyond a line feed, so that pipes keep flowing. Not thread-safe.
 */
public final class LineReader {

    /** Which bytes end a line. */
    public enum Mode {
        /** LF, CRLF and CR. */
        TEXT,
        /** LF and CRLF. A lone CR is data, unless the first 64 kB have no LF, as in classic Mac OS files. */
        RECORDS,
        /** LF and CRLF. Nothing is converted, and only the first line can have a byte order mark. */
        BINARY
    }

    private static final int CHUNK = 1 << 16;
    private static final byte[] MARK = "\ufeff".getBytes(StandardCharsets.UTF_8);
    /** A noncharacter. It replaces malformed input, and is also what a mark of the other byte order decodes to. */
    private static final String MALFORMED = "\ufffe";
    /** The bytes of UTF-8 text that was appended to UTF-16. */
    private static final String APPENDED = "(?s)\u00ef\u00bb\u00bf.*|[\t\r\n -~]*[ -~]{3}\r?\n";

    private final InputStream input;
    private final Mode mode;
    private final int limit;
    private Charset charset;
    private Reader decoder;
    private Pattern appended;
    private byte[] buffer = new byte[CHUNK];
    private int from;
    private int to;
    private long number;
    private boolean endsAtReturn;
    private boolean isEof;

    /** Reads text with lines of up to 256 MB. */
    public LineReader(InputStream input) throws IOException {
        this(input, null, Mode.TEXT, 256 << 20);
    }

    /**
     * Blocks until the first line has arrived.
     *
     * @param charset the input's encoding; null to detect UTF-16 and UTF-32, and to leave other input unchanged
     * @param limit the maximum length of a line in bytes
     */
    public LineReader(InputStream input, Charset charset, Mode mode, int limit) throws IOException {
        this.input = input;
        this.mode = mode;
        this.limit = limit;
        if (mode == Mode.BINARY) {
            return;
        }
        lineLength(Encoding.SAMPLE_BYTES);
        this.charset = charset == null ? Encoding.detect(buffer, to) : charset;
        if (this.charset != null) {
            InputStream start = new ByteArrayInputStream(Arrays.copyOf(buffer, to));
            decoder = new InputStreamReader(
                    isEof ? start : new SequenceInputStream(start, input),
                    this.charset
                            .newDecoder()
                            .onMalformedInput(CodingErrorAction.REPLACE)
                            .onUnmappableCharacter(CodingErrorAction.REPLACE)
                            .replaceWith(MALFORMED));
            appended = charset == null ? Pattern.compile(APPENDED) : null;
            to = 0;
            isEof = false;
        }
        int length = lineLength(CHUNK);
        endsAtReturn = mode == Mode.TEXT
                || !has(length)
                || length == CHUNK && new String(buffer, 0, CHUNK - 1, StandardCharsets.ISO_8859_1).contains("\r");
    }

    /** Returns the encoding that the input is converted from, or UTF-8 if it is not converted. */
    public Charset charset() {
        return charset == null ? StandardCharsets.UTF_8 : charset;
    }

    /** Returns whether {@link #next} may block for more input. */
    public boolean wouldBlock() throws IOException {
        for (int at = from; at < to; at++) {
            if (isLineEnd(buffer[at])) {
                return false;
            }
        }
        return decoder == null ? input.available() == 0 : !decoder.ready();
    }

    /**
     * Reads the next line. Blocks.
     *
     * @return null at the end
     * @throws IOException also if the line exceeds the limit; the rest of it is not read
     * @throws IllegalArgumentException with the line number, if the line is not valid in the input's encoding
     */
    public Line next() throws IOException {
        int length = lineLength(limit + 1);
        if (!has(0)) {
            return null;
        }
        number++;
        if (length > limit) {
            throw new IOException("line " + number + " is longer than " + (limit >> 20) + " MB; split it");
        }
        String end = !has(length) ? "" : buffer[from + length] == '\n' ? "\n" : "\r";
        if (end.equals("\r") && has(length + 1) && buffer[from + length + 1] == '\n') {
            end = "\r\n";
        } else if (mode != Mode.TEXT && length > 0 && buffer[from + length - 1] == '\r') {
            end = "\r" + end;
            length--;
        }
        int start = from;
        int stop = from + length;
        while ((mode != Mode.BINARY || (number == 1 && start == from))
                && Arrays.equals(buffer, start, Math.min(start + 3, stop), MARK, 0, 3)) {
            start += 3;
        }
        Line line = new Line(number, "\ufeff".repeat((start - from) / 3), Arrays.copyOfRange(buffer, start, stop), end);
        from = stop + end.length();
        if (decoder != null && isMalformed(new String(line.bytes(), StandardCharsets.UTF_8))) {
            throw new IllegalArgumentException(
                    "line " + number + " is not valid " + charset + "; save the whole file as UTF-8");
        }
        return line;
    }

    private boolean isMalformed(String text) {
        return text.contains(MALFORMED)
                || appended != null
                        && appended.matcher(new String(text.getBytes(charset), StandardCharsets.ISO_8859_1))
                                .matches();
    }

    private int lineLength(int max) throws IOException {
        int length = 0;
        while (length < max && has(length) && !isLineEnd(buffer[from + length])) {
            length++;
        }
        return length;
    }

    private boolean isLineEnd(byte next) {
        return next == '\n' || next == '\r' && endsAtReturn;
    }

    /** Waits for the byte at this offset. Never reads again after EOF, because a terminal would block. */
    private boolean has(int offset) throws IOException {
        while (from + offset >= to && !isEof) {
            fill();
        }
        return from + offset < to;
    }

    private void fill() throws IOException {
        if (buffer.length - to < CHUNK / 2) {
            buffer = Arrays.copyOfRange(buffer, from, from + CHUNK + (to - from) / 2 * 3);
            to -= from;
            from = 0;
        }
        int count;
        if (decoder == null) {
            count = input.read(buffer, to, CHUNK / 2);
        } else {
            char[] chars = new char[CHUNK / 8];
            count = decoder.read(chars);
            if (count > 0) {
                byte[] utf8 = new String(chars, 0, count).getBytes(StandardCharsets.UTF_8);
                System.arraycopy(utf8, 0, buffer, to, utf8.length);
                count = utf8.length;
            }
        }
        isEof = count < 0;
        to += Math.max(0, count);
    }
}
