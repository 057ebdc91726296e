package io.millrace.sql.ast;

import java.util.List;
import java.util.Map;

/** A query as written. Optional parts are null, and optional lists are empty. */
public record Query(
        List<CommonTable> with,
        boolean recursive,
        Body body,
        List<SortItem> order,
        Expression offset,
        Expression limit,
        boolean withTies,
        int position) {

    public static Query of(Body body, int position) {
        return new Query(List.of(), false, body, List.of(), null, null, false, position);
    }

    public sealed interface Body {}

    /** @param groupingSets one list for a plain GROUP BY; none without a GROUP BY */
    public record Select(
            boolean distinct,
            List<Expression> distinctOn,
            List<Item> items,
            List<From> from,
            Expression where,
            List<List<Expression>> groupingSets,
            Expression having,
            Map<String, Window> windows)
            implements Body {}

    public record Rows(List<List<Expression>> rows) implements Body {}

    public record Nested(Query query) implements Body {}

    public enum SetOperator {
        UNION,
        INTERSECT,
        EXCEPT
    }

    public record SetOperation(SetOperator operator, boolean all, Query left, Query right) implements Body {}

    public record CommonTable(String name, List<String> columns, Query query) {}

    public record Item(Expression expression, String alias) {}

    public record SortItem(Expression expression, boolean descending, boolean nullsFirst) {}

    /** @param base the named window that this one extends */
    public record Window(String base, List<Expression> partition, List<SortItem> order, Frame frame) {}

    public record Frame(FrameUnit unit, FrameBound start, FrameBound end) {}

    public enum FrameUnit {
        ROWS,
        RANGE,
        GROUPS
    }

    public enum FrameEdge {
        UNBOUNDED_PRECEDING,
        PRECEDING,
        CURRENT_ROW,
        FOLLOWING,
        UNBOUNDED_FOLLOWING
    }

    public record FrameBound(FrameEdge edge, Expression offset) {}
}
