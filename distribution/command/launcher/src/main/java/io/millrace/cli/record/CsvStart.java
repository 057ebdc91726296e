package io.millrace.cli.record;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The CSV dialect, as detected from the start of the input.
 *
 * @param rest the input from the header on, decoded as ISO-8859-1
 * @param isDelimiterAssumed whether no delimiter was given or detected, because the header has one column
 * @param hasSpaceAfterDelimiter whether the header has a space after every delimiter, as in hand-written files
 */
record CsvStart(Reader rest, char delimiter, boolean isDelimiterAssumed, boolean isSpaced, int linesBefore) {

    static final String DELIMITERS = ",;\t|";
    private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";
    private static final int MAX_LINE_BYTES = 1 << 20;

    /** @throws IllegalArgumentException if the delimiter is ambiguous, or the input is not text */
    static CsvStart read(InputStream input, Character given, int skippedLines) throws IOException {
        BufferedReader text = new BufferedReader(new InputStreamReader(input, StandardCharsets.ISO_8859_1));
        skip(text, UTF_8_MARK);
        Character delimiter = given;
        for (int before = 0;; before++) {
            text.mark(MAX_LINE_BYTES + 2);
            String line = line(text, before >= skippedLines);
            if (line != null && (line.startsWith("PK\3\4") || line.indexOf(0) >= 0)) {
                throw new IllegalArgumentException("the input is not text; save a spreadsheet as CSV first, or specify its encoding with --encoding");
            }
            if (line != null && line.matches("(?i)\"?sep=.\"?\\s*")) {
                // Excel's declaration of the delimiter.
                delimiter = given != null ? given : line.charAt(line.indexOf('=') + 1);
            } else if (line == null || before >= skippedLines && !line.isBlank()) {
                text.reset();
                Character found = delimiter != null || line == null ? delimiter : recognized(line);
                return new CsvStart(text, found == null ? ',' : found, found == null, found != null && isSpaced(line, found), before);
            }
            if (line.endsWith("\r")) {
                skip(text, "\n");
            }
        }
    }

    private static void skip(Reader text, String optional) throws IOException {
        text.mark(optional.length());
        for (int i = 0; i < optional.length(); i++) {
            if (text.read() != optional.charAt(i)) {
                text.reset();
                return;
            }
        }
    }

    /** @return the line with the first character of its terminator; null at the end of the input */
    private static String line(BufferedReader text, boolean heedsQuotes) throws IOException {
        StringBuilder line = new StringBuilder();
        boolean isQuoted = false;
        for (int next = text.read(); next >= 0; next = text.read()) {
            if (!isQuoted && (next == '\n' || next == '\r')) {
                return line.append((char) next).toString();
            }
            if (line.length() == MAX_LINE_BYTES) {
                throw new IllegalArgumentException("the header is longer than " + (MAX_LINE_BYTES >> 20) + " MB; check that the input is CSV and that its quotes are closed");
            }
            isQuoted ^= heedsQuotes && next == '"' && (isQuoted || line.isEmpty() || (DELIMITERS + '"').indexOf(line.charAt(line.length() - 1)) >= 0);
            line.append((char) next);
        }
        return line.isEmpty() ? null : line.toString();
    }

    /** @return the most frequent delimiter outside quotes; null if there is none */
    private static Character recognized(String header) {
        String bare = withoutQuoted(header);
        long most = DELIMITERS.chars().mapToLong(sign -> count(bare, sign)).max().orElseThrow();
        List<Character> found = DELIMITERS.chars().filter(sign -> most > 0 && count(bare, sign) == most).mapToObj(sign -> (char) sign).toList();
        if (found.size() > 1) {
            throw new IllegalArgumentException("the header has as many '" + found.get(0) + "' as '" + found.get(1) + "'; specify the delimiter with --delimiter");
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    private static boolean isSpaced(String header, char delimiter) {
        String bare = header == null ? "" : withoutQuoted(header);
        return bare.indexOf(delimiter) >= 0 && bare.replace(delimiter + " ", "").indexOf(delimiter) < 0;
    }

    private static String withoutQuoted(String line) {
        return line.replaceAll("\"[^\"]*+\"", "");
    }

    private static long count(String text, int sign) {
        return text.chars().filter(each -> each == sign).count();
    }
}
