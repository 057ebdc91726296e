package io.millrace.cli;

import io.millrace.api.text.Line;
import io.millrace.api.text.LineReader;
import io.millrace.cli.record.CsvRecords;
import io.millrace.cli.record.InputRecord;
import io.millrace.cli.record.JsonRecords;
import io.millrace.cli.record.KeySeparator;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The input format options of {@code produce}, and the code that reads the input. */
final class ProduceInput {

    enum Format {
        LINES,
        JSON,
        CSV;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Receives the parsed input. */
    interface Sink {

        /** Receives a line that holds a value, or a key and a value. */
        void line(String label, byte[] line) throws IOException;

        void row(InputRecord record) throws IOException;

        void record(InputRecord record) throws IOException, InterruptedException;

        /** Called when no more input is available without blocking. */
        void idle() throws IOException;
    }

    /** Enough for a record of the maximum size, as Base64 or with some escapes. */
    private static final int MAX_JSON_LINE_BYTES = 2 * Produce.MAX_RECORD_BYTES;

    private static final String BINARY = "binary";

    @Option(
            names = "--input",
            paramLabel = "FORMAT",
            description =
                    "Input format: lines (one value per line), json (records as printed by 'millrace consume --json')"
                            + " or csv (default: lines, or json if --json is given and the first line is such a record).")
    private Format format;

    @Option(
            names = "--csv",
            description =
                    "Same as --input csv: the first row is the header, and each following row becomes a JSON object of"
                            + " strings.")
    private boolean csv;

    @Option(names = "--key-column", paramLabel = "NAME", description = "CSV: the column to use as the record key.")
    private String keyColumn;

    @Option(
            names = "--delimiter",
            paramLabel = "CHAR",
            description = "CSV: the field delimiter (default: comma, semicolon, \\t or |, detected from the header).")
    private String delimiter;

    @Option(
            names = "--skip-lines",
            paramLabel = "N",
            description = "CSV: the number of lines to skip before the header.")
    private int skippedLines;

    @Option(names = "--keep-empty", description = "Write an empty value for an empty line, instead of skipping it.")
    private boolean keepsEmpty;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "Input encoding, such as windows-1250; records are written as UTF-8. binary disables conversion "
                            + "(default: UTF-16 and UTF-32 are detected and converted, other input is unchanged).")
    private String encoding;

    /** @return null if no option sets the format */
    Format format() {
        return csv ? Format.CSV : format;
    }

    boolean hasKeyColumn() {
        return keyColumn != null;
    }

    /** Whether any option is given that applies only to a stream of records. */
    boolean isSpecified() {
        return format() != null || keepsEmpty || encoding != null;
    }

    void check(CommandLine line) {
        if (csv && format != null && format != Format.CSV) {
            throw new ParameterException(line, "--csv and --input " + format + " are mutually exclusive");
        }
        if (format() != Format.CSV && (keyColumn != null || delimiter != null || skippedLines != 0)) {
            throw new ParameterException(line, "--key-column, --delimiter and --skip-lines require --csv");
        }
        if (keepsEmpty && format() != null && format() != Format.LINES) {
            throw new ParameterException(line, "--keep-empty applies only to --input lines");
        }
        byte[] delimiterBytes = delimiter == null ? new byte[] {','} : KeySeparator.unescape(delimiter);
        if (delimiterBytes.length != 1
                || delimiterBytes[0] <= 0
                || "\"\r\n".indexOf(delimiterBytes[0]) >= 0
                || skippedLines < 0) {
            throw new ParameterException(
                    line,
                    skippedLines < 0
                            ? "--skip-lines must not be negative"
                            : "--delimiter must be one ASCII character, such as ';' or '\\t'");
        }
        try {
            charset();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    line,
                    "unknown encoding '" + encoding + "'; examples are UTF-16LE, windows-1252, ISO-8859-2 and binary",
                    e);
        }
    }

    private Charset charset() {
        return encoding == null || encoding.equals(BINARY) ? null : Charset.forName(encoding);
    }

    /**
     * Reads the input to its end.
     *
     * @param mayBeRecords whether to detect JSON records from the first line, unless an option sets the format
     * @throws IllegalArgumentException with the number of the malformed line or row
     */
    void read(InputStream bytes, JsonRecords records, boolean mayBeRecords, Sink sink)
            throws IOException, InterruptedException {
        if (format() == Format.CSV) {
            CsvRecords rows = new CsvRecords(
                    new LineReader(bytes, charset(), LineReader.Mode.TEXT, MAX_JSON_LINE_BYTES),
                    delimiter == null ? null : (char) KeySeparator.unescape(delimiter)[0],
                    skippedLines,
                    keyColumn,
                    ProduceInput::warn);
            for (InputRecord row = rows.next(); row != null; row = rows.next()) {
                sink.row(row);
            }
            return;
        }
        Format detected = format() == null && !mayBeRecords ? Format.LINES : format();
        LineReader lines = new LineReader(
                bytes,
                charset(),
                BINARY.equals(encoding) ? LineReader.Mode.BINARY : LineReader.Mode.RECORDS,
                detected == Format.LINES ? Produce.MAX_RECORD_BYTES : MAX_JSON_LINE_BYTES);
        long skipped = 0;
        boolean checksEncoding = encoding == null;
        for (Line next = next(lines); next != null; next = next(lines)) {
            byte[] line = next.bytes();
            detected = detected == null && line.length > 0 ? detectFormat(line) : detected;
            if (detected == Format.JSON) {
                if (!isBlank(line)) {
                    sink.record(records.read("line " + next.number(), line));
                }
            } else if (line.length > 0 || keepsEmpty) {
                sink.line("line " + next.number(), line);
                if (checksEncoding && !next.isUtf8()) {
                    checksEncoding = false;
                    warn("line " + next.number() + " is not UTF-8 and is written unchanged; convert text with"
                            + " --encoding NAME, or pass --encoding binary");
                }
            } else {
                skipped++;
            }
            if (lines.wouldBlock()) {
                sink.idle();
            }
        }
        if (skipped > 0 && detected != Format.JSON) {
            warn("skipped " + skipped + (skipped == 1 ? " empty line" : " empty lines")
                    + "; --keep-empty writes empty values");
        }
    }

    private static Line next(LineReader lines) throws IOException {
        try {
            return lines.next();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ", or pass --encoding with a name or 'binary'", e);
        }
    }

    private static boolean isBlank(byte[] line) {
        return line.length == 0 || line[0] <= ' ' && new String(line, StandardCharsets.ISO_8859_1).isBlank();
    }

    private static Format detectFormat(byte[] first) {
        JsonRecords.Resemblance resemblance = JsonRecords.resemblance(first);
        if (resemblance == JsonRecords.Resemblance.SOME) {
            warn("each line is written as a value; use --input json to take key and value from its fields, or"
                    + " --input lines to silence this warning");
        }
        return resemblance == JsonRecords.Resemblance.EXPORTED ? Format.JSON : Format.LINES;
    }

    private static void warn(String warning) {
        System.err.println("warning: " + warning);
    }
}
