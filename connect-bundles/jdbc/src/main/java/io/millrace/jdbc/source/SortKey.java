package io.millrace.jdbc.source;

import java.sql.JDBCType;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * A column, or an expression of several columns, by which rows are ordered.
 *
 * @param name       the name in offsets
 * @param expression the SQL expression, using the table alias {@code r}
 * @param type       the driver's type name
 * @param jdbcType   one of {@link Types}
 * @param resolutionMs the granularity of a temporal column
 */
record SortKey(String name, String expression, String type, int jdbcType, long resolutionMs) {

    private static final long DAY_MS = 86_400_000;

    /** @param column the result column that has the expression's values */
    static SortKey of(String name, String expression, ResultSetMetaData result, int column) throws SQLException {
        int type = result.getColumnType(column);
        long resolution = switch (type) {
            case Types.DATE -> DAY_MS;
            case Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE ->
                (long) Math.pow(10, Math.max(0, 3 - result.getScale(column)));
            default -> 0;
        };
        return new SortKey(name, expression, result.getColumnTypeName(column), type, resolution);
    }

    boolean isNumber() {
        return isOneOf(Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC, Types.DECIMAL);
    }

    /** H2 reports a UUID as bytes, but compares it with its text. */
    boolean isBinary() {
        return switch (jdbcType) {
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> !type.equalsIgnoreCase("uuid");
            case Types.BIT -> type.equalsIgnoreCase("bit");
            default -> false;
        };
    }

    boolean isTime() {
        return isOneOf(Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE, Types.DATE);
    }

    /** Also true for vendor-specific types, such as some timestamps with a time zone. */
    private boolean isOneOf(int... types) {
        return IntStream.of(types).anyMatch(type -> type == jdbcType)
                || Arrays.stream(JDBCType.values()).noneMatch(type -> type.getVendorTypeNumber() == jdbcType);
    }

    /** Returns the expression for {@code CREATE INDEX}: without the alias, in parentheses unless it is a column. */
    String indexExpression() {
        return unqualified().contains("(") ? "(" + unqualified() + ")" : unqualified();
    }

    /** @param column an index column as the driver reports it */
    boolean isIndexedAs(String column) {
        return normalize(column).equals(normalize(unqualified()));
    }

    private String unqualified() {
        return expression.replaceAll("\\br\\.", "");
    }

    private static String normalize(String sql) {
        return sql.replaceAll("[\"`\\s]", "").toLowerCase(Locale.ROOT);
    }
}
