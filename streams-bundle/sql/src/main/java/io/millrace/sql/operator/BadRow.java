package io.millrace.sql.operator;

import io.millrace.sql.state.State;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A row that an error keeps out of a view, as the view's state lists it. The order of the components is stored.
 *
 * @param row the values at the operator that failed; null if the record could not be read
 */
public record BadRow(long copies, String code, String error, String row) {

    /** No step has this index. */
    public static final byte[] GROUP = State.group(-1, 3);

    private static final int MAX_TEXT_LENGTH = 1000;

    static BadRow of(SqlException problem, long copies, Object[] row, List<SqlType> types) {
        return new BadRow(
                copies,
                problem.state().code(),
                cut(problem.getMessage()),
                row == null
                        ? null
                        : cut(IntStream.range(0, Math.min(row.length, types.size()))
                                .mapToObj(i -> row[i] == null
                                        ? "NULL"
                                        : TextFormat.format(types.get(i), row[i], ZoneOffset.UTC))
                                .collect(Collectors.joining(", ", "(", ")"))));
    }

    private static String cut(String text) {
        return text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text;
    }

    BadRow withCopies(long changed) {
        return new BadRow(changed, code, error, row);
    }

    byte[] encode() {
        return RowCodec.encode(new Object[] {copies, code, error, row});
    }

    public static BadRow decode(byte[] encoded) {
        Object[] parts = RowCodec.decode(encoded);
        return new BadRow((Long) parts[0], (String) parts[1], (String) parts[2], (String) parts[3]);
    }
}
