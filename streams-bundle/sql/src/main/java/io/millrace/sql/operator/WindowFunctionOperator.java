package io.millrace.sql.operator;

import io.millrace.sql.exec.WindowFunctions;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Window functions. A change costs time in proportion to its partition. */
public final class WindowFunctionOperator extends PartitionOperator {

    private static final byte[] UNSORTED = new byte[0];

    private final List<WindowFunctions> calls;

    /** @param partition the keys that the windows of all calls have in common */
    public WindowFunctionOperator(
            int id, Plan.Window node, List<Expr> partition, List<TimeBound> windows, Context context, Receiver out) {
        super(id, node.input().types(), partition, windows, context, out);
        this.calls = Exprs.map(node.calls(), WindowFunctions::of);
    }

    @Override
    byte[] order(Object[] row) {
        return UNSORTED;
    }

    /** The stored order decides among peers, so that the same rows always give the same result. */
    @Override
    void compute(List<Bags.Copies> rows, Receiver result) {
        List<Object[]> all = new ArrayList<>();
        for (Bags.Copies copies : rows) {
            Object[] row = copies.row();
            for (long i = 0; i < copies.count(); i++) {
                all.add(Arrays.copyOf(row, row.length + calls.size()));
            }
        }
        for (int i = 0; i < calls.size() && !all.isEmpty(); i++) {
            calls.get(i).fill(all, all.getFirst().length - calls.size() + i);
        }
        all.forEach(row -> result.accept(row, 1));
    }
}
