package io.millrace.cli.record;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Transcodes text to UTF-8. Never waits for more than one line of input, so that pipes keep flowing. Not thread-safe.
 * Reading malformed text throws {@link IllegalArgumentException}.
 */
public final class Utf8Input extends InputStream {

    private static final int SAMPLE_BYTES = 64;

    private final Reader text;
    private final Charset charset;
    private final char[] chars = new char[8192];
    private byte[] encoded = {};
    private int position;

    private Utf8Input(InputStream input, Charset charset) {
        this.text = new InputStreamReader(input, charset.newDecoder());
        this.charset = charset;
    }

    /**
     * Blocks until the first line has arrived.
     *
     * @param charset null to detect UTF-16 and UTF-32, and to pass everything else through unchanged
     */
    public static InputStream of(InputStream input, Charset charset) throws IOException {
        BufferedInputStream buffered = new BufferedInputStream(input);
        Charset detected = charset != null ? charset : detectCharset(sample(buffered));
        return detected == null ? buffered : new Utf8Input(buffered, detected);
    }

    /** Returns the first bytes in hexadecimal, up to the first line feed. */
    private static String sample(InputStream input) throws IOException {
        input.mark(SAMPLE_BYTES);
        StringBuilder sample = new StringBuilder();
        for (int next = 0, count = 0; count < SAMPLE_BYTES && next != '\n' && (next = input.read()) >= 0; count++) {
            sample.append(HexFormat.of().toHexDigits((byte) next));
        }
        input.reset();
        return sample.toString();
    }

    private static Charset detectCharset(String sample) {
        // Without a byte-order mark: three printable ASCII characters, each with a zero byte.
        String ascii = "(?:[2-6].|7[^f]|09|0d)";
        if (sample.startsWith("fffe0000")) {
            return StandardCharsets.UTF_32LE;
        } else if (sample.startsWith("0000feff")) {
            return StandardCharsets.UTF_32BE;
        } else if (sample.startsWith("fffe") || sample.matches("(?:" + ascii + "00){3}.*")) {
            return StandardCharsets.UTF_16LE;
        } else if (sample.startsWith("feff") || sample.matches("(?:00" + ascii + "){3}.*")) {
            return StandardCharsets.UTF_16BE;
        }
        return null;
    }

    @Override
    public int read() throws IOException {
        return fill() ? encoded[position++] & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, encoded.length - position);
        System.arraycopy(encoded, position, into, offset, count);
        position += count;
        return count;
    }

    @Override
    public int available() throws IOException {
        return position < encoded.length ? encoded.length - position : text.ready() ? 1 : 0;
    }

    private boolean fill() throws IOException {
        if (position < encoded.length) {
            return true;
        }
        try {
            int count = text.read(chars, 0, chars.length - 1);
            if (count < 0) {
                return false;
            }
            if (Character.isHighSurrogate(chars[count - 1])) {
                chars[count++] = (char) text.read();
            }
            encoded = new String(chars, 0, count).getBytes(StandardCharsets.UTF_8);
            position = 0;
            return true;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "the input is not valid " + charset
                            + "; specify its encoding with --encoding, or write its bytes unchanged with --encoding"
                            + " binary",
                    e);
        }
    }
}
