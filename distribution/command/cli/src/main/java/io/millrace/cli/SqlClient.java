package io.millrace.cli;

import io.millrace.cli.record.Printable;
import io.millrace.cli.sql.ResultTable;
import io.millrace.cli.sql.Script;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.BiConsumer;

/** Runs statements through {@code POST /sql} and prints their results. It carries the session's settings from one to the next. */
final class SqlClient {

    private final Rest rest;
    private final boolean json;
    private Object settings = Map.of();
    /** Set by the thread that handles Ctrl-C. */
    private volatile boolean cancelled;

    SqlClient(Rest rest, boolean json) {
        this.rest = rest;
        this.json = json;
    }

    /** Ends the running request within a second, which cancels its statement. */
    void cancel() {
        cancelled = true;
    }

    /**
     * @param file the script's name for error messages; null if there is none
     * @return whether the statement succeeded
     */
    boolean run(Script.Statement statement, String file) throws IOException {
        Printer printer = new Printer(statement, file);
        boolean ended = request(statement.text(), printer::print, printer::idle);
        if (cancelled) {
            System.err.println("Cancelled.");
        }
        if (ended && !printer.succeeded && !printer.failed) {
            throw new IOException(
                    "the node closed the connection before the statement ended; check whether it took effect");
        }
        return printer.succeeded;
    }

    /** Returns the first column of a query's rows; none if it fails. */
    List<String> column(String query) throws IOException {
        List<String> values = new ArrayList<>();
        request(
                query,
                (kind, value) -> {
                    if (kind.equals("row")) {
                        values.add(String.valueOf(((List<?>) value).getFirst()));
                    }
                },
                () -> {});
        return values;
    }

    private boolean request(String sql, BiConsumer<Object, Object> events, Runnable idle) throws IOException {
        cancelled = false;
        return rest.postForLines("/sql", Map.of("sql", sql, "settings", settings), (line, hasMore) -> {
            if (Json.read(line) instanceof Map<?, ?> event) {
                event.forEach(events);
            }
            if (!hasMore) {
                idle.run();
            }
            return !cancelled && !System.out.checkError();
        });
    }

    /** Prints the events of one statement. */
    private final class Printer {

        private final Script.Statement statement;
        private final String file;
        private List<String> names = List.of();
        private List<String> types = List.of();
        private ResultTable table;
        private boolean live;
        private boolean hasRows;
        boolean succeeded;
        boolean failed;

        Printer(Script.Statement statement, String file) {
            this.statement = statement;
            this.file = file;
        }

        void print(Object kind, Object value) {
            switch (kind.toString()) {
                case "columns" -> {
                    names = field((List<?>) value, "name");
                    types = field((List<?>) value, "type");
                    table = json ? null : new ResultTable(System.out, names, types);
                }
                case "live" -> live = true;
                case "row" -> row((List<?>) value);
                case "settings" -> settings = value;
                case "notice" -> System.err.println("NOTICE: " + Printable.of(value.toString()));
                case "done" -> done(value.toString());
                case "error" -> error((Map<?, ?>) value);
                default -> {
                    // A later release may send more.
                }
            }
        }

        /** Shows the rows of a subscription as soon as no more are waiting. */
        void idle() {
            if (live && hasRows && table != null) {
                table.flush();
            }
        }

        private static List<String> field(List<?> columns, String name) {
            return columns.stream()
                    .map(column -> ((Map<?, ?>) column).get(name).toString())
                    .toList();
        }

        private void row(List<?> row) {
            hasRows = true;
            if (table != null) {
                table.add(row);
                return;
            }
            StringJoiner object = new StringJoiner(",", "{", "}");
            for (int i = 0; i < row.size(); i++) {
                object.add(Json.line(names.get(i)) + ":" + jsonValue(types.get(i), (String) row.get(i)));
            }
            System.out.println(object);
        }

        private static String jsonValue(String type, String text) {
            if (text == null) {
                return "null";
            }
            if (type.equals("bool")) {
                return String.valueOf(text.equals("t"));
            }
            boolean number = ResultTable.NUMBERS.contains(type) && Character.isDigit(text.charAt(text.length() - 1));
            return number || type.equals("json") || type.equals("jsonb")
                    ? text.replaceAll("[\\r\\n]", " ")
                    : Json.line(text);
        }

        private void done(String tag) {
            succeeded = true;
            if (table != null) {
                table.finish();
            } else if (!json) {
                System.out.println(tag);
            }
        }

        private void error(Map<?, ?> error) {
            failed = true;
            if (hasRows && table != null) {
                table.flush();
            }
            // The same length, so that the position stays valid.
            String text = statement.text().replace("\r\n", " \n").replace('\r', '\n');
            int position =
                    Math.min(((Number) error.get("position")).intValue(), text.codePointCount(0, text.length()) + 1);
            int index = text.offsetByCodePoints(0, Math.max(0, position - 1));
            long line = statement.line()
                    + text.chars().limit(index).filter(c -> c == '\n').count();
            System.err.println((file == null ? "" : file + ":" + line + ": ") + "ERROR " + error.get("code") + ": "
                    + Printable.of(error.get("message").toString()));
            if (position > 0 && !Script.mayHoldSecret(text)) {
                int start = Math.max(text.lastIndexOf('\n', index - 1) + 1, index - 60);
                int end = Math.min((text + "\n").indexOf('\n', index), index + 60);
                System.err.println("  " + text.substring(start, end).replace('\t', ' ') + "\n  "
                        + " ".repeat(text.codePointCount(start, index)) + "^");
            }
        }
    }
}
