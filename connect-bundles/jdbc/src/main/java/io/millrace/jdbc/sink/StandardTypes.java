package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;

/**
 * Maps PostgreSQL types to the types of another database.
 *
 * @param declarations    the declared column type, by PostgreSQL type
 * @param keyDeclarations overrides for key columns; {@code %d} stands for a length
 * @param keyLength       the maximum total length of a key's columns, in characters
 * @param maxPrecision    the maximum precision of a decimal
 * @param maxScale        the maximum scale of a decimal
 */
record StandardTypes(
        Map<String, String> declarations,
        Map<String, String> keyDeclarations,
        int keyLength,
        int maxPrecision,
        int maxScale) {

    private static final int MAX_KEY_COLUMN_LENGTH = 255;
    private static final int MAX_TEXT_LENGTH = 4_000;
    private static final int DEFAULT_PRECISION = 38;

    /** The JDBC types that can hold each PostgreSQL type, best first. */
    private static final Map<String, List<Integer>> CANDIDATES = Map.ofEntries(
            Map.entry("smallint", List.of(Types.SMALLINT, Types.INTEGER, Types.NUMERIC)),
            Map.entry("integer", List.of(Types.INTEGER, Types.BIGINT, Types.NUMERIC)),
            Map.entry("bigint", List.of(Types.BIGINT, Types.NUMERIC)),
            Map.entry("real", List.of(Types.DOUBLE, Types.FLOAT)),
            Map.entry("double precision", List.of(Types.DOUBLE, Types.FLOAT)),
            Map.entry("boolean", List.of(Types.BOOLEAN, Types.BIT, Types.SMALLINT, Types.NUMERIC)),
            Map.entry("numeric", List.of(Types.DECIMAL, Types.NUMERIC)),
            Map.entry("text", List.of(Types.VARCHAR)),
            Map.entry("bytea", List.of(Types.BLOB, Types.LONGVARBINARY, Types.VARBINARY)),
            Map.entry("date", List.of(Types.DATE, Types.TIMESTAMP)),
            Map.entry("time", List.of(Types.TIME, Types.VARCHAR)),
            Map.entry("timestamptz", List.of(Types.TIMESTAMP)));

    /** Builds the mapping from the driver's type metadata. */
    static StandardTypes of(Connection connection) throws SQLException {
        Map<Integer, String> names = new HashMap<>();
        Map<Integer, Integer> sizes = new HashMap<>();
        try (ResultSet row = connection.getMetaData().getTypeInfo()) {
            while (row.next()) {
                names.putIfAbsent(row.getInt("DATA_TYPE"), row.getString("TYPE_NAME"));
                sizes.putIfAbsent(row.getInt("DATA_TYPE"), row.getInt("PRECISION"));
            }
        }
        int digits = Math.max(1, Math.min(DEFAULT_PRECISION, sizes.getOrDefault(Types.DECIMAL, DEFAULT_PRECISION)));
        Map<String, String> declarations = new HashMap<>();
        CANDIDATES.forEach((type, candidates) -> candidates.stream()
                .filter(names::containsKey)
                .findFirst()
                .ifPresent(found -> declarations.put(
                        type,
                        names.get(found)
                                + (found == Types.VARCHAR
                                        ? "(" + Math.min(MAX_TEXT_LENGTH, Math.max(1, sizes.get(found))) + ")"
                                        : ""))));
        String text = names.getOrDefault(Types.VARCHAR, "VARCHAR");
        return new StandardTypes(
                declarations, Map.of("text", text + "(%d)"), 3 * MAX_KEY_COLUMN_LENGTH, digits, digits / 2);
    }

    /** @return the type to declare the column with; a text type if the database has no equivalent */
    String declaredType(String type, Schema schema, int keys) {
        String declared = declarations.getOrDefault(type, declarations.get("text"));
        if (type.equals("numeric") && !declared.contains("(")) {
            return declared + decimal(schema);
        }
        if (keys > 0) {
            String inKey = keyDeclarations.getOrDefault(
                    type, declarations.containsKey(type) ? declared : keyDeclarations.getOrDefault("text", declared));
            return inKey.replace("%d", Integer.toString(Math.min(MAX_KEY_COLUMN_LENGTH, keyLength / keys)));
        }
        return declared;
    }

    private String decimal(Schema schema) {
        Map<String, String> parameters = schema == null || schema.parameters() == null ? Map.of() : schema.parameters();
        int scale = Math.min(maxScale, Integer.parseInt(parameters.getOrDefault("scale", Integer.toString(maxScale))));
        int digits = Math.min(
                maxPrecision,
                Integer.parseInt(parameters.getOrDefault("connect.decimal.precision", Integer.toString(maxPrecision))));
        return "(" + Math.max(digits, scale) + ", " + scale + ")";
    }

    /**
     * @param name the driver's type name in lower case
     * @param size the size in characters, digits or bits
     * @return the PostgreSQL type that accepts the same values
     */
    String typeOf(int jdbcType, String name, int size) {
        if (name.equals("uuid") || name.equals("json")) {
            return name;
        }
        // An unsigned type needs the next wider type.
        boolean unsigned = name.contains("unsigned");
        return switch (jdbcType) {
            case Types.BOOLEAN -> "boolean";
            case Types.BIT -> size > 1 ? "bytea" : "boolean";
            case Types.TINYINT -> "smallint";
            case Types.SMALLINT -> unsigned ? "integer" : "smallint";
            case Types.INTEGER -> unsigned ? "bigint" : "integer";
            case Types.BIGINT -> unsigned ? "numeric" : "bigint";
            case Types.REAL, Types.FLOAT, Types.DOUBLE -> "double precision";
            case Types.NUMERIC, Types.DECIMAL -> "numeric";
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> "bytea";
            case Types.DATE -> "date";
            case Types.TIME -> "time without time zone";
            case Types.TIMESTAMP -> "timestamp without time zone";
            case Types.TIMESTAMP_WITH_TIMEZONE -> "timestamp with time zone";
            default -> "text";
        };
    }
}
