package io.millrace.sql.database;

import io.millrace.sql.type.SqlType;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Maps the types of MariaDB and MySQL to Millrace's, and back. */
final class MysqlTypes {

    private static final Pattern LABEL = Pattern.compile("'((?:[^']|'')*+)'");
    /** InnoDB's limit for a key, in characters of four bytes. */
    private static final int MAX_KEY_LENGTH = 768;

    private static final int MAX_DIGITS = 65;
    private static final int MAX_SCALE = 30;

    private MysqlTypes() {}

    /** @param declared as {@code information_schema.columns} has it, such as {@code int(11) unsigned} @return null if Millrace has no such type */
    static SqlType of(String declared) {
        String[] parts = declared.split("[(,) ]", -1);
        boolean unsigned = declared.contains("unsigned");
        return switch (parts[0]) {
            case "tinyint" -> SqlType.INT2;
            case "smallint" -> unsigned ? SqlType.INT4 : SqlType.INT2;
            case "mediumint", "year" -> SqlType.INT4;
            case "int" -> unsigned ? SqlType.INT8 : SqlType.INT4;
            case "bigint" -> unsigned ? SqlType.numeric(20, 0) : SqlType.INT8;
            case "decimal" -> SqlType.numeric(Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
            case "float", "double" -> SqlType.FLOAT8;
            case "char", "varchar", "tinytext", "text", "mediumtext", "longtext", "set", "inet4", "inet6" ->
                SqlType.TEXT;
            case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" -> SqlType.BYTEA;
            // The empty string is the value of a label that the server has rejected.
            case "enum" ->
                SqlType.enumOf(Stream.concat(
                                Stream.of(""),
                                LABEL.matcher(declared)
                                        .results()
                                        .map(label -> label.group(1)
                                                .replace("''", "'")
                                                .replace("\\\\", "\\")))
                        .distinct()
                        .toList());
            case "bit" -> parts[1].equals("1") ? SqlType.BOOL : null;
            case "date" -> SqlType.DATE;
            case "time" -> SqlType.TIME;
            case "datetime" -> SqlType.TIMESTAMP;
            case "timestamp" -> SqlType.TIMESTAMPTZ;
            case "json" -> SqlType.JSONB;
            case "uuid" -> SqlType.UUID;
            default -> null;
        };
    }

    /**
     * Returns the type of a sink's column.
     *
     * @param keyColumns the size of the key, if the column is in it; otherwise 0
     * @param collation one that tells all strings apart
     */
    static String declaration(SqlType type, int keyColumns, String collation) {
        int keyLength = MAX_KEY_LENGTH / Math.max(1, keyColumns);
        return switch (type.array() ? SqlType.Kind.TEXT : type.kind()) {
            case BOOL -> "boolean";
            case INT2 -> "smallint";
            case INT4 -> "int";
            case INT8 -> "bigint";
            case NUMERIC ->
                type.precision() < 0 || type.precision() > MAX_DIGITS || type.scale() > MAX_SCALE
                        ? "decimal(" + MAX_DIGITS + "," + MAX_SCALE + ")"
                        : "decimal(" + type.precision() + "," + type.scale() + ")";
            case FLOAT4, FLOAT8 -> "double";
            case BYTEA -> keyColumns > 0 ? "varbinary(" + keyLength + ")" : "longblob";
            case UUID -> "char(36)";
            case DATE -> "date";
            case TIME -> "time(6)";
            case TIMESTAMP, TIMESTAMPTZ -> "datetime(6)";
            default ->
                keyColumns > 0
                        ? "varchar(" + keyLength + ") CHARACTER SET utf8mb4 COLLATE " + collation
                        : "longtext CHARACTER SET utf8mb4";
        };
    }
}
