package io.millrace.jdbc.source;

import io.millrace.jdbc.form.ColumnMapping;
import io.millrace.jdbc.form.SqliteMappings;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** SQLite, which types values rather than columns. Times are compared as {@code CURRENT_TIMESTAMP} strings. */
final class SqliteDialect extends Dialect {

    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    SqliteDialect(Connection connection, SourceConfig config) throws SQLException {
        super(connection, config);
    }

    @Override
    List<ColumnMapping> mappings(Connection connection, ResultSetMetaData result, int count, TableId table)
            throws SQLException {
        return SqliteMappings.of(result, count);
    }

    @Override
    String read(ResultSet row, int column, SortKey key) throws SQLException {
        return row.getString(column);
    }

    @Override
    void bind(PreparedStatement statement, int index, Condition.Parameter parameter) throws SQLException {
        if (parameter.key().isTime()) {
            statement.setString(index, parameter.value());
        } else {
            try {
                statement.setLong(index, new BigDecimal(parameter.value()).longValueExact());
            } catch (ArithmeticException | NumberFormatException _) {
                statement.setString(index, parameter.value());
            }
        }
    }

    @Override
    String formatInstant(Instant time, SortKey key) {
        return TIMESTAMP_FORMAT.format(time.atOffset(ZoneOffset.UTC));
    }
}
