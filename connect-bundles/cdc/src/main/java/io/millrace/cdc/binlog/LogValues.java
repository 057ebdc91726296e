package io.millrace.cdc.binlog;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Converts values from their binlog encoding to the text that the server prints. */
public final class LogValues {

    private static final int GROUPS = 8;
    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private LogValues() {}

    /** The binlog omits trailing zero bytes of fixed-length types. */
    public static String uuid(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(stored, 16));
        return new UUID(bytes.getLong(), bytes.getLong()).toString();
    }

    /** MySQL's latin1 is Windows-1252, except that the five undefined bytes map to the same control characters. */
    public static String latin1(byte[] stored) {
        char[] text = new String(stored, WINDOWS_1252).toCharArray();
        for (int i = 0; i < text.length; i++) {
            if (text[i] == '\uFFFD') {
                text[i] = (char) (stored[i] & 0xff);
            }
        }
        return new String(text);
    }

    /** @param length 4 or 16 */
    public static String inet(byte[] stored, int length) {
        byte[] bytes = Arrays.copyOf(stored, length);
        if (length == 4) {
            return dotted(bytes, 0);
        }
        int[] groups = IntStream.range(0, GROUPS)
                .map(i -> (bytes[2 * i] & 0xff) << 8 | (bytes[2 * i + 1] & 0xff))
                .toArray();
        // MariaDB abbreviates the first of the longest runs of zeros, even a single one.
        int gap = -1;
        int gapLength = 0;
        int run = 0;
        for (int i = 0; i < GROUPS; i++) {
            run = groups[i] == 0 ? run + 1 : 0;
            if (run > gapLength) {
                gapLength = run;
                gap = i - run + 1;
            }
        }
        if (gap == 0 && (gapLength == 6 || gapLength == 5 && groups[5] == 0xffff)) {
            return (gapLength == 6 ? "::" : "::ffff:") + dotted(bytes, 12);
        }
        return gap < 0 ? hex(groups, 0, GROUPS) : hex(groups, 0, gap) + "::" + hex(groups, gap + gapLength, GROUPS);
    }

    private static String hex(int[] groups, int from, int to) {
        return Arrays.stream(groups, from, to).mapToObj(Integer::toHexString).collect(Collectors.joining(":"));
    }

    private static String dotted(byte[] bytes, int from) {
        return IntStream.range(from, from + 4)
                .mapToObj(i -> Integer.toString(bytes[i] & 0xff))
                .collect(Collectors.joining("."));
    }

    /** @param literal a quoted member of an ENUM or SET, as in the column definition */
    public static String member(String literal) {
        char quote = literal.isEmpty() ? ' ' : literal.charAt(0);
        if (quote != '\'' && quote != '"' || literal.length() < 2) {
            return literal;
        }
        StringBuilder member = new StringBuilder();
        int at = 1;
        while (at < literal.length() - 1) {
            char c = literal.charAt(at++);
            if (c == '\\') {
                char escaped = literal.charAt(at++);
                int special = "0bnrtZ".indexOf(escaped);
                member.append(escaped == '%' || escaped == '_' ? "\\" : "")
                        .append(special < 0 ? escaped : "\0\b\n\r\t\032".charAt(special));
            } else {
                member.append(c);
                at += c == quote ? 1 : 0;
            }
        }
        // The server drops trailing spaces.
        return member.toString().replaceFirst(" +$", "");
    }
}
