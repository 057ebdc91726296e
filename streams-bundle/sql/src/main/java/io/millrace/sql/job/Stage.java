package io.millrace.sql.job;

import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.Operation;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.operator.AggregateOperator;
import io.millrace.sql.operator.ClockOperator;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.JoinOperator;
import io.millrace.sql.operator.LookupJoinOperator;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Receiver;
import io.millrace.sql.operator.SessionOperator;
import io.millrace.sql.operator.StatelessOperator;
import io.millrace.sql.operator.TemporalJoinOperator;
import io.millrace.sql.operator.TopNOperator;
import io.millrace.sql.operator.WindowFunctionOperator;
import io.millrace.sql.operator.WriteOperator;
import io.millrace.sql.plan.Plan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The operators of one stage in one task, connected to each other. */
final class Stage {

    /** Sends a record to a task of a later stage. */
    interface Sender {
        void send(int stage, int task, byte[] value);
    }

    private final ViewJob job;
    private final int task;
    private final Context context;
    private final Sender sender;
    private final WriteOperator.Target result;

    /** By step: who takes its rows in this stage, or null. */
    private final Receiver[] receivers;

    private final Deque<Operator> operators = new ArrayDeque<>();
    private final List<ClockOperator> clocked = new ArrayList<>();

    Stage(ViewJob job, int number, int task, Context context, Sender sender, WriteOperator.Target result) {
        this.result = result;
        this.job = job;
        this.task = task;
        this.context = context;
        this.sender = sender;
        List<Dataflow.Step> steps = job.dataflow().steps();
        receivers = new Receiver[steps.size()];
        for (int id = steps.size() - 1; id >= 0; id--) {
            Dataflow.Step step = steps.get(id);
            int runsIn = (step.operation() instanceof Operation.Shuffle
                            ? steps.get(step.inputs().getFirst())
                            : step)
                    .stage();
            if (runsIn == number && !(step.operation() instanceof Operation.Read)) {
                Operator operator = operator(id, step);
                operators.addFirst(operator);
                for (int i = 0; i < step.inputs().size(); i++) {
                    receivers[step.inputs().get(i)] = operator.input(i);
                }
            }
        }
    }

    private Operator operator(int id, Dataflow.Step step) {
        Receiver out = receivers[id];
        return switch (step.operation()) {
            case Operation.Read _ -> throw new IllegalArgumentException("a source takes records, not rows");
            case Operation.Stateless op -> new StatelessOperator(op.node(), context, out);
            case Operation.Shuffle op ->
                new Shuffle(
                        id,
                        op.keys(),
                        job.dataflow().partitions(),
                        context,
                        (partition, value) -> sender.send(step.stage(), partition, value));
            case Operation.Aggregate op ->
                new AggregateOperator(
                        id, (Plan.Aggregate) op.node(), op.retracting(), op.windows(), op.emitOnClose(), context, out);
            case Operation.Join op -> new JoinOperator(id, (Plan.Join) op.node(), op.interval(), context, out);
            case Operation.TemporalJoin op ->
                new TemporalJoinOperator(
                        id,
                        (Plan.TemporalJoin) op.node(),
                        op.rightColumns(),
                        op.leftTime(),
                        op.rightTime(),
                        context,
                        out);
            case Operation.LookupJoin op -> new LookupJoinOperator(id, (Plan.TemporalJoin) op.node(), context, out);
            case Operation.Clocked op -> {
                clocked.addFirst(new ClockOperator(id, (Plan.Unary) op.node(), context, out));
                yield clocked.getFirst();
            }
            case Operation.TopN op ->
                new TopNOperator(id, (Plan.TopN) op.node(), op.retracting(), op.windows(), context, out);
            case Operation.WindowFunction op ->
                new WindowFunctionOperator(id, (Plan.Window) op.node(), op.partition(), op.windows(), context, out);
            case Operation.Session op ->
                new SessionOperator(id, (Plan.TimeWindow) op.node(), op.time(), op.emitOnClose(), context, out);
            case Operation.Write(RowFormat format) -> new WriteOperator(id, format, task, context, result);
        };
    }

    Receiver receiver(int step) {
        return receivers[step];
    }

    /** Called once the state is restored. */
    void restoreClock() {
        clocked.forEach(ClockOperator::restore);
    }

    /** The caller must then call {@link #followClock} until it returns false, before any record or later time. */
    void moveClock(long millis) {
        clocked.forEach(operator -> operator.moveTo(millis));
    }

    /** Revisits one row for which the time has come, and returns false if there is none. */
    boolean followClock() {
        for (int i = 0; i < clocked.size(); i++) {
            if (clocked.get(i).work()) {
                return true;
            }
        }
        return false;
    }

    /** The time for which the rows are complete; 0 if the stage does not use the clock. */
    long clock() {
        return clocked.stream().mapToLong(ClockOperator::settled).min().orElse(0);
    }

    void initialize() {
        operators.forEach(Operator::initialize);
    }

    void advance(long watermark) {
        operators.forEach(operator -> operator.advance(watermark));
        context.setWatermark(watermark);
    }

    void flush(long watermark) {
        operators.forEach(operator -> operator.flush(watermark));
        context.setWatermark(watermark);
    }
}
