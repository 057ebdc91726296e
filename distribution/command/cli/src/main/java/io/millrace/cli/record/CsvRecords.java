package io.millrace.cli.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.millrace.api.text.LineReader;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads CSV with a header (RFC 4180). Each row becomes a JSON object of strings. Types are not inferred, so
 * {@code 007} and {@code 1,50} are preserved. Rows are numbered as in a spreadsheet. Not thread-safe.
 */
public final class CsvRecords {

    private static final JsonFactory JSON = new JsonFactory();
    private static final String HEADER_ADVICE = "; if there are lines above the header, skip them with --skip-lines N";

    /** The number of leading rows that may turn out to be a preamble. */
    private static final int MAX_PREAMBLE_ROWS = 10;

    private final Deque<InputRecord> readAhead = new ArrayDeque<>();
    private final JsonParser csv;
    private final CsvDialect dialect;
    private final Consumer<String> warnings;
    private final List<String> header;
    private final List<String> names;
    private final int keyIndex;
    private long row;
    private long records;

    /**
     * Reads the header.
     *
     * @param input     UTF-8, or Windows-1252 with a warning
     * @param delimiter null to detect it from the header
     * @param keyColumn null for records without keys
     * @throws IllegalArgumentException if the header cannot be used
     */
    public CsvRecords(
            LineReader input, Character delimiter, int skippedLines, String keyColumn, Consumer<String> warnings)
            throws IOException {
        CsvText text = new CsvText(input, warnings);
        this.dialect = CsvDialect.read(text, delimiter, skippedLines);
        this.warnings = warnings;
        this.row = dialect.linesBefore();
        csv = new CsvFactory()
                .configure(CsvParser.Feature.TRIM_SPACES, dialect.hasSpaceAfterDelimiter())
                .createParser(text);
        csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(dialect.delimiter()));
        header = nextNonBlankRow();
        if (header == null) {
            throw new IllegalArgumentException("the input has no CSV header; its first line must name the columns");
        }
        names = names();
        keyIndex = keyColumn == null ? -1 : names.indexOf(keyColumn);
        if (keyColumn != null && keyIndex < 0) {
            throw new IllegalArgumentException("column '" + keyColumn + "' does not exist; the header has "
                    + Printable.of(String.join(", ", names)) + HEADER_ADVICE);
        }
    }

    private List<String> names() {
        List<String> columns = new ArrayList<>(
                header.stream().map(name -> name.replace('\u00a0', ' ').strip()).toList());
        // Spreadsheets pad rows to the widest one.
        while (columns.size() > 1 && columns.getLast().isEmpty()) {
            columns.removeLast();
        }
        Set<String> seen = new HashSet<>();
        for (String name : columns) {
            if (!name.isEmpty() && !seen.add(name)) {
                throw new IllegalArgumentException("the header (row " + row + ") has the column '" + Printable.of(name)
                        + "' twice; rename one" + HEADER_ADVICE);
            }
        }
        columns.stream()
                .filter(name -> name.matches("-?[\\d.,]+"))
                .findFirst()
                .ifPresent(name -> warnings.accept(
                        "row " + row + " is taken as the header, although its column '" + name + "' looks like data"));
        return columns;
    }

    /**
     * Reads the next row. Blocks.
     *
     * @return null at the end
     * @throws IllegalArgumentException with the number of the malformed row
     */
    public InputRecord next() throws IOException {
        // A one-column header is often a title line. Read ahead, so that the error comes before any record is written.
        boolean readsAhead = dialect.isDelimiterAssumed() && records == 0;
        for (InputRecord record = readsAhead ? read() : null;
                record != null;
                record = records < MAX_PREAMBLE_ROWS ? read() : null) {
            readAhead.add(record);
        }
        return readAhead.isEmpty() ? read() : readAhead.remove();
    }

    private InputRecord read() throws IOException {
        List<String> cells = nextNonBlankRow();
        while (cells != null && names.size() > 1 && cells.equals(header)) {
            warnings.accept("row " + row + " repeats the header and is skipped");
            cells = nextNonBlankRow();
        }
        if (cells == null) {
            return null;
        }
        check(cells);
        records++;
        StringWriter value = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(value)) {
            json.writeStartObject();
            for (int i = 0; i < names.size(); i++) {
                if (!names.get(i).isEmpty()) {
                    json.writeStringField(names.get(i), cells.get(i));
                }
            }
            json.writeEndObject();
        }
        boolean hasKey = keyIndex >= 0 && !cells.get(keyIndex).isEmpty();
        return new InputRecord(
                "row " + row,
                hasKey ? cells.get(keyIndex).getBytes(StandardCharsets.UTF_8) : null,
                value.toString().getBytes(StandardCharsets.UTF_8));
    }

    private void check(List<String> cells) {
        String advice = records < MAX_PREAMBLE_ROWS ? HEADER_ADVICE : "";
        if (cells.size() < names.size() || cells.stream().skip(names.size()).anyMatch(cell -> !cell.isBlank())) {
            throw new IllegalArgumentException("row " + row + " has " + cells.size()
                    + (cells.size() == 1 ? " field" : " fields") + ", but the header has " + names.size()
                    + (cells.size() > names.size()
                            ? "; a field that contains '"
                                    + Character.toString(dialect.delimiter()).replace("\t", "\\t") + "' needs quotes"
                            : "")
                    + advice);
        }
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).isEmpty() && !cells.get(i).isBlank()) {
                throw new IllegalArgumentException("row " + row + " has a value in column " + (i + 1)
                        + ", which has no name in the header; name it" + advice);
            }
        }
        if (records < MAX_PREAMBLE_ROWS
                && dialect.isDelimiterAssumed()
                && cells.getFirst().chars().anyMatch(c -> c != ',' && CsvDialect.DELIMITERS.indexOf(c) >= 0)) {
            throw new IllegalArgumentException("the header has one column, but row " + row
                    + " seems to have several; if one column is correct, pass --delimiter ," + advice);
        }
    }

    private List<String> nextNonBlankRow() throws IOException {
        try {
            while (true) {
                row++;
                if (csv.nextToken() == null) {
                    return null;
                }
                List<String> cells = new ArrayList<>();
                while (csv.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(csv.getText());
                }
                if (!cells.stream().allMatch(String::isBlank)) {
                    return cells;
                }
            }
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "row " + row + " is not valid CSV: "
                            + Printable.of(
                                    e.getOriginalMessage().lines().findFirst().orElse(""))
                            + "; a quote inside a quoted field must be doubled",
                    e);
        }
    }
}
