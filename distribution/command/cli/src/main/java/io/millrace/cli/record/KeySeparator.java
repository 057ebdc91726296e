package io.millrace.cli.record;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a line into key and value. As in kcat, {@code \t}, {@code \n}, {@code \r} and {@code \xNN} are escapes, and
 * any other backslash is literal.
 */
public final class KeySeparator {

    private static final Pattern ESCAPE = Pattern.compile("\\\\([tnr0]|x\\p{XDigit}{2})");

    private final String text;
    private final byte[] bytes;

    public KeySeparator(String text) {
        this.text = text;
        this.bytes = unescape(text);
    }

    public static byte[] unescape(String text) {
        // One character for each byte, so that an escape can stand for any byte.
        String raw = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        return ESCAPE.matcher(raw)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        switch (escape.group(1)) {
                            case "t" -> "\t";
                            case "n" -> "\n";
                            case "r" -> "\r";
                            case "0" -> "\0";
                            default ->
                                Character.toString(
                                        HexFormat.fromHexDigits(escape.group(1).substring(1)));
                        }))
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** @throws IllegalArgumentException if the line has no separator */
    public InputRecord split(String label, byte[] line) {
        for (int end = 0; end + bytes.length <= line.length; end++) {
            if (Arrays.equals(line, end, end + bytes.length, bytes, 0, bytes.length)) {
                return new InputRecord(
                        label, Arrays.copyOf(line, end), Arrays.copyOfRange(line, end + bytes.length, line.length));
            }
        }
        throw new IllegalArgumentException(label + " has no key separator '" + text + "'");
    }
}
