package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.state.State;
import io.millrace.sql.state.Timers;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * All kinds of join. It keeps the rows of both sides by join key. Where a row's presence in the result depends on
 * whether it has a match, it keeps the number of its matches, too. An interval join forgets rows that can no longer match.
 */
public final class JoinOperator implements Operator {

    private static final int TIMERS = 2;

    /** Rows of one key expire together in steps of this length, which saves most timers. */
    private static final long EXPIRY_STEP = 5 * DateTimes.SECOND;

    private final int id;
    private final Plan.Join node;
    private final Context context;
    private final Bags bags;
    private final Timers timers;
    private final Receiver out;
    private final Plan.JoinKind kind;
    private final Evaluator residual;
    private final Side left;
    private final Side right;
    private final DecodedRows decoded = new DecodedRows();

    /**
     * @param dependsOnMatch whether the result has a row of this side alone, if it has a match or if it has none
     * @param time           null unless it is an interval join
     * @param reachBack      what is added to a row's time to get the earliest time of a match
     * @param retention      how long a row is kept behind the watermark
     */
    private record Side(
            int slot,
            Projection keys,
            int width,
            boolean dependsOnMatch,
            TimeBound time,
            long reachBack,
            long reachForward,
            long retention) {}

    /** @param interval null for a join that keeps its rows */
    public JoinOperator(int id, Plan.Join node, JoinInterval interval, Context context, Receiver out) {
        this.id = id;
        this.node = node;
        this.context = context;
        this.bags = new Bags(context.state());
        this.timers = new Timers(context.state(), State.group(id, TIMERS));
        this.out = out;
        this.kind = node.kind();
        this.residual = node.residual().equals(Expr.TRUE) ? null : Evaluators.compile(node.residual());
        JoinInterval times = interval != null ? interval : new JoinInterval(null, null, 0, 0);
        left = new Side(
                0,
                new Projection(node.leftKeys()),
                node.left().width(),
                kind.preservesLeft() || kind == Plan.JoinKind.SEMI,
                times.left(),
                times.min(),
                times.max(),
                interval == null ? 0 : interval.leftLag());
        right = new Side(
                1,
                new Projection(node.rightKeys()),
                node.right().width(),
                kind.preservesRight(),
                times.right(),
                -times.max(),
                -times.min(),
                interval == null ? 0 : interval.rightLag());
    }

    @Override
    public Receiver input(int index) {
        return index == 0
                ? (row, weight) -> change(left, right, row, weight)
                : (row, weight) -> change(right, left, row, weight);
    }

    private void change(Side own, Side other, Object[] row, long weight) {
        Long time = own.time == null ? null : (Long) row[own.time.column()];
        if (time != null && TimeBound.plus(time, own.time.lag()) < context.watermark()) {
            context.late(weight);
            return;
        }
        byte[] key = null;
        Bags.Copies copies = null;
        try {
            Object[] values = own.keys.apply(row);
            if (!Arrays.asList(values).contains(null) && (own.time == null || time != null)) {
                key = Bags.checked(RowCodec.key(values));
                copies = time == null
                        ? Bags.Copies.of(row, weight)
                        : Bags.Copies.of(SortBytes.ofTime(time), row, weight);
            }
        } catch (SqlException e) {
            context.bad(e, weight, row, (own.equals(left) ? node.left() : node.right()).types());
            return;
        }
        long matches = key == null ? 0 : probe(own, other, State.group(id, other.slot, key), row, time, weight);
        if (own.dependsOnMatch && (matches > 0) == (kind == Plan.JoinKind.SEMI)) {
            out.accept(alone(own, row), weight);
        }
        if (key != null) {
            bags.add(State.group(id, own.slot, key), own.dependsOnMatch ? copies.with(weight, matches) : copies);
        }
        if (key != null && time != null && weight > 0) {
            long expiry = TimeBound.plus(time, own.retention);
            timers.schedule(
                    TimeBound.plus(expiry, EXPIRY_STEP - 1 - Math.floorMod(expiry, EXPIRY_STEP)),
                    ByteBuffer.allocate(1 + key.length)
                            .put((byte) own.slot)
                            .put(key)
                            .array());
        }
    }

    /** Joins a row with the other side, and returns the number of its matches. */
    private long probe(Side own, Side other, byte[] group, Object[] row, Long time, long weight) {
        long matches = 0;
        for (Bags.Copies candidate : time == null
                ? bags.scan(group)
                : bags.scan(group, SortBytes.ofTime(TimeBound.plus(time, own.reachBack)))) {
            if (time != null && SortBytes.time(candidate.item()) > TimeBound.plus(time, own.reachForward)) {
                break;
            }
            Object[] otherRow = decoded.row(candidate);
            Object[] joined = own == left ? concat(row, otherRow) : concat(otherRow, row);
            if (!matches(joined, weight * candidate.count())) {
                continue;
            }
            matches += candidate.count();
            // Retractions come first, so that a key of the result is unique at every moment.
            long aloneWeight = other.dependsOnMatch ? countMatch(group, candidate, weight) : 0;
            if (aloneWeight < 0) {
                out.accept(alone(other, otherRow), aloneWeight);
            }
            if (kind.returnsRight()) {
                out.accept(joined, weight * candidate.count());
            }
            if (aloneWeight > 0) {
                out.accept(alone(other, otherRow), aloneWeight);
            }
        }
        return matches;
    }

    /** Updates the matches of a stored row, and returns by how much that changes its copies without a partner. */
    private long countMatch(byte[] group, Bags.Copies row, long weight) {
        long matches = row.matches() + weight;
        bags.put(group, row.with(row.count(), matches));
        if (matches != 0 && row.matches() != 0) {
            return 0;
        }
        return (matches > 0) == (kind == Plan.JoinKind.SEMI) ? row.count() : -row.count();
    }

    private boolean matches(Object[] joined, long weight) {
        try {
            return residual == null || residual.test(joined);
        } catch (SqlException e) {
            context.bad(
                    e,
                    weight,
                    joined,
                    Exprs.concat(node.left().types(), node.right().types()));
            return false;
        }
    }

    private Object[] alone(Side side, Object[] row) {
        if (!kind.returnsRight()) {
            return row;
        }
        return side == left ? concat(row, new Object[right.width]) : concat(new Object[left.width], row);
    }

    static Object[] concat(Object[] first, Object[] second) {
        Object[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    @Override
    public void flush(long watermark) {
        timers.fire(watermark, timer -> {
            Side side = timer[0] == left.slot ? left : right;
            byte[] group = State.group(id, side.slot, Arrays.copyOfRange(timer, 1, timer.length));
            for (State.Entry row : bags.state().scan(group)) {
                if (TimeBound.plus(SortBytes.time(row.item()), side.retention) >= watermark) {
                    break;
                }
                bags.state().put(group, row.item(), null);
            }
        });
    }
}
