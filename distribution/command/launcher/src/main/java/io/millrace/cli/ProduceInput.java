package io.millrace.cli;

import io.millrace.cli.record.CsvRecords;
import io.millrace.cli.record.Draft;
import io.millrace.cli.record.JsonRecords;
import io.millrace.cli.record.KeySeparator;
import io.millrace.cli.record.Lines;
import io.millrace.cli.record.Utf8Input;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code produce} that say what its input is, and the reading of it. */
final class ProduceInput {

    enum Format {
        LINES, JSON, CSV;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Takes what is read. */
    interface Sink {

        /** A value, or a key and a value. */
        void line(String what, byte[] line) throws IOException;

        void row(Draft draft) throws IOException;

        void record(Draft draft) throws IOException, InterruptedException;

        /** No more input is ready at the moment. */
        void idle() throws IOException;
    }

    /** A record of the largest size, as Base64 or with some escapes. */
    private static final int MAX_JSON_LINE_BYTES = 2 * Produce.MOST_BYTES;
    private static final String BINARY = "binary";

    @Option(names = "--input", paramLabel = "FORMAT", description = "What the input is: lines, each a value; json, records as 'millrace consume --json' prints them; "
            + "or csv (default: lines, or json if --json is given and the first line is such a record).")
    private Format format;

    @Option(names = "--csv", description = "The same as --input csv: the first row names the columns, and each further row becomes a JSON object of strings.")
    private boolean csv;

    @Option(names = "--key-column", paramLabel = "NAME", description = "CSV: the column that is also the key.")
    private String keyColumn;

    @Option(names = "--delimiter", paramLabel = "CHAR", description = "CSV: what separates fields (default: the comma, semicolon, \\t or | that the header has).")
    private String delimiter;

    @Option(names = "--skip-lines", paramLabel = "N", description = "CSV: how many lines are above the header.")
    private int skippedLines;

    @Option(names = "--keep-empty", description = "Write an empty value for an empty line, instead of skipping it.")
    private boolean keepsEmpty;

    @Option(names = "--encoding", paramLabel = "NAME", description = "Of the input, such as windows-1250; it is written as UTF-8. binary converts nothing "
            + "(default: UTF-16 and UTF-32 are recognized and converted, other bytes stay as they are).")
    private String encoding;

    /** @return null if no option names it */
    Format format() {
        return csv ? Format.CSV : format;
    }

    boolean hasKeyColumn() {
        return keyColumn != null;
    }

    /** Whether any option is given that applies only to a stream of records. */
    boolean isGiven() {
        return format() != null || keepsEmpty || encoding != null;
    }

    void check(CommandLine line) {
        if (csv && format != null && format != Format.CSV) {
            throw new ParameterException(line, "--csv and --input " + format + " exclude each other");
        }
        if (format() != Format.CSV && (keyColumn != null || delimiter != null || skippedLines != 0)) {
            throw new ParameterException(line, "--key-column, --delimiter and --skip-lines need --csv");
        }
        if (keepsEmpty && format() != null && format() != Format.LINES) {
            throw new ParameterException(line, "--keep-empty applies only to --input lines");
        }
        byte[] sign = delimiter == null ? new byte[] {','} : KeySeparator.unescape(delimiter);
        if (sign.length != 1 || sign[0] <= 0 || "\"\r\n".indexOf(sign[0]) >= 0 || skippedLines < 0) {
            throw new ParameterException(line, skippedLines < 0 ? "--skip-lines needs a number from 0" : "--delimiter needs one ASCII character, such as ';' or '\\t'");
        }
        try {
            charset();
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(line, "there is no encoding '" + encoding + "'; examples are UTF-16LE, windows-1252, ISO-8859-2 and binary", unknown);
        }
    }

    private Charset charset() {
        return encoding == null || encoding.equals(BINARY) ? null : Charset.forName(encoding);
    }

    /**
     * Reads to the end.
     *
     * @param mayBeRecords whether the first line decides between lines and JSON records, unless an option does
     * @throws IllegalArgumentException that names the line or row which is malformed
     */
    void read(InputStream bytes, JsonRecords records, boolean mayBeRecords, Sink sink) throws IOException, InterruptedException {
        InputStream input = BINARY.equals(encoding) ? bytes : Utf8Input.of(bytes, charset());
        if (format() == Format.CSV) {
            CsvRecords rows = new CsvRecords(input, delimiter == null ? null : (char) KeySeparator.unescape(delimiter)[0], skippedLines, keyColumn, ProduceInput::warn);
            for (Draft row = rows.next(); row != null; row = rows.next()) {
                sink.row(row);
            }
            return;
        }
        Format found = format() == null && !mayBeRecords ? Format.LINES : format();
        Lines lines = new Lines(input, found == Format.LINES ? Produce.MOST_BYTES : MAX_JSON_LINE_BYTES, !BINARY.equals(encoding));
        long skipped = 0;
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            found = found == null && line.length > 0 ? recognized(line) : found;
            if (found == Format.JSON) {
                if (!isBlank(line)) {
                    sink.record(records.read("line " + lines.number(), line));
                }
            } else if (line.length > 0 || keepsEmpty) {
                sink.line("line " + lines.number(), line);
            } else {
                skipped++;
            }
            if (lines.isWaited()) {
                sink.idle();
            }
        }
        if (skipped > 0 && found != Format.JSON) {
            warn("skipped " + skipped + (skipped == 1 ? " empty line" : " empty lines") + "; --keep-empty writes empty values");
        }
    }

    private static boolean isBlank(byte[] line) {
        return line.length == 0 || line[0] <= ' ' && new String(line, StandardCharsets.ISO_8859_1).isBlank();
    }

    private static Format recognized(byte[] first) {
        JsonRecords.Likeness likeness = JsonRecords.likeness(first);
        if (likeness == JsonRecords.Likeness.SOME) {
            warn("each line is written as a value; to take key and value from its fields give --input json, and --input lines to silence this");
        }
        return likeness == JsonRecords.Likeness.EXPORTED ? Format.JSON : Format.LINES;
    }

    private static void warn(String warning) {
        System.err.println("warning: " + warning);
    }
}
