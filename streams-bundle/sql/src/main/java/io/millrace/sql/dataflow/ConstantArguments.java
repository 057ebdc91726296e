package io.millrace.sql.dataflow;

import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlException;
import java.util.regex.Pattern;

/** Rejects a time zone, template or pattern that would make every row of a view a bad row. */
final class ConstantArguments {
    private static final Pattern CHECKED = Pattern.compile("timezone|to_char|to_date|to_timestamp|regexp_\\w+|!?~\\*?");

    private ConstantArguments() {}

    /** @throws SqlException as the expression would for any row */
    static void check(Expr expression) {
        Exprs.visit(expression, part -> {
            if (part instanceof Expr.Call call && CHECKED.matcher(call.name()).matches()) {
                evaluate(call);
            }
        });
    }

    private static void evaluate(Expr.Call call) {
        String text = call.name().equals("timezone") ? "UTC" : "";
        try {
            Evaluators.compile(Exprs.mapChildren(call, argument -> sample(argument, text)))
                    .evaluate(new Object[0]);
        } catch (SqlException e) {
            // No sample fits every template.
            if (!call.name().matches("to_date|to_timestamp") || e.getMessage().contains("template pattern")) {
                throw e;
            }
        }
    }

    private static Expr sample(Expr argument, String text) {
        Object value = switch (argument.type().kind()) {
            case TEXT, VARCHAR -> text;
            case TIMESTAMP, TIMESTAMPTZ -> 0L;
            default -> null;
        };
        return argument instanceof Expr.Literal ? argument : new Expr.Literal(value, argument.type());
    }
}
