package io.millrace.cli.record;

import io.millrace.api.text.Line;
import io.millrace.api.text.LineReader;
import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.function.Consumer;

/** The characters of a CSV file. Follows the quotes, because a byte order mark inside them is data. */
final class CsvText extends Reader {

    private static final int MAX_HEADER_CHARS = 1 << 20;

    private final LineReader lines;
    private Consumer<String> warnings;
    private String delimiters = CsvDialect.DELIMITERS;
    private boolean trims;
    private boolean isQuoted;
    private CharBuffer pending = CharBuffer.allocate(0);

    CsvText(LineReader lines, Consumer<String> warnings) {
        this.lines = lines;
        this.warnings = warnings;
    }

    /** Returns the next line with its line end, or all lines up to a closing quote; null at the end. */
    String row(boolean respectQuotes) throws IOException {
        StringBuilder row = new StringBuilder();
        while (appendLine(row) && isQuoted && respectQuotes) {
            if (row.length() > MAX_HEADER_CHARS) {
                throw new IllegalArgumentException("the header is longer than " + (MAX_HEADER_CHARS >> 20)
                        + " MB; check that the input is CSV and that its quotes are closed");
            }
        }
        isQuoted = false;
        return row.isEmpty() ? null : row.toString();
    }

    /** Lets {@link #read} start with the header. */
    void resume(String header, CsvDialect dialect) {
        pending = CharBuffer.wrap(header);
        delimiters = String.valueOf(dialect.delimiter());
        trims = dialect.hasSpaceAfterDelimiter();
    }

    private boolean appendLine(StringBuilder text) throws IOException {
        Line line = lines.next();
        if (line == null) {
            return false;
        }
        if (warnings != null && !line.isUtf8()) {
            warnings.accept("line " + line.number()
                    + " is not UTF-8 and is read as Windows-1252, as Excel saves it in Western locales;"
                    + " specify another encoding with --encoding");
            warnings = null;
        }
        String content = line.lenientText();
        text.append(isQuoted ? line.marks() : "").append(content).append(line.end());
        boolean mayOpen = !isQuoted;
        for (char next : content.toCharArray()) {
            boolean isQuote = next == '"' && (isQuoted || mayOpen);
            isQuoted ^= isQuote;
            mayOpen = isQuote || delimiters.indexOf(next) >= 0 || mayOpen && trims && next <= ' ';
        }
        return true;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        while (!pending.hasRemaining()) {
            StringBuilder line = new StringBuilder();
            if (!appendLine(line)) {
                return -1;
            }
            pending = CharBuffer.wrap(line);
        }
        return pending.read(CharBuffer.wrap(into, offset, length));
    }

    @Override
    public void close() {
        // The input belongs to the caller.
    }
}
