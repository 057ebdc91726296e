package io.millrace.sql.session;

import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.exec.QueryRun;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.PlanJson;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.TextFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tables in memory. A materialized view keeps its stored plan, which runs as a one-time query whenever it is read. */
public final class MemoryBackend implements Backend {

    private final Map<RelationName, Relation> relations = new ConcurrentHashMap<>();
    private final Map<RelationName, List<Object[]>> rows = new ConcurrentHashMap<>();
    private final Map<RelationName, String> plans = new ConcurrentHashMap<>();
    private volatile List<ScanBound> lastBounds;
    private volatile Command lastCommand;

    public Session session() {
        return new Session(this, new Caller(null, "127.0.0.1"), SqlLimits.DEFAULT);
    }

    public List<ScanBound> lastBounds() {
        return lastBounds;
    }

    public Command lastCommand() {
        return lastCommand;
    }

    /** Runs a query, and returns each row as its values in text format with bars between them. */
    public static List<String> lines(Session session, String sql) {
        return lines(session, session.execute(sql));
    }

    static List<String> lines(Session session, Result result) {
        return Exprs.map(
                result.toList(),
                row -> IntStream.range(0, row.length)
                        .mapToObj(i -> row[i] == null
                                ? "NULL"
                                : TextFormat.format(
                                        result.columns().get(i).type(),
                                        row[i],
                                        session.settings().zone()))
                        .collect(Collectors.joining("|")));
    }

    @Override
    public Optional<Relation> find(RelationName name) {
        return Optional.ofNullable(relations.get(name));
    }

    @Override
    public List<Relation> relations() {
        return List.copyOf(relations.values());
    }

    @Override
    public Cursor scan(Relation relation, List<Column> columns, List<ScanBound> bounds, Execution execution) {
        lastBounds = bounds;
        List<Object[]> all = rows.get(relation.name());
        if (all == null) {
            all = drain(QueryRun.start(
                    PlanJson.read(plans.get(relation.name())),
                    (scan, inner) -> scan(relations.get(scan.relation()), scan.columns(), inner, execution),
                    execution.cancellation(),
                    SqlLimits.DEFAULT.memory().account()));
        }
        int[] indexes = columns.stream().mapToInt(relation.columns()::indexOf).toArray();
        return Cursor.of(Exprs.map(all, row -> {
            Object[] values = new Object[indexes.length];
            Arrays.setAll(values, i -> row[indexes[i]]);
            return values;
        }));
    }

    private static List<Object[]> drain(Cursor cursor) {
        return Result.rows(List.of(), cursor).toList();
    }

    @Override
    public List<Column> describe(Command command) {
        return List.of();
    }

    @Override
    public Result execute(Command command, Execution execution) {
        lastCommand = command;
        switch (command) {
            case Command.CreateTable table -> {
                add(new Relation(
                        table.name(),
                        Relation.Kind.TABLE,
                        table.definition().columns(),
                        table.definition().primaryKey(),
                        null));
                rows.put(table.name(), new ArrayList<>());
            }
            case Command.CreateView view ->
                add(new Relation(view.name(), Relation.Kind.VIEW, view.columns(), List.of(), view.query()));
            case Command.CreateMaterializedView view -> {
                add(new Relation(
                        view.name(), Relation.Kind.MATERIALIZED_VIEW, view.columns(), List.of(), view.query()));
                plans.put(view.name(), PlanJson.write(view.plan()));
            }
            case Command.Drop drop ->
                Stream.of(relations, rows, plans).forEach(map -> drop.names().forEach(map::remove));
            case Command.Insert insert -> {
                List<Object[]> added = drain(execution.run(insert.plan()));
                rows.get(insert.table().name()).addAll(added);
                return Result.done("INSERT 0 " + added.size());
            }
            case Command.Update update -> {
                return Result.done("UPDATE " + replace(update.table(), drain(execution.run(update.plan()))));
            }
            case Command.Delete delete -> {
                return Result.done("DELETE " + replace(delete.table(), drain(execution.run(delete.plan()))));
            }
            default -> execution.notice("nothing to do");
        }
        return Result.done("OK");
    }

    private void add(Relation relation) {
        relations.put(relation.name(), relation);
    }

    private int replace(Relation table, List<Object[]> changes) {
        int width = table.columns().size();
        List<Object[]> stored = rows.get(table.name());
        changes.forEach(change -> stored.removeIf(row -> Arrays.equals(row, 0, width, change, 0, width)));
        changes.stream()
                .filter(change -> change.length > width)
                .forEach(change -> stored.add(Arrays.copyOfRange(change, width, 2 * width)));
        return changes.size();
    }
}
