package io.millrace.itest.support;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The source or target of a copy. Its content is read with the server's own functions, never with the copy's code. */
public record CopiedDatabase(String kind, String address, String name) {

    public static final String POSTGRESQL = "postgresql";

    /**
     * Creates the database.
     *
     * @param kind the scheme of its URL
     */
    public static CopiedDatabase create(String kind, String address, String name) {
        new CopiedDatabase(kind, address, kind.equals(POSTGRESQL) ? "postgres" : "").run("CREATE DATABASE " + name);
        return new CopiedDatabase(kind, address, name);
    }

    public boolean isPostgres() {
        return kind.equals(POSTGRESQL);
    }

    public String url() {
        return kind + "://" + user() + "@" + address + "/" + name;
    }

    private String user() {
        return isPostgres() ? "postgres" : "root";
    }

    public Connection connect() throws SQLException {
        Connection connection = DriverManager.getConnection(
                isPostgres()
                        ? "jdbc:postgresql://" + address + "/" + name
                        : "jdbc:mariadb://" + address + "/" + name + "?allowPublicKeyRetrieval=true",
                user(),
                "");
        try (Statement statement = connection.createStatement()) {
            statement.execute(
                    isPostgres() ? "SET TimeZone = 'UTC'" : "SET time_zone = '+00:00', sql_mode = 'STRICT_ALL_TABLES'");
        }
        return connection;
    }

    public void run(String... statements) {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the rows sorted, with {@code |} between columns. */
    public List<String> rows(String query) {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(query)) {
            List<String> rows = new ArrayList<>();
            while (found.next()) {
                StringJoiner row = new StringJoiner("|");
                for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
                    String value = found.getString(i);
                    row.add(
                            value != null
                                            && found.getMetaData()
                                                    .getColumnLabel(i)
                                                    .equals("number")
                                    ? new BigDecimal(value).stripTrailingZeros().toString()
                                    : value);
                }
                rows.add(row.toString());
            }
            return rows.stream().sorted().toList();
        } catch (SQLException e) {
            return List.of(name + ": " + e.getMessage());
        }
    }

    /** Returns each table's columns and rows, in a form that is the same on both sides. */
    public Map<String, List<String>> contents(CopiedDatabase other) {
        Map<String, List<String>> columns = new TreeMap<>();
        for (String row : rows(
                "SELECT table_name, column_name FROM information_schema.columns WHERE table_name NOT LIKE 'millrace%'"
                        + " AND table_schema = "
                        + (isPostgres() ? "'public'" : "database()"))) {
            columns.computeIfAbsent(row.split("\\|")[0], _ -> new ArrayList<>())
                    .add(row.substring(row.indexOf('|') + 1));
        }
        Map<String, List<String>> contents = new TreeMap<>();
        columns.forEach((table, names) -> contents.put(
                table + names,
                rows(names.stream()
                        .map(column -> expression(column, other))
                        .collect(Collectors.joining(
                                ", ", "SELECT ", " FROM " + (isPostgres() ? "ONLY " : "") + table)))));
        return contents;
    }

    /** A column's name starts with the family of its type. */
    private String expression(String column, CopiedDatabase other) {
        if (isPostgres() && other.isPostgres()) {
            return "md5(ROW(" + column + ")::text)";
        }
        return (switch (column.split("_")[0]) {
                    case "id", "num" -> isPostgres() ? "%s AS number" : "%s + 0 AS number";
                    case "bool" -> isPostgres() ? "%s::int" : "%s + 0";
                    case "real" -> isPostgres() ? "%s::float8::text AS number" : "CAST(%s AS DOUBLE) AS number";
                    case "bit" -> isPostgres() ? "ltrim(%s::text, '0')" : "TRIM(LEADING '0' FROM BIN(%s + 0))";
                    case "bin" -> isPostgres() ? "encode(sha256(%s), 'hex')" : "SHA2(CAST(%s AS BINARY), 256)";
                    case "at" ->
                        isPostgres()
                                ? "to_char(%s, 'YYYY-MM-DD HH24:MI:SS.US')"
                                : "DATE_FORMAT(%s, '%%Y-%%m-%%d %%H:%%i:%%s.%%f')";
                    case "time" ->
                        isPostgres()
                                ? "extract(epoch FROM %s) AS number"
                                : "IF(CAST(%1$s AS CHAR) LIKE '-%%', -1, 1) * (HOUR(%1$s) * 3600 + MINUTE(%1$s) * 60 +"
                                        + " SECOND(%1$s) + MICROSECOND(%1$s) * 0.000001) AS number";
                    case "inet" -> isPostgres() ? "host(%s)" : "CAST(%s AS CHAR)";
                    default ->
                        isPostgres()
                                ? "encode(sha256(convert_to(%s::text, 'UTF8')), 'hex')"
                                : "SHA2(CONVERT(%s USING utf8mb4), 256)";
                })
                .formatted(column);
    }

    /** Returns types, NOT NULL, defaults, indexes and constraints, comparable between servers of one kind. */
    public List<String> schema() {
        return rows(isPostgres() ? """
            SELECT attrelid::regclass || ' ' || attname || ' ' || format_type(atttypid, atttypmod) || ' ' || attnotnull || attidentity::text || attgenerated::text
              || coalesce((SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum), '')
            FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p') AND attnum > 0 AND NOT attisdropped
            UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'
            UNION ALL SELECT conrelid::regclass || pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace AND conrelid <> 0 AND contype IN ('p', 'u', 'c')
            UNION ALL SELECT inhrelid::regclass || ' in ' || inhparent::regclass FROM pg_inherits\
            """ : """
                SELECT concat_ws(' ', table_name, column_name, column_type, is_nullable, column_default, collation_name) FROM information_schema.columns
                  WHERE table_schema = database() AND table_name NOT LIKE 'millrace%'
                UNION ALL SELECT concat_ws(' ', table_name, index_name, column_name, non_unique) FROM information_schema.statistics
                  WHERE table_schema = database() AND table_name NOT LIKE 'millrace%'\
                """);
    }
}
