package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.compare.Omission;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.MysqlText;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds out why equal definitions would give other results on the target. Both servers are MariaDB or MySQL. */
record ServerDifferences(Source source, Target target) {
    /** For an unknown function, a server looks for a stored one, which the user may not be allowed to know of. */
    private static final Set<Integer> UNKNOWN_FUNCTION = Set.of(1305, 1370, 1630);

    private static final String UTC = "0 0";
    /** In winter and in summer, because a zone has many names, and SYSTEM is none. */
    private static final String OFFSETS = """
        SELECT group_concat(timestampdiff(MINUTE, day, convert_tz(day, '+00:00', @@global.time_zone)) ORDER BY day SEPARATOR ' ')
        FROM (SELECT makedate(year(now()), 15) AS day UNION SELECT makedate(year(now()), 195)) days
        """;

    Map<String, Omission> ofSettings(List<TablePlan> plans) throws SQLException {
        Map<String, Omission> found = new TreeMap<>();
        if (differs(OFFSETS)) {
            addSetting("time_zone", "IF(@@global.time_zone = 'SYSTEM', @@system_time_zone, @@global.time_zone)", found);
        }
        if (source.engine() == target.engine() && differs("SELECT @@global.sql_mode")) {
            addSetting("sql_mode", "@@global.sql_mode", found);
        }
        if (source.sql().isTrue("SELECT @@lower_case_table_names > 0")
                && differs("SELECT @@lower_case_table_names > 0")) {
            addSetting("lower_case_table_names", "@@lower_case_table_names", found);
        }
        if (!UTC.equals(source.sql().text(OFFSETS))) {
            plans.forEach(plan -> addZonedExpressions(plan, found));
        }
        return found;
    }

    private boolean differs(String query) throws SQLException {
        return !Objects.equals(source.sql().text(query), target.sql().text(query));
    }

    private void addSetting(String name, String value, Map<String, Omission> found) throws SQLException {
        found.put(
                "setting " + name,
                new Omission(
                        "the source's server has '" + source.sql().text("SELECT " + value)
                                + "'; configure the target's server likewise",
                        false));
    }

    /** Rows are written in UTC, because a local time is ambiguous when the clocks go back. */
    private static void addZonedExpressions(TablePlan plan, Map<String, Omission> found) {
        List<String> timestamps = plan.source().columns().stream()
                .filter(column -> column.baseType().equals("timestamp"))
                .map(SourceTable.Column::name)
                .toList();
        for (TargetTable.Column column : plan.target().columns()) {
            boolean indexed = plan.source().constraints().stream()
                    .anyMatch(index -> index.columns().contains(column.name()));
            if (column.position() < 0
                    && (indexed || !column.options().endsWith("VIRTUAL"))
                    && isZoned(column.options(), timestamps)) {
                found.put(
                        "time zone of column " + plan.source().name() + "." + column.name(),
                        new Omission(
                                "the copy computes it in UTC; list it in exclude.columns, and add it after the cutover",
                                false));
            }
        }
        for (SourceTable.Constraint part : plan.source().constraints()) {
            if (!part.plain()
                    && part.definition() != null
                    && isZoned(part.definition(), timestamps)
                    && Pattern.compile("\\w\\(").matcher(part.definition()).find()) {
                found.put(
                        "time zone of " + part.name() + " of table "
                                + plan.source().name(),
                        new Omission(
                                "the copy evaluates it in UTC; drop it and add it again after the cutover", false));
            }
        }
    }

    /** Whether a value is NULL does not depend on the zone. */
    private static boolean isZoned(String expression, List<String> timestamps) {
        return MysqlText.firstMention(
                        expression.replaceAll("(?i)" + MysqlText.NAME + " is (not )?null", ""), timestamps)
                .isPresent();
    }

    /**
     * A server accepts a routine, trigger or event without looking up the functions that it calls.
     *
     * @param planned what the target will get besides its present objects
     */
    Map<String, Omission> ofFunctions(Collection<StoredObject> planned) throws SQLException {
        Map<String, Omission> found = new TreeMap<>();
        if (!differs("SELECT version()")) {
            return found;
        }
        List<StoredObject> objects = new ArrayList<>(planned);
        objects.addAll(new StoredObjects(target.sql()).read().values());
        Map<String, List<String>> callers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (StoredObject object : objects) {
            calls(Objects.requireNonNullElse(object.create(), ""))
                    .forEach(name -> callers.computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(object.label()));
        }
        objects.forEach(object -> callers.remove(object.name()));
        source.tableNames().forEach(table -> callers.remove(table.name()));
        for (Map.Entry<String, List<String>> call : callers.entrySet()) {
            if (lacks(target.sql(), call.getKey()) && !lacks(source.sql(), call.getKey())) {
                found.put(
                        "called function " + call.getKey(),
                        new Omission(
                                "the target's server lacks it; create it there, or change "
                                        + String.join(", ", call.getValue()),
                                false));
            }
        }
        return found;
    }

    private static Set<String> calls(String statement) {
        List<String> tokens = MysqlText.tokens(statement).stream()
                .filter(token -> !token.isBlank())
                .toList();
        return IntStream.range(1, tokens.size() - 1)
                .filter(i ->
                        tokens.get(i + 1).equals("(") && !tokens.get(i - 1).matches("(?i)\\.|call|into|table|exists"))
                .mapToObj(tokens::get)
                .filter(name -> name.matches("[a-zA-Z]\\w*"))
                .collect(Collectors.toSet());
    }

    private static boolean lacks(Sql sql, String function) throws SQLException {
        try {
            sql.execute("PREPARE millrace_copy_probe FROM 'SELECT " + function + "()'");
            return false;
        } catch (SQLException e) {
            if (Sql.isTransient(e)) {
                throw e;
            }
            return UNKNOWN_FUNCTION.contains(e.getErrorCode());
        }
    }
}
