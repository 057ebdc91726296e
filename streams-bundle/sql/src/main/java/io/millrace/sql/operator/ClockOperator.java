package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.state.State;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * A filter or projection with {@code now()}. It keeps each row under the time at which its result can next change, and
 * forgets a row whose result is final. Times are in epoch milliseconds, and the clock never goes back.
 */
public final class ClockOperator implements Operator, Receiver {

    private static final byte[] NO_KEY = {};

    private record Conjunct(Evaluator condition, ClockSchedule schedule) {}

    private final Plan.Unary node;
    private final int width;
    private final Context context;
    private final Bags bags;
    private final byte[] waiting;
    private final byte[] clocks;
    private final Receiver out;
    /** Empty for a projection. */
    private final List<Conjunct> conjuncts;
    /** Null for a filter. */
    private final UnaryOperator<Object[]> projection;

    private final ClockSchedule projectionSchedule;
    private BiConsumer<byte[], Object[]> onExpiry;

    private long clock;
    /** The time of the rows that are due but have not been revisited. It equals the clock if there are none. */
    private long settled;
    /** No row is due earlier. It saves a seek over the tombstones of earlier ones. */
    private long earliest;

    private byte[] saved;

    public ClockOperator(int id, Plan.Unary node, Context context, Receiver out) {
        this.node = node;
        this.width = node.input().width();
        this.context = context;
        this.bags = new Bags(context.state());
        this.waiting = State.group(id, 0);
        this.clocks = State.group(id, 1);
        this.out = out;
        List<Expr> conditions = node instanceof Plan.Filter filter ? Exprs.conjuncts(filter.condition()) : List.of();
        this.conjuncts = conditions.stream()
                .sorted(Comparator.comparing(Exprs::readsClock))
                .map(term -> new Conjunct(Evaluators.compile(overSlot(term)), new ClockSchedule(List.of(term), width)))
                .toList();
        List<Expr> columns = node instanceof Plan.Project project ? project.expressions() : List.of();
        this.projection = conditions.isEmpty() ? Evaluators.projection(Exprs.map(columns, this::overSlot)) : null;
        this.projectionSchedule = new ClockSchedule(columns, width);
    }

    private Expr overSlot(Expr expr) {
        return Exprs.replace(expr, part -> part.equals(Expr.NOW) ? new Expr.Column(width, part.type()) : null);
    }

    /** Called once the state is restored. */
    public void restore() {
        saved = context.state().get(clocks);
        if (saved != null) {
            Object[] times = RowCodec.decode(saved);
            clock = (Long) times[0];
            settled = (Long) times[1];
        }
    }

    /** @param listener takes the key and row that {@link #accept(byte[], Object[], long)} got, once it can never pass again */
    void onExpiry(BiConsumer<byte[], Object[]> listener) {
        onExpiry = listener;
    }

    @Override
    public Receiver input(int index) {
        return this;
    }

    @Override
    public void accept(Object[] row, long weight) {
        accept(NO_KEY, row, weight);
    }

    void accept(byte[] key, Object[] row, long weight) {
        try {
            if (settled < clock && weight < 0) {
                long due = due(row, settled);
                Bags.Copies entry = entry(due, key, row, 0);
                long count = due <= clock ? bags.count(waiting, entry) : 0;
                if (count > 0) {
                    revisit(entry.with(count, 0));
                }
            }
            Object result = result(row, clock);
            schedule(key, row, weight, result);
            emit(result, row, weight);
        } catch (SqlException e) {
            context.bad(e, weight, row, node.input().types());
        }
    }

    /** Moves the clock, unless rows are still due. */
    public void moveTo(long time) {
        if (settled == clock) {
            clock = Math.max(clock, time);
        }
    }

    /** The time for which the result is complete. */
    public long settled() {
        return settled;
    }

    /** Revisits one row that is due, and returns false if there is none. */
    public boolean work() {
        if (earliest <= clock) {
            Bags.Copies first = bags.first(waiting, SortBytes.ofTime(earliest));
            earliest = first == null ? ClockSchedule.NEVER : SortBytes.time(first.item());
            if (earliest <= clock) {
                revisit(first);
                return true;
            }
        }
        settled = clock;
        return false;
    }

    private void revisit(Bags.Copies entry) {
        bags.put(waiting, entry.with(0, 0));
        Object[] row = entry.row();
        Object before = result(row, SortBytes.time(entry.item()) - 1);
        Object after = result(row, clock);
        schedule(Arrays.copyOfRange(entry.item(), Long.BYTES, entry.prefixLength()), row, entry.count(), after);
        if (!Objects.deepEquals(before, after)) {
            emit(before, row, -entry.count());
            emit(after, row, entry.count());
        }
    }

    private void schedule(byte[] key, Object[] row, long weight, Object result) {
        long due = due(row, clock);
        // A row that is too large must fail at all times, or it would be retracted without having been added.
        Bags.Copies entry = entry(due, key, row, weight);
        if (due != ClockSchedule.NEVER) {
            bags.add(waiting, entry);
            earliest = Math.min(earliest, due);
        } else if (result == null && weight > 0 && key.length > 0) {
            onExpiry.accept(key, row);
        }
    }

    private static Bags.Copies entry(long due, byte[] key, Object[] row, long count) {
        return Bags.Copies.of(
                ByteBuffer.allocate(Long.BYTES + key.length)
                        .put(SortBytes.ofTime(due))
                        .put(key)
                        .array(),
                row,
                count);
    }

    private long due(Object[] row, long time) {
        Object[] wide = Arrays.copyOf(row, width + 1);
        long due = projectionSchedule.next(wide, time);
        for (Conjunct conjunct : conjuncts) {
            long next = conjunct.schedule.next(wide, time);
            wide[width] = 1000 * time;
            if (next == ClockSchedule.NEVER && test(conjunct, wide).equals(false)) {
                return next;
            }
            due = Math.min(due, next);
        }
        return due;
    }

    /** Returns a row, null for none, or an error. A condition that fails is no error if another one rejects the row. */
    private Object result(Object[] row, long time) {
        Object[] wide = Arrays.copyOf(row, width + 1);
        wide[width] = 1000 * time;
        Object result = row;
        for (Conjunct conjunct : conjuncts) {
            Object outcome = test(conjunct, wide);
            if (outcome.equals(false)) {
                return null;
            }
            result = outcome instanceof SqlException ? outcome : result;
        }
        try {
            return projection == null ? result : projection.apply(wide);
        } catch (SqlException e) {
            return e;
        }
    }

    private static Object test(Conjunct conjunct, Object[] wide) {
        try {
            return conjunct.condition.test(wide);
        } catch (SqlException e) {
            return e;
        }
    }

    private void emit(Object result, Object[] row, long weight) {
        if (result instanceof Object[] values) {
            out.accept(values, weight);
        } else if (result instanceof SqlException e) {
            context.bad(e, weight, row, node.input().types());
        }
    }

    @Override
    public void advance(long watermark) {}

    @Override
    public void flush(long watermark) {
        byte[] current = RowCodec.encode(new Object[] {clock, settled});
        if (!Arrays.equals(current, saved)) {
            context.state().put(clocks, current);
            saved = current;
        }
    }
}
