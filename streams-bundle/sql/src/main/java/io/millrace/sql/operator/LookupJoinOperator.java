package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import java.util.Arrays;
import java.util.List;

/** Joins each left row once, with the right rows of that moment. It keeps only the right side. */
public final class LookupJoinOperator implements Operator {

    private final int id;
    private final Plan.TemporalJoin node;
    private final Context context;
    private final Bags bags;
    private final Receiver out;
    private final Projection leftKeys;
    private final Projection rightKeys;
    private final Evaluator residual;
    private final Object[] noMatch;
    private final DecodedRows decoded = new DecodedRows();

    public LookupJoinOperator(int id, Plan.TemporalJoin node, Context context, Receiver out) {
        this.id = id;
        this.node = node;
        this.context = context;
        this.bags = new Bags(context.state());
        this.out = out;
        this.leftKeys = new Projection(node.leftKeys());
        this.rightKeys = new Projection(node.rightKeys());
        this.residual = Evaluators.compile(node.residual());
        this.noMatch = new Object[node.right().width()];
    }

    @Override
    public Receiver input(int index) {
        return index == 0 ? this::lookUp : this::store;
    }

    /** Returns null for a key that matches nothing. */
    private byte[] group(Object[] key) {
        return Arrays.asList(key).contains(null) ? null : State.group(id, 0, Bags.checked(RowCodec.key(key)));
    }

    private void store(Object[] row, long weight) {
        try {
            byte[] group = group(rightKeys.apply(row));
            if (group != null) {
                bags.add(group, Bags.Copies.of(row, weight));
            }
        } catch (SqlException e) {
            context.bad(e, weight, row, node.right().types());
        }
    }

    private void lookUp(Object[] row, long weight) {
        byte[] group;
        try {
            group = group(leftKeys.apply(row));
        } catch (SqlException e) {
            context.bad(e, weight, row, node.left().types());
            return;
        }
        boolean matched = false;
        for (Bags.Copies candidate : group == null ? List.<Bags.Copies>of() : bags.scan(group)) {
            Object[] joined = JoinOperator.concat(row, decoded.row(candidate));
            try {
                if (residual.test(joined)) {
                    matched = true;
                    out.accept(joined, weight * candidate.count());
                }
            } catch (SqlException e) {
                context.bad(e, weight * candidate.count(), joined, node.types());
            }
        }
        if (!matched && node.outer()) {
            out.accept(JoinOperator.concat(row, noMatch), weight);
        }
    }
}
