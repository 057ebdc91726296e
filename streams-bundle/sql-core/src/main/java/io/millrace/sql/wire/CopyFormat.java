package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes the result of COPY TO STDOUT in PostgreSQL's text, CSV or binary format, a message for each row. */
final class CopyFormat {

    private static final byte[] SIGNATURE = "PGCOPY\n\377\r\n\0".getBytes(ISO_8859_1);
    private static final String CONTROLS = "\b\f\n\r\t\013";
    private static final String CONTROL_LETTERS = "bfnrtv";
    private static final Set<String> KNOWN =
            Set.of("format", "delimiter", "null", "header", "quote", "escape", "force_quote", "encoding");

    private final List<Column> columns;
    private final Map<String, List<String>> options;
    private final boolean binary;
    private final boolean csv;
    private final boolean header;
    private final char delimiter;
    private final char quote;
    private final char escape;
    private final String nullText;
    private final List<String> forceQuote;
    private boolean signed;

    /** @param encoding the client's */
    CopyFormat(Map<String, List<String>> given, List<Column> columns, String encoding) {
        this.columns = columns;
        options = new HashMap<>(given);
        for (String name : options.keySet()) {
            check(
                    KNOWN.contains(name),
                    SqlState.SYNTAX_ERROR,
                    "option \"" + name + "\" not recognized for COPY TO" + NearestName.hint(name, KNOWN));
        }
        String format = text("format", "text");
        check(
                format.matches("text|csv|binary"),
                SqlState.INVALID_PARAMETER_VALUE,
                "COPY format \"" + format + "\" not recognized");
        binary = format.equals("binary");
        csv = format.equals("csv");
        for (String name : csv ? List.<String>of() : List.of("quote", "escape", "force_quote")) {
            check(
                    !options.containsKey(name),
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "COPY " + name + " available only in CSV mode");
        }
        for (String name : binary ? List.of("delimiter", "null") : List.<String>of()) {
            check(!options.containsKey(name), SqlState.SYNTAX_ERROR, "cannot specify " + name + " in BINARY mode");
        }
        header = options.containsKey("header")
                && (options.get("header").isEmpty()
                        || (Boolean) TextFormat.parse(SqlType.BOOL, text("header", ""), ZoneOffset.UTC));
        check(!(binary && header), SqlState.FEATURE_NOT_SUPPORTED, "cannot specify HEADER in BINARY mode");
        if (!text("encoding", encoding).replace("-", "").equalsIgnoreCase(encoding)) {
            throw SqlException.unsupported("a COPY encoding other than client_encoding");
        }
        delimiter = character("delimiter", csv ? ',' : '\t');
        quote = character("quote", '"');
        escape = character("escape", quote);
        nullText = text("null", csv ? "" : "\\N");
        forceQuote = options.getOrDefault("force_quote", List.of());
        checkUnambiguous();
    }

    private void checkUnambiguous() {
        SqlState invalid = SqlState.INVALID_PARAMETER_VALUE;
        check(
                !(delimiter + nullText).matches("(?s).*[\r\n].*"),
                invalid,
                "COPY delimiter and null representation cannot use newline or carriage return");
        check(
                csv || !String.valueOf(delimiter).matches("[\\\\.a-z0-9]"),
                invalid,
                "COPY delimiter cannot be \"" + delimiter + "\"");
        check(!csv || delimiter != quote, invalid, "COPY delimiter and quote must be different");
        check(nullText.indexOf(delimiter) < 0, invalid, "COPY delimiter must not appear in the NULL specification");
        check(
                !csv || nullText.indexOf(quote) < 0,
                invalid,
                "CSV quote character must not appear in the NULL specification");
        for (String name : forceQuote) {
            check(
                    name.equals("*")
                            || columns.stream().anyMatch(column -> column.name().equals(name)),
                    SqlState.UNDEFINED_COLUMN,
                    "column \"" + name + "\" does not exist");
        }
    }

    private static void check(boolean valid, SqlState state, String message) {
        if (!valid) {
            throw state.error(message);
        }
    }

    private String text(String name, String otherwise) {
        List<String> values = options.getOrDefault(name, List.of(otherwise));
        check(values.size() == 1, SqlState.SYNTAX_ERROR, name + " requires a parameter");
        return values.getFirst();
    }

    private char character(String name, char otherwise) {
        String text = text(name, String.valueOf(otherwise));
        check(
                text.length() == 1 && text.charAt(0) < 128,
                SqlState.FEATURE_NOT_SUPPORTED,
                "COPY " + name + " must be a single one-byte character");
        return text.charAt(0);
    }

    void begin(MessageWriter out) throws IOException {
        out.letter((char) (binary ? 1 : 0)).int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            out.int16(binary ? 1 : 0);
        }
        out.send('H');
        if (header) {
            line(out, columns.stream().map(Column::name).toArray(String[]::new), List.of());
        }
    }

    void row(MessageWriter out, Object[] row, ZoneId zone) throws IOException {
        if (binary) {
            signed(out).values(columns, row, _ -> true, zone).send('d');
            return;
        }
        String[] texts = new String[columns.size()];
        for (int i = 0; i < texts.length; i++) {
            texts[i] = row[i] == null ? null : TextFormat.format(columns.get(i).type(), row[i], zone);
        }
        line(out, texts, forceQuote);
    }

    void end(MessageWriter out) throws IOException {
        if (binary) {
            signed(out).int16(-1).send('d');
        }
        out.send('c');
    }

    /** As in PostgreSQL, the signature shares the message of the first row. Some clients rely on that. */
    private MessageWriter signed(MessageWriter out) {
        if (!signed) {
            signed = true;
            out.bytes(SIGNATURE).int32(0).int32(0);
        }
        return out;
    }

    private void line(MessageWriter out, String[] texts, List<String> quoted) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < texts.length; i++) {
            if (i > 0) {
                line.append(delimiter);
            }
            if (texts[i] == null) {
                line.append(nullText);
            } else if (!csv) {
                appendText(line, texts[i]);
            } else if (quoted.contains("*") || quoted.contains(columns.get(i).name()) || needsQuotes(texts[i])) {
                appendQuoted(line, texts[i]);
            } else {
                line.append(texts[i]);
            }
        }
        out.bytes(out.encode(line.append('\n').toString())).send('d');
    }

    private void appendText(StringBuilder line, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int control = c < ' ' ? CONTROLS.indexOf(c) : -1;
            if (control >= 0 || c == '\\' || c == delimiter) {
                line.append('\\');
            }
            line.append(control >= 0 ? CONTROL_LETTERS.charAt(control) : c);
        }
    }

    /** A line with only a backslash and a period would end the data. */
    private boolean needsQuotes(String text) {
        return text.equals(nullText)
                || (columns.size() == 1 && text.equals("\\."))
                || text.chars().anyMatch(c -> c == delimiter || c == quote || c == '\n' || c == '\r');
    }

    private void appendQuoted(StringBuilder line, String text) {
        line.append(quote);
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == quote || text.charAt(i) == escape) {
                line.append(escape);
            }
            line.append(text.charAt(i));
        }
        line.append(quote);
    }
}
