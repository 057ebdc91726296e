package io.millrace.jdbc.source;

import io.millrace.jdbc.form.RowConverter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Reads a table in pages that fit in memory, by keyset pagination. A page ends where the sort key changes, so reading
 * can resume there. A table without sort keys is streamed from one statement on a dedicated connection.
 */
final class PageReader implements AutoCloseable {

    private static final long MAX_PAGE_BYTES = 8 << 20;
    /** The maximum JDBC fetch size. Large rows reduce it. */
    private static final int MAX_FETCH_SIZE = 200;

    private static final int INITIAL_FETCH_SIZE = 10;

    private final SourceConfig config;
    private final ReadPlan plan;
    private final RowConverterCache converters;
    private final Connections connections;
    private final String select;
    private int fetchSize = INITIAL_FETCH_SIZE;
    private Connection streaming;
    private ResultSet stream;

    /** @param more whether another page may follow */
    record Page(List<Row> rows, boolean more) {}

    PageReader(SourceConfig config, Origin origin, ReadPlan plan, Dialect dialect, Connections connections) {
        this.config = config;
        this.plan = plan;
        this.converters = new RowConverterCache(origin, plan);
        this.connections = connections;
        this.select = "SELECT r.*"
                + plan.keys().stream()
                        .map(key -> ", " + dialect.selectExpression(key))
                        .collect(Collectors.joining()) + plan.from();
    }

    /**
     * @param after the last position that was read; null before the first
     * @param bound an additional condition on the rows
     */
    Page next(Connection connection, Dialect dialect, List<String> after, Condition bound) throws SQLException {
        if (plan.keys().isEmpty()) {
            return nextStreamed(dialect);
        }
        Condition condition = after == null ? bound : bound.and(dialect.after(plan.keys(), after));
        for (int multiplier = 1; ; multiplier *= 2) {
            Page page = query(connection, dialect, condition, multiplier);
            if (!page.more() || plan.unique()) {
                return page;
            }
            // More rows may have the same key as the last one.
            List<String> last = page.rows().getLast().position();
            List<Row> complete = page.rows().stream()
                    .filter(row -> !row.position().equals(last))
                    .toList();
            if (!complete.isEmpty()) {
                return new Page(complete, true);
            }
        }
    }

    /** @param multiplier the factor by which the page may exceed the usual size */
    private Page query(Connection connection, Dialect dialect, Condition condition, int multiplier)
            throws SQLException {
        int count = Math.multiplyExact(config.getInt("batch.max.rows"), multiplier);
        String order =
                plan.keys().stream().map(SortKey::expression).collect(Collectors.joining(", ", " ORDER BY ", ""));
        String limit = dialect.limit(count);
        try (PreparedStatement query = connection.prepareStatement(select + condition.where() + order + limit)) {
            for (int i = 0; i < condition.parameters().size(); i++) {
                dialect.bind(query, i + 1, condition.parameters().get(i));
            }
            if (limit.isEmpty()) {
                query.setMaxRows(count);
            }
            // JDBC requires that the fetch size does not exceed the maximum row count.
            query.setFetchSize(Math.min(count, fetchSize));
            try (ResultSet result = query.executeQuery()) {
                return readPage(connection, dialect, result, multiplier);
            }
        }
    }

    private Page nextStreamed(Dialect dialect) throws SQLException {
        if (stream == null) {
            streaming = connections.open();
            PreparedStatement query = streaming.prepareStatement(select);
            query.setFetchSize(fetchSize);
            stream = query.executeQuery();
        }
        Page page = readPage(streaming, dialect, stream, 1);
        if (!page.more()) {
            close();
        }
        return page;
    }

    private Page readPage(Connection connection, Dialect dialect, ResultSet result, int multiplier)
            throws SQLException {
        RowConverter converter = converters.converterFor(connection, dialect, result.getMetaData());
        int columns = result.getMetaData().getColumnCount() - plan.keys().size();
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        long largest = 1;
        int count = config.getInt("batch.max.rows") * multiplier;
        while (rows.size() < count && bytes < MAX_PAGE_BYTES * multiplier) {
            if (!result.next()) {
                return new Page(rows, false);
            }
            List<String> position = new ArrayList<>(plan.keys().size());
            for (int i = 0; i < plan.keys().size(); i++) {
                position.add(dialect.read(result, columns + i + 1, plan.keys().get(i)));
            }
            RowConverter.Converted converted = converter.read(result);
            rows.add(new Row(converted, position));
            bytes += converted.bytes();
            largest = Math.max(largest, converted.bytes());
            fetchSize = Math.clamp(MAX_PAGE_BYTES / largest, 1, MAX_FETCH_SIZE);
            if (!dialect.limit(count).isEmpty()) {
                // Only with LIMIT: after setMaxRows, this call makes MariaDB's driver lose the last rows.
                result.setFetchSize(Math.min(count, fetchSize));
            }
        }
        return new Page(rows, true);
    }

    /** Closes the streaming statement, if any. The next one starts from the first row. */
    @Override
    public void close() {
        Connection open = streaming;
        streaming = null;
        stream = null;
        TablePoller.closeQuietly(open);
    }
}
