package io.millrace.sql.dataflow;

import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.function.LocalWindows;
import io.millrace.sql.operator.ClockSchedule;
import io.millrace.sql.operator.Spelling;
import io.millrace.sql.operator.TimeBound;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Turns a logical plan into a dataflow. It rejects what a view cannot maintain exactly. */
public final class DataflowPlanner {

    private static final int MAX_WINDOWS_PER_ROW = 10_000;

    /**
     * A relation that the plan reads.
     *
     * @param columns all of its columns
     */
    public record Input(TopicFormat format, List<Column> columns, int partitions) {}

    /**
     * Where the result goes.
     *
     * @param database   whether a JDBC sink reads the topic
     * @param partitions 0 for as many as the input with the most
     */
    public record Target(String topic, List<Column> columns, boolean database, int partitions) {}

    private final Function<RelationName, Input> inputs;
    private final boolean emitOnClose;
    private final StepList steps;
    private boolean closesWindows;

    private DataflowPlanner(Function<RelationName, Input> inputs, boolean emitOnClose, StepList steps) {
        this.inputs = inputs;
        this.emitOnClose = emitOnClose;
        this.steps = steps;
    }

    /** @throws SqlException if the plan cannot be maintained */
    public static Dataflow plan(Plan plan, Function<RelationName, Input> inputs, Target target, boolean emitOnClose) {
        return plan(plan, inputs, target, emitOnClose, null);
    }

    /** @param revision null unless the view is transactional, which needs a plan without watermarks */
    public static Dataflow plan(
            Plan plan,
            Function<RelationName, Input> inputs,
            Target target,
            boolean emitOnClose,
            Dataflow.Revision revision) {
        int inputPartitions = maxPartitions(plan, inputs);
        StepList steps = new StepList(
                revision == null && !hasLookup(plan) ? inputPartitions : 1,
                target.partitions() > 0 ? target.partitions() : inputPartitions);
        DataflowPlanner planner = new DataflowPlanner(inputs, emitOnClose, steps);
        Changes result = planner.plan(plan);
        if (emitOnClose && !planner.closesWindows) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "EMIT ON WINDOW CLOSE needs a session window, or a GROUP BY window_start or window_end, on a"
                            + " column with a WATERMARK");
        }
        planner.write(result, plan, target, revision != null);
        return steps.finish(revision);
    }

    private static int maxPartitions(Plan plan, Function<RelationName, Input> inputs) {
        return plan instanceof Plan.Scan scan
                ? inputs.apply(scan.relation()).partitions()
                : plan.inputs().stream()
                        .mapToInt(input -> maxPartitions(input, inputs))
                        .max()
                        .orElse(1);
    }

    private static boolean isLookup(Plan node) {
        return node instanceof Plan.TemporalJoin join && join.asOf().equals(Expr.NOW);
    }

    private static boolean hasLookup(Plan plan) {
        return isLookup(plan) || plan.inputs().stream().anyMatch(DataflowPlanner::hasLookup);
    }

    private Changes plan(Plan plan) {
        if (Plans.expressions(plan).stream()
                .anyMatch(expr -> Exprs.hasSubquery(expr) || Exprs.hasOuter(expr) || Exprs.isVolatile(expr))) {
            throw SqlException.unsupported("this subquery or volatile function in a materialized view");
        }
        Plans.expressions(plan).forEach(ConstantArguments::check);
        if (isLookup(plan)) {
            return lookupJoin((Plan.TemporalJoin) plan);
        }
        if (ClockIsolation.readsClock(plan)) {
            return plan instanceof Plan.Filter || plan instanceof Plan.Project
                    ? clocked((Plan.Unary) plan)
                    : plan(ClockIsolation.isolate(plan));
        }
        return switch (plan) {
            case Plan.Scan scan -> read(scan);
            case Plan.Constant node ->
                new Changes(
                        steps.add(0, new Operation.Stateless(node)),
                        0,
                        node.types(),
                        true,
                        List.of(),
                        null,
                        false,
                        Map.of());
            case Plan.Filter node -> passThrough(node, true);
            case Plan.Expand node -> passThrough(node, false);
            case Plan.Project node -> {
                Changes input = plan(node.input());
                yield input.select(stateless(node, input), node.types(), node.expressions());
            }
            case Plan.Union node -> union(node);
            case Plan.Join node -> new JoinPlanner(steps).join(node, plan(node.left()), plan(node.right()));
            case Plan.TemporalJoin node -> temporalJoin(node);
            case Plan.Aggregate node -> aggregate(node);
            case Plan.TopN node -> topN(node, plan(node.input()));
            case Plan.Window node -> windowFunctions(node);
            case Plan.TimeWindow node -> node.kind() == Plan.WindowKind.SESSION ? session(node) : fixedWindows(node);
            case Plan.Sort _, Plan.Limit _, Plan.Lateral _, Plan.Shared _, Plan.Recursive _, Plan.WorkTable _ ->
                throw SqlException.unsupported(
                        plan.getClass().getSimpleName().toUpperCase(Locale.ROOT) + " in a materialized view");
        };
    }

    private static Plan detached(Plan node) {
        return Plans.mapInputs(node, input -> new Plan.Constant(List.of(), input.types()));
    }

    private int stateless(Plan node, Changes input) {
        return steps.add(input.stage(), new Operation.Stateless(detached(node)), input);
    }

    private Changes read(Plan.Scan scan) {
        TopicFormat format = inputs.apply(scan.relation()).format();
        List<String> names = Exprs.map(scan.columns(), Column::name);
        int time = format.watermark() != null && format.isAppendOnly()
                ? names.indexOf(format.watermark().column())
                : -1;
        int step = steps.add(0, new Operation.Read(format, scan.columns(), time));
        List<Integer> key = format.key().isEmpty() || !names.containsAll(format.keyNames())
                ? null
                : Exprs.map(format.keyNames(), names::indexOf);
        return new Changes(
                step,
                0,
                scan.types(),
                format.isAppendOnly(),
                null,
                key,
                true,
                time < 0 ? Map.of() : Map.of(time, new Changes.Time(0, false, Set.of(step))));
    }

    private Changes passThrough(Plan.Unary node, boolean keepsKey) {
        Changes input = plan(node.input());
        return new Changes(
                stateless(node, input),
                input.stage(),
                node.types(),
                input.appendOnly(),
                input.hashed(),
                keepsKey ? input.key() : null,
                input.keyHolds(),
                input.times());
    }

    /** Time retracts rows, so none of them is late any more. */
    private Changes clocked(Plan.Unary node) {
        ClockSchedule.check(Plans.expressions(node));
        Changes input = plan(node.input());
        int step = steps.add(input.stage(), new Operation.Clocked(detached(node)), input);
        Changes timed = new Changes(
                step, input.stage(), input.types(), false, input.hashed(), input.key(), input.keyHolds(), Map.of());
        return node instanceof Plan.Project project ? timed.select(step, node.types(), project.expressions()) : timed;
    }

    private Changes lookupJoin(Plan.TemporalJoin node) {
        RelationName table = JoinPlanner.Versions.of(node.right()).scan().relation();
        return new JoinPlanner(steps)
                .lookupJoin(
                        node,
                        plan(node.left()),
                        plan(node.right()),
                        inputs.apply(table).format().topic());
    }

    private Changes union(Plan.Union node) {
        List<Changes> branches = Exprs.map(node.inputs(), this::plan);
        int stage = branches.stream().mapToInt(Changes::stage).max().orElseThrow();
        branches.replaceAll(branch -> steps.inStage(branch, Exprs.identity(branch.types()), stage));
        boolean appendOnly = branches.stream().allMatch(Changes::appendOnly);
        Map<Integer, Changes.Time> times =
                new TreeMap<>(appendOnly ? branches.getFirst().times() : Map.of());
        for (Changes branch : branches) {
            times.keySet().retainAll(branch.times().keySet());
            times.replaceAll((column, time) -> {
                Changes.Time other = branch.times().get(column);
                return new Changes.Time(
                        Math.max(time.lag(), other.lag()),
                        time.window() && other.window(),
                        Set.copyOf(Exprs.concat(List.copyOf(time.sources()), List.copyOf(other.sources()))));
            });
        }
        int step = steps.add(stage, new Operation.Stateless(detached(node)), branches.toArray(Changes[]::new));
        return new Changes(step, stage, node.types(), appendOnly, null, null, false, times);
    }

    private Changes temporalJoin(Plan.TemporalJoin node) {
        Changes left = plan(node.left());
        JoinPlanner.Versions versions = JoinPlanner.Versions.of(node.right());
        Input input = inputs.apply(versions.scan().relation());
        List<Column> columns = new ArrayList<>(versions.scan().columns());
        TableDefinition.Watermark watermark = input.format().watermark();
        if (watermark != null
                && columns.stream().noneMatch(column -> column.name().equals(watermark.column()))) {
            input.columns().stream()
                    .filter(column -> column.name().equals(watermark.column()))
                    .forEach(columns::add);
        }
        return new JoinPlanner(steps)
                .temporalJoin(
                        node, left, versions, read(new Plan.Scan(versions.scan().relation(), columns)));
    }

    /** Returns the bounds of the keys that are the start or end of a window, by their index among the keys. */
    private List<TimeBound> windowBounds(Changes input, List<Expr> keys) {
        List<Integer> columns = Changes.columns(keys);
        return IntStream.range(0, keys.size())
                .filter(i -> input.times().containsKey(columns.get(i))
                        && input.times().get(columns.get(i)).window())
                .mapToObj(i -> steps.use(i, input.times().get(columns.get(i))))
                .toList();
    }

    /** Returns the times that an operator has removed the late rows of. */
    private static Map<Integer, Changes.Time> checkedTimes(
            Changes input, List<Expr> keys, List<TimeBound> bounds, boolean byKeyIndex) {
        Map<Integer, Changes.Time> times = new TreeMap<>();
        for (TimeBound bound : bounds) {
            int column = Changes.columns(keys).get(bound.column());
            times.put(byKeyIndex ? bound.column() : column, input.times().get(column));
        }
        return times;
    }

    private Changes aggregate(Plan.Aggregate node) {
        Changes input = steps.groupedBy(plan(node.input()), node.keys());
        List<TimeBound> windows = windowBounds(input, node.keys());
        boolean onClose = emitOnClose && !windows.isEmpty();
        closesWindows |= onClose;
        int step = steps.add(
                input.stage(), new Operation.Aggregate(detached(node), !input.appendOnly(), windows, onClose), input);
        return new Changes(
                step,
                input.stage(),
                node.types(),
                onClose || (input.appendOnly() && node.calls().isEmpty()),
                Changes.positions(input.hashed(), Changes.columns(node.keys())),
                IntStream.range(0, node.keys().size()).boxed().toList(),
                true,
                checkedTimes(input, node.keys(), windows, true));
    }

    private Changes topN(Plan.TopN node, Changes ungrouped) {
        if (!node.order().stream().allMatch(key -> SortBytes.supports(key.expr().type()))) {
            throw SqlException.unsupported("ordering by jsonb in a materialized view");
        }
        Changes input = steps.groupedBy(ungrouped, node.partition());
        List<TimeBound> windows = windowBounds(input, node.partition());
        int step = steps.add(input.stage(), new Operation.TopN(detached(node), !input.appendOnly(), windows), input);
        List<Integer> key = new ArrayList<>(Changes.columns(node.partition()));
        boolean ownKey = node.ranking() == Plan.Ranking.ROW_NUMBER
                && !key.contains(-1)
                && (node.limit() == 1 || node.numbered());
        if (ownKey && node.limit() != 1) {
            key.add(input.types().size());
        }
        return new Changes(
                step,
                input.stage(),
                node.types(),
                false,
                input.hashed(),
                ownKey ? key : input.key(),
                ownKey,
                checkedTimes(input, node.partition(), windows, false));
    }

    private Changes windowFunctions(Plan.Window node) {
        List<Expr> partition = new ArrayList<>(node.calls().getFirst().partition());
        node.calls().forEach(call -> partition.retainAll(call.partition()));
        Changes input = steps.groupedBy(plan(node.input()), partition);
        List<TimeBound> windows = windowBounds(input, partition);
        int step = steps.add(input.stage(), new Operation.WindowFunction(detached(node), partition, windows), input);
        return new Changes(
                step,
                input.stage(),
                node.types(),
                false,
                input.hashed(),
                input.key(),
                false,
                checkedTimes(input, partition, windows, false));
    }

    private Changes fixedWindows(Plan.TimeWindow node) {
        if (node.size() / node.slide() > MAX_WINDOWS_PER_ROW) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                    "each row would be in more than " + MAX_WINDOWS_PER_ROW + " windows; use a longer slide");
        }
        Changes input = plan(node.input());
        int width = input.types().size();
        Map<Integer, Changes.Time> times = new TreeMap<>(input.times());
        Changes.Time time = times.get(node.time());
        if (time != null) {
            // A window is open until the watermark reaches its end.
            long longest = node.size() + (node.zone() == null ? 0 : LocalWindows.MAX_EXCESS);
            times.put(width, new Changes.Time(time.lag() + longest - 1, true, time.sources()));
            times.put(width + 1, new Changes.Time(time.lag() - 1, true, time.sources()));
        }
        List<Integer> key = input.key() == null || node.kind() == Plan.WindowKind.TUMBLE
                ? input.key()
                : Exprs.concat(input.key(), List.of(width));
        return new Changes(
                stateless(node, input),
                input.stage(),
                node.types(),
                input.appendOnly(),
                input.hashed(),
                key,
                input.keyHolds(),
                times);
    }

    private Changes session(Plan.TimeWindow node) {
        Changes input = steps.groupedBy(plan(node.input()), node.partition());
        Changes.Time time = input.times().get(node.time());
        boolean onClose = emitOnClose && time != null;
        closesWindows |= onClose;
        int step = steps.add(
                input.stage(),
                new Operation.Session(detached(node), time == null ? null : steps.use(node.time(), time), onClose),
                input);
        Map<Integer, Changes.Time> times = time == null
                ? Map.of()
                : Map.of(input.types().size() + 1, new Changes.Time(time.lag() - 1, true, time.sources()));
        return new Changes(step, input.stage(), node.types(), onClose, input.hashed(), input.key(), false, times);
    }

    private void write(Changes result, Plan plan, Target target, boolean inOneTask) {
        List<Integer> key =
                result.key() == null ? null : result.key().stream().distinct().toList();
        Changes input = result;
        if (key != null && !result.keyHolds() && !result.appendOnly()) {
            // A new row may overtake the retraction of the old one. A top-1 by the key holds it back until then.
            List<Expr> columns = Exprs.map(key, Exprs.identity(result.types())::get);
            input = topN(
                    new Plan.TopN(result.placeholder(), columns, List.of(), 0, 1, Plan.Ranking.ROW_NUMBER, false),
                    result);
        }
        input = inOneTask ? steps.gathered(input) : input;
        List<Boolean> nullable = Nullability.of(plan);
        List<Column> columns = IntStream.range(0, nullable.size())
                .mapToObj(i -> new Column(
                        target.columns().get(i).name(), target.columns().get(i).type(), nullable.get(i), false, null))
                .toList();
        boolean surrogate = target.database()
                && key != null
                && key.stream()
                        .map(columns::get)
                        .anyMatch(column -> column.nullable()
                                || Spelling.varies(column.type())
                                || !column.type().isComparable());
        steps.add(
                input.stage(),
                new Operation.Write(
                        new RowFormat(target.topic(), columns, key, result.appendOnly(), surrogate, target.database())),
                input);
    }
}
