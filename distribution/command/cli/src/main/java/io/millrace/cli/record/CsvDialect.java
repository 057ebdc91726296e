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
record CsvDialect(
        Reader rest, char delimiter, boolean isDelimiterAssumed, boolean hasSpaceAfterDelimiter, int linesBefore) {

    static final String DELIMITERS = ",;\t|";
    private static final String UTF_8_BOM = "\u00ef\u00bb\u00bf";
    private static final int MAX_LINE_BYTES = 1 << 20;

    /** @throws IllegalArgumentException if the delimiter is ambiguous, or the input is not text */
    static CsvDialect read(InputStream input, Character specified, int skippedLines) throws IOException {
        BufferedReader text = new BufferedReader(new InputStreamReader(input, StandardCharsets.ISO_8859_1));
        skip(text, UTF_8_BOM);
        Character delimiter = specified;
        for (int before = 0; ; before++) {
            text.mark(MAX_LINE_BYTES + 2);
            String line = line(text, before >= skippedLines);
            if (line != null && (line.startsWith("PK\3\4") || line.indexOf(0) >= 0)) {
                throw new IllegalArgumentException(
                        "the input is not text; save a spreadsheet as CSV first, or specify its encoding with"
                                + " --encoding");
            }
            if (line != null && line.matches("(?i)\"?sep=.\"?\\s*")) {
                // Excel's declaration of the delimiter.
                delimiter = specified != null ? specified : line.charAt(line.indexOf('=') + 1);
            } else if (line == null || before >= skippedLines && !line.isBlank()) {
                text.reset();
                Character found = delimiter != null || line == null ? delimiter : detectDelimiter(line);
                return new CsvDialect(
                        text,
                        found == null ? ',' : found,
                        found == null,
                        found != null && hasSpaceAfterDelimiter(line, found),
                        before);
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
    private static String line(BufferedReader text, boolean respectQuotes) throws IOException {
        StringBuilder line = new StringBuilder();
        boolean isQuoted = false;
        for (int next = text.read(); next >= 0; next = text.read()) {
            if (!isQuoted && (next == '\n' || next == '\r')) {
                return line.append((char) next).toString();
            }
            if (line.length() == MAX_LINE_BYTES) {
                throw new IllegalArgumentException("the header is longer than " + (MAX_LINE_BYTES >> 20)
                        + " MB; check that the input is CSV and that its quotes are closed");
            }
            isQuoted ^= respectQuotes
                    && next == '"'
                    && (isQuoted || line.isEmpty() || (DELIMITERS + '"').indexOf(line.charAt(line.length() - 1)) >= 0);
            line.append((char) next);
        }
        return line.isEmpty() ? null : line.toString();
    }

    /** @return the most frequent delimiter outside quotes; null if there is none */
    private static Character detectDelimiter(String header) {
        String unquoted = withoutQuoted(header);
        long maxCount = DELIMITERS
                .chars()
                .mapToLong(candidate -> count(unquoted, candidate))
                .max()
                .orElseThrow();
        List<Character> found = DELIMITERS
                .chars()
                .filter(candidate -> maxCount > 0 && count(unquoted, candidate) == maxCount)
                .mapToObj(candidate -> (char) candidate)
                .toList();
        if (found.size() > 1) {
            throw new IllegalArgumentException("the header has as many '" + found.get(0) + "' as '" + found.get(1)
                    + "'; specify the delimiter with --delimiter");
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    private static boolean hasSpaceAfterDelimiter(String header, char delimiter) {
        String unquoted = header == null ? "" : withoutQuoted(header);
        return unquoted.indexOf(delimiter) >= 0
                && unquoted.replace(delimiter + " ", "").indexOf(delimiter) < 0;
    }

    private static String withoutQuoted(String line) {
        return line.replaceAll("\"[^\"]*+\"", "");
    }

    private static long count(String text, int candidate) {
        return text.chars().filter(each -> each == candidate).count();
    }
}
