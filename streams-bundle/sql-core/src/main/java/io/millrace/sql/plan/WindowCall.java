package io.millrace.sql.plan;

import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.function.UnaryOperator;

/** A window function, or an aggregate function, over a window. */
public record WindowCall(AggregateCall call, List<Expr> partition, List<SortKey> order, Frame frame) {

    public enum Unit {
        ROWS,
        RANGE,
        GROUPS
    }

    public enum Edge {
        UNBOUNDED_PRECEDING,
        PRECEDING,
        CURRENT_ROW,
        FOLLOWING,
        UNBOUNDED_FOLLOWING
    }

    /**
     * One end of a frame.
     *
     * @param offset for PRECEDING and FOLLOWING, otherwise NULL: a number of rows or groups, or in a RANGE frame the value
     *               of the sort key at which the frame ends
     */
    public record Bound(Edge edge, Expr offset) {

        public static Bound of(Edge edge) {
            return new Bound(edge, Exprs.nullOf(SqlType.INT8));
        }
    }

    public record Frame(Unit unit, Bound start, Bound end) {

        public static final Frame DEFAULT =
                new Frame(Unit.RANGE, Bound.of(Edge.UNBOUNDED_PRECEDING), Bound.of(Edge.CURRENT_ROW));
    }

    public WindowCall map(UnaryOperator<Expr> mapper) {
        Bound start = new Bound(frame.start.edge, mapper.apply(frame.start.offset));
        Bound end = new Bound(frame.end.edge, mapper.apply(frame.end.offset));
        return new WindowCall(
                call.map(mapper),
                Exprs.map(partition, mapper),
                SortKey.map(order, mapper),
                new Frame(frame.unit, start, end));
    }
}
