package io.millrace.jdbc.source;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the configured tables and checks that they can be read in the configured mode. Thread-safe. */
public final class TableSearch {

    private static final Logger LOG = LoggerFactory.getLogger(TableSearch.class);

    private static final int MAX_LISTED_TABLES = 5;

    private final SourceConfig config;
    private final Connections connections;
    private final TableFilter filter;
    private final Set<TableId> accepted = new HashSet<>();
    private final Set<String> logged = new HashSet<>();

    public TableSearch(SourceConfig config, Connections connections) {
        this.config = config;
        this.connections = connections;
        this.filter = new TableFilter(config);
    }

    /**
     * The result of a search.
     *
     * @param problems why each unreadable table cannot be read
     * @param missing  configured names that match no table
     * @param others   tables that are not selected
     */
    private record Found(
            List<TableId> readable, Map<TableId, String> problems, List<String> missing, List<TableId> others) {}

    /**
     * Returns the tables to read, grouped deterministically for the tasks. Logs each skipped table once.
     *
     * @throws SQLException if the database cannot be queried
     */
    public synchronized List<String> find(int groups) throws SQLException {
        try (Connection connection = connections.open()) {
            Found found = find(connection, Dialect.of(connection, config));
            found.problems().forEach((_, problem) -> warn("skipping a table: " + problem));
            found.missing()
                    .forEach(name -> warn("table " + name + " does not exist yet at " + connections.redactedUrl()
                            + "; reading starts as soon as it is created"));
            List<List<TableId>> assignment = new ArrayList<>();
            for (int i = 0; i < found.readable().size(); i++) {
                if (i < groups) {
                    assignment.add(new ArrayList<>());
                }
                assignment.get(i % groups).add(found.readable().get(i));
            }
            return assignment.stream().map(TableId::join).toList();
        }
    }

    private void warn(String message) {
        if (logged.add(message)) {
            LOG.warn(message);
        }
    }

    private Found find(Connection connection, Dialect dialect) throws SQLException {
        List<TableId> all = dialect.tables(connection).stream().sorted().toList();
        List<TableId> selected = all.stream().filter(filter::includes).toList();
        Found found = new Found(
                new ArrayList<>(),
                new TreeMap<>(),
                filter.missing(selected),
                all.stream().filter(table -> !filter.includes(table)).toList());
        Map<String, TableId> topics = new HashMap<>();
        accepted.retainAll(selected);
        for (TableId table : selected) {
            Origin origin = Origin.of(table, "");
            TableId other = topics.putIfAbsent(origin.topic(), table);
            String problem = other != null
                    ? "table " + table + " would have the same topic as " + other
                            + "; choose one with schema.pattern or table.exclude.list"
                    : accepted.contains(table) ? null : problemOrError(connection, dialect, origin);
            if (problem == null) {
                accepted.add(table);
                found.readable().add(table);
            } else {
                found.problems().put(table, problem);
            }
        }
        return found;
    }

    /** Returns a table's problem, including an SQL error, so that one bad table does not block the others. */
    private String problemOrError(Connection connection, Dialect dialect, Origin origin) throws SQLException {
        try {
            return problem(connection, dialect, origin);
        } catch (SQLException e) {
            // Throws if the connection itself is lost.
            connection.rollback();
            return origin + " cannot be read: " + SqlErrors.describe(e);
        }
    }

    private String problem(Connection connection, Dialect dialect, Origin origin) throws SQLException {
        ReadPlan plan;
        try {
            plan = ReadPlan.of(connection, dialect, config, origin);
        } catch (ConnectException e) {
            return e.getMessage();
        }
        // No database reports the nullability of a view's columns.
        boolean isPlainTable =
                origin.table() != null && config.getList("table.types").equals(List.of("TABLE"));
        if (!plan.nullable().isEmpty() && isPlainTable && config.getBoolean("validate.non.null")) {
            String column = plan.nullable().getFirst();
            return "column " + column + " of " + origin
                    + " may be NULL, and rows with NULL in it would never be read; run ALTER TABLE "
                    + dialect.quoted(origin.table()) + " ALTER COLUMN " + dialect.quoted(column)
                    + " SET NOT NULL, or set validate.non.null=false";
        }
        String orderingProblem = origin.table() != null && config.mode() == SourceConfig.Mode.INCREMENTING
                ? dialect.orderingProblem(
                        connection, origin.table(), plan.keys().getFirst())
                : null;
        if (orderingProblem != null) {
            return orderingProblem;
        }
        if (isPlainTable
                && !plan.keys().isEmpty()
                && dialect.leadingIndexColumns(connection, origin.table()).stream()
                        .noneMatch(plan.keys().getFirst()::isIndexedAs)) {
            warn(origin + " has no index that begins with "
                    + plan.keys().getFirst().name() + ", so each poll scans the whole table; run CREATE INDEX ON "
                    + dialect.quoted(origin.table())
                    + plan.keys().stream().map(SortKey::indexExpression).collect(Collectors.joining(", ", " (", ")")));
        }
        return null;
    }

    /**
     * Validates the settings against the database before anything starts.
     *
     * @return the problems by setting name
     * @throws SQLException if the database cannot be queried
     */
    public synchronized Map<String, String> problems() throws SQLException {
        Map<String, String> problems = new HashMap<>();
        try (Connection connection = connections.open()) {
            Dialect dialect = Dialect.of(connection, config);
            String server = dialect.problem(connection);
            if (server != null) {
                problems.put(SourceConfig.URL, server);
            } else if (config.hasQuery()) {
                validateQuery(connection, dialect, problems);
            } else {
                Found found = find(connection, dialect);
                found.problems().forEach((table, problem) -> {
                    // A pattern may match some unsuitable tables; that alone is not an error.
                    if (filter.isListed(table) || found.readable().isEmpty()) {
                        problems.putIfAbsent(settingFor(problem), problem);
                    }
                });
                if (!found.missing().isEmpty()) {
                    problems.put(
                            SourceConfig.WHITELIST,
                            "cannot find table " + String.join(", ", found.missing()) + " of type "
                                    + String.join(" or ", config.getList("table.types")) + " that the user may read"
                                    + others(found) + "; correct the name, or list a table that does not exist yet in "
                                    + SourceConfig.INCLUDE);
                }
            }
        }
        return problems;
    }

    private static String others(Found found) {
        return found.others().isEmpty()
                ? ""
                : "; available tables: "
                        + found.others().stream()
                                .limit(MAX_LISTED_TABLES)
                                .map(TableId::toString)
                                .collect(Collectors.joining(", "))
                        + (found.others().size() > MAX_LISTED_TABLES ? " and others" : "");
    }

    private void validateQuery(Connection connection, Dialect dialect, Map<String, String> problems) {
        try {
            String problem = problem(connection, dialect, Origin.of(config.query(), ""));
            if (problem != null) {
                problems.put(settingFor(problem), problem);
            }
        } catch (SQLException e) {
            problems.put(SourceConfig.QUERY, "the database rejected the query: " + SqlErrors.describe(e));
        }
    }

    /** Returns the setting that a message names, so that the error is attached to it. */
    private static String settingFor(String problem) {
        for (String setting : List.of(SourceConfig.INCREMENTING_COLUMN, SourceConfig.TIMESTAMP_COLUMNS)) {
            if (problem.contains(setting)) {
                return setting;
            }
        }
        return SourceConfig.MODE;
    }
}
