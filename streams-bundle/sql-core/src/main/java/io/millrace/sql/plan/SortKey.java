package io.millrace.sql.plan;

import java.util.List;
import java.util.function.UnaryOperator;

/** One item of an ORDER BY. */
public record SortKey(Expr expr, boolean descending, boolean nullsFirst) {

    public static SortKey ascending(Expr expr) {
        return new SortKey(expr, false, false);
    }

    public static List<SortKey> map(List<SortKey> keys, UnaryOperator<Expr> mapper) {
        return Exprs.map(keys, key -> new SortKey(mapper.apply(key.expr), key.descending, key.nullsFirst));
    }
}
