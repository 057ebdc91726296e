package io.millrace.sql.bind;

import io.millrace.sql.ast.Query;
import io.millrace.sql.function.Casts;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.plan.WindowCall;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import io.millrace.sql.type.Values;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Binds an OVER clause. */
final class WindowBinder {

    private final ExpressionBinder expressions;
    private final Binding binding;

    WindowBinder(ExpressionBinder expressions) {
        this.expressions = expressions;
        this.binding = expressions.binding;
    }

    WindowCall bind(AggregateCall call, Query.Window written) {
        Query.Window window = inherit(written, new ArrayList<>(expressions.slots.namedWindows.keySet()));
        List<Expr> partition = Exprs.map(window.partition(), expressions::key);
        List<SortKey> order = expressions.order(window.order());
        WindowCall.Frame frame = window.frame() == null ? WindowCall.Frame.DEFAULT : frame(window.frame(), order);
        for (WindowCall.Bound bound : List.of(frame.start(), frame.end())) {
            // The sort key must be comparable with the ends of a RANGE frame, which may have a wider type.
            if (frame.unit() == WindowCall.Unit.RANGE && bound.offset() instanceof Call) {
                order = SortKey.map(
                        order, key -> binding.typing.operand(key, bound.offset().type()));
            }
        }
        return new WindowCall(call, partition, binding.enums.sortKeys(order), frame).map(expr -> {
            if (Slots.uses(expr, Slots.WINDOWS)) {
                throw SqlState.WINDOWING_ERROR.error("window function calls cannot be nested");
            }
            return expr;
        });
    }

    /** @param visible the named windows that this one may extend, in order of their definition */
    private Query.Window inherit(Query.Window window, List<String> visible) {
        if (window.base() == null) {
            return window;
        }
        if (!visible.contains(window.base())) {
            throw SqlState.UNDEFINED_OBJECT.error("window \"" + window.base() + "\" does not exist");
        }
        Query.Window base = binding.step(
                0,
                () -> inherit(
                        expressions.slots.namedWindows.get(window.base()),
                        visible.subList(0, visible.indexOf(window.base()))));
        boolean adds = !window.order().isEmpty() || window.frame() != null;
        if (!window.partition().isEmpty()
                || (!window.order().isEmpty() && !base.order().isEmpty())
                || (adds && base.frame() != null)) {
            throw SqlState.WINDOWING_ERROR.error("cannot override a clause of window \"" + window.base() + "\"");
        }
        return adds
                ? new Query.Window(null, base.partition(), Exprs.concat(base.order(), window.order()), window.frame())
                : base;
    }

    private WindowCall.Frame frame(Query.Frame frame, List<SortKey> order) {
        Query.FrameEdge start = frame.start().edge();
        Query.FrameEdge end = frame.end().edge();
        if (start == Query.FrameEdge.UNBOUNDED_FOLLOWING
                || end == Query.FrameEdge.UNBOUNDED_PRECEDING
                || start.compareTo(end) > 0) {
            throw SqlState.WINDOWING_ERROR.error("the frame ends before it starts");
        }
        if (frame.unit() == Query.FrameUnit.GROUPS && order.isEmpty()) {
            throw SqlState.WINDOWING_ERROR.error("GROUPS mode requires an ORDER BY clause");
        }
        return new WindowCall.Frame(
                WindowCall.Unit.valueOf(frame.unit().name()),
                bound(frame.unit(), frame.start(), order),
                bound(frame.unit(), frame.end(), order));
    }

    private WindowCall.Bound bound(Query.FrameUnit unit, Query.FrameBound bound, List<SortKey> order) {
        WindowCall.Edge edge = WindowCall.Edge.valueOf(bound.edge().name());
        if (bound.offset() == null) {
            return WindowCall.Bound.of(edge);
        }
        if (unit != Query.FrameUnit.RANGE) {
            return new WindowCall.Bound(edge, offset(bound, SqlType.INT8));
        }
        if (order.size() != 1) {
            throw SqlState.WINDOWING_ERROR.error(
                    "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column");
        }
        Expr key = order.getFirst().expr();
        SqlType type = key.type().array()
                ? null
                : switch (key.type().kind()) {
                    case INT2, INT4, INT8 -> SqlType.INT8;
                    case NUMERIC -> SqlType.NUMERIC;
                    case FLOAT4, FLOAT8 -> SqlType.FLOAT8;
                    case DATE, TIMESTAMP, TIMESTAMPTZ, INTERVAL -> SqlType.INTERVAL;
                    default -> null;
                };
        if (type == null || !Casts.isImplicit(expressions.bind(bound.offset()).type(), type)) {
            throw SqlException.unsupported("RANGE with this offset for type " + Typing.name(key.type()));
        }
        boolean subtracts =
                (edge == WindowCall.Edge.PRECEDING) != order.getFirst().descending();
        return new WindowCall.Bound(
                edge, binding.functions.call(subtracts ? "-" : "+", List.of(key, offset(bound, type))));
    }

    private Expr offset(Query.FrameBound bound, SqlType type) {
        Object value = binding.constant(expressions.bindAs(bound.offset(), type, "a frame offset"), "a frame offset");
        if (value == null && binding.parameters.hasValues()) {
            throw SqlState.NULL_VALUE_NOT_ALLOWED.error("frame offset must not be null");
        }
        if (Values.compare(value, TextFormat.parse(type, "0", ZoneOffset.UTC)) < 0
                || (value instanceof Double real && !Double.isFinite(real))) {
            throw SqlState.INVALID_FRAME_OFFSET.error("frame offset must be finite and not negative");
        }
        return new Literal(value, type);
    }
}
