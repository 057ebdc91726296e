package io.millrace.sql.operator;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.type.SqlType;
import java.util.List;

/** Tells which types have equal values that are shown differently, such as 1.0 and 1.00. */
public final class Spelling {

    private Spelling() {}

    public static boolean varies(SqlType type) {
        return switch (type.kind()) {
            case NUMERIC -> type.precision() < 0;
            case FLOAT4, FLOAT8, INTERVAL, JSONB -> true;
            default -> false;
        };
    }

    static boolean varies(List<Expr> expressions) {
        return expressions.stream().anyMatch(expr -> varies(expr.type()));
    }
}
