package io.millrace.jdbc.sink;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** Writes rows with PostgreSQL's {@code COPY} in text format. It fills whole pages and is the fastest bulk insert. */
final class CopyWriter {

    /** Types whose values need an SQL expression rather than the type's plain input function. */
    private static final Set<String> EXPRESSIONS = Set.of("money", "regclass");

    private static final int CHUNK = 1 << 16;

    private final String statement;
    private final StringBuilder text = new StringBuilder(CHUNK + CHUNK / 4);

    CopyWriter(Shape shape) {
        this.statement = "COPY " + shape.table().name() + " (" + TableName.quote(shape.columns()) + ") FROM STDIN";
    }

    /** Returns whether {@code COPY} is equivalent to {@code INSERT}. It is not with triggers, policies or views. */
    static boolean supports(Shape shape) {
        return !shape.deletes()
                && shape.mode() == SinkConfig.InsertMode.INSERT
                && !shape.columns().isEmpty()
                && shape.table().rules().indexesKnown()
                && !shape.table().rules().mayHaveTriggers()
                && shape.types().stream().noneMatch(type -> EXPRESSIONS.contains(type) || type.endsWith("hstore"));
    }

    void write(Connection connection, List<Change> changes) throws SQLException {
        CopyIn copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn(statement);
        try {
            for (Change change : changes) {
                append(change.values());
                if (text.length() >= CHUNK) {
                    send(copy);
                }
            }
            send(copy);
            copy.endCopy();
        } finally {
            text.setLength(0);
            if (copy.isActive()) {
                copy.cancelCopy();
            }
        }
    }

    private void send(CopyIn copy) throws SQLException {
        byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
        copy.writeToCopy(bytes, 0, bytes.length);
        text.setLength(0);
    }

    private void append(Object[] values) {
        for (int i = 0; i < values.length; i++) {
            if (i > 0) {
                text.append('\t');
            }
            switch (values[i]) {
                case null -> text.append("\\N");
                case Long number -> text.append(number.longValue());
                case Double number -> text.append(number.doubleValue());
                case byte[] bytes -> text.append("\\\\x").append(HexFormat.of().formatHex(bytes));
                case String value -> append(value);
                default -> text.append(values[i]);
            }
        }
        text.append('\n');
    }

    private void append(String value) {
        int from = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            char escape = switch (c) {
                case '\\' -> '\\';
                case '\n' -> 'n';
                case '\r' -> 'r';
                case '\t' -> 't';
                default -> 0;
            };
            if (escape != 0) {
                text.append(value, from, i).append('\\').append(escape);
                from = i + 1;
            }
        }
        text.append(value, from, value.length());
    }
}
