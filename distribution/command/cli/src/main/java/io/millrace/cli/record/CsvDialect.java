package io.millrace.cli.record;

import java.io.IOException;
import java.util.List;

/**
 * The CSV dialect, as detected from the start of the input.
 *
 * @param isDelimiterAssumed whether no delimiter was given or detected, because the header has one column
 * @param hasSpaceAfterDelimiter whether the header has a space after every delimiter, as in hand-written files
 */
record CsvDialect(char delimiter, boolean isDelimiterAssumed, boolean hasSpaceAfterDelimiter, int linesBefore) {

    static final String DELIMITERS = ",;\t|";

    /**
     * Leaves the text at its header.
     *
     * @throws IllegalArgumentException if the delimiter is ambiguous, or the input is not text
     */
    static CsvDialect read(CsvText text, Character specified, int skippedLines) throws IOException {
        Character delimiter = specified;
        for (int before = 0; ; before++) {
            String line = text.row(before >= skippedLines);
            if (line != null && (line.startsWith("PK\3\4") || line.indexOf(0) >= 0)) {
                throw new IllegalArgumentException(
                        "the input is not text; save a spreadsheet as CSV first, or specify its encoding with"
                                + " --encoding");
            }
            if (line != null && line.matches("(?i)\"?sep=.\"?\\s*")) {
                // Excel's declaration of the delimiter.
                delimiter = specified != null ? specified : line.charAt(line.indexOf('=') + 1);
            } else if (line == null || before >= skippedLines && !line.isBlank()) {
                Character found = delimiter != null || line == null ? delimiter : detectDelimiter(line);
                CsvDialect dialect = new CsvDialect(
                        found == null ? ',' : found,
                        found == null,
                        found != null && hasSpaceAfterDelimiter(line, found),
                        before);
                text.resume(line == null ? "" : line, dialect);
                return dialect;
            }
        }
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
