package io.millrace.sql.dataflow;

import io.millrace.sql.operator.TimeBound;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The steps of a dataflow while it is planned, and the shuffles between them. */
final class StepList {

    private static final int MAX_STEPS = 1000;

    private final List<Dataflow.Step> steps = new ArrayList<>();
    private final Set<Integer> watermarked = new HashSet<>();
    private final int inputPartitions;
    private final int partitions;

    StepList(int inputPartitions, int partitions) {
        this.inputPartitions = inputPartitions;
        this.partitions = partitions;
    }

    int add(int stage, Operation operation, Changes... inputs) {
        if (steps.size() == MAX_STEPS) {
            throw SqlState.STATEMENT_TOO_COMPLEX.error(
                    "the view has more than " + MAX_STEPS + " operators; split it into several views");
        }
        steps.add(new Dataflow.Step(stage, Stream.of(inputs).map(Changes::step).toList(), operation));
        return steps.size() - 1;
    }

    /** Returns the bound of a time, and makes its sources advance the watermark. */
    TimeBound use(int column, Changes.Time time) {
        watermarked.addAll(time.sources());
        return new TimeBound(column, time.lag());
    }

    private boolean isSingleTask(Changes input) {
        return partitions == 1 && (input.stage() > 0 || inputPartitions == 1);
    }

    /** Returns the input such that rows with equal keys are in one task. */
    Changes groupedBy(Changes input, List<Expr> keys) {
        boolean grouped = isSingleTask(input) || Changes.positions(input.hashed(), Changes.columns(keys)) != null;
        return grouped ? input : shuffle(input, keys, input.stage() + 1);
    }

    /** Returns both inputs in one stage, such that rows with equal keys are in the same task. */
    List<Changes> joinedBy(Changes left, List<Expr> leftKeys, Changes right, List<Expr> rightKeys) {
        int stage = Math.max(
                left.stage() + (isHashedBy(left, leftKeys) ? 0 : 1),
                right.stage() + (isHashedBy(right, rightKeys) ? 0 : 1));
        return List.of(inStage(left, leftKeys, stage), inStage(right, rightKeys, stage));
    }

    private boolean isHashedBy(Changes input, List<Expr> keys) {
        return isSingleTask(input) || Changes.columns(keys).equals(input.hashed());
    }

    Changes inStage(Changes input, List<Expr> keys, int stage) {
        return input.stage() == stage ? input : shuffle(input, keys, stage);
    }

    private Changes shuffle(Changes input, List<Expr> keys, int stage) {
        List<Integer> columns = Changes.columns(keys);
        return new Changes(
                add(stage, new Operation.Shuffle(keys), input),
                stage,
                input.types(),
                input.appendOnly(),
                columns.contains(-1) ? null : columns,
                input.key(),
                false,
                input.times());
    }

    /** Returns the input in the only task of its stage. */
    Changes gathered(Changes input) {
        return input.stage() == 0 ? input : shuffle(input, List.of(), input.stage() + 1);
    }

    private static boolean needsTimeVersion(Operation operation) {
        return operation instanceof Operation.Clocked
                || operation instanceof Operation.LookupJoin
                || (operation instanceof Operation.Stateless(Plan.TimeWindow window) && window.zone() != null);
    }

    Dataflow finish(Dataflow.Revision revision) {
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).operation() instanceof Operation.Read read && !watermarked.contains(i)) {
                steps.set(i, new Dataflow.Step(0, List.of(), new Operation.Read(read.format(), read.columns(), -1)));
            }
        }
        return new Dataflow(
                steps.stream().anyMatch(step -> needsTimeVersion(step.operation()))
                        ? Dataflow.TIME_VERSION
                        : revision == null ? Dataflow.VERSION : Dataflow.TRANSACTIONAL_VERSION,
                List.copyOf(steps),
                inputPartitions,
                partitions,
                revision);
    }
}
