package io.millrace.sql.function;

import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** The argument values of one call site, which are replaced for each row. */
final class Arguments {

    private final Call call;
    private final Evaluator[] evaluators;
    private final boolean[] computed;
    private final Object[] values;
    private List<Object> cachedFor;
    private Object cached;
    private ZoneId zone;

    Arguments(Call call, Evaluator[] evaluators) {
        this.call = call;
        this.evaluators = evaluators;
        this.computed = ExpressionCompiler.computed(call.arguments());
        boolean hasContext = Routines.get(call.function()).context() != Routine.Context.NONE;
        this.values = new Object[evaluators.length - (hasContext ? 1 : 0)];
    }

    Arguments load(Object[] row) {
        ExpressionCompiler.evaluateAll(evaluators, computed, row, values);
        return this;
    }

    boolean hasNull() {
        for (Object value : values) {
            if (value == null) {
                return true;
            }
        }
        return false;
    }

    int count() {
        return values.length;
    }

    Object get(int index) {
        return values[index];
    }

    /** Lets go of the values, which may be large. */
    void clear() {
        Arrays.fill(values, null);
    }

    /** Returns a copy of the values from an index on. */
    List<Object> from(int index) {
        return Arrays.asList(Arrays.copyOfRange(values, index, values.length));
    }

    SqlType type(int index) {
        return call.argument(index).type();
    }

    SqlType resultType() {
        return call.type();
    }

    String text(int index) {
        return (String) values[index];
    }

    /** Returns the default if the call has fewer arguments. */
    String text(int index, String otherwise) {
        return index < values.length ? text(index) : otherwise;
    }

    long integer(int index) {
        return (Long) values[index];
    }

    double real(int index) {
        return (Double) values[index];
    }

    BigDecimal numeric(int index) {
        return (BigDecimal) values[index];
    }

    Interval interval(int index) {
        return (Interval) values[index];
    }

    List<?> list(int index) {
        return (List<?>) values[index];
    }

    Object json(int index) {
        return ((Jsonb) values[index]).root();
    }

    /** Returns an argument in its text format. */
    String format(int index) {
        return TextFormat.format(type(index), values[index], zone());
    }

    /** The session's time zone if the function is declared with it, and otherwise UTC. */
    ZoneId zone() {
        if (zone == null) {
            zone = values.length < evaluators.length ? ZoneId.of((String) context()) : ZoneOffset.UTC;
        }
        return zone;
    }

    SessionInfo session() {
        return (SessionInfo) context();
    }

    private Object context() {
        return ((Literal) call.arguments().getLast()).value();
    }

    /** Returns the result of the previous row if the key is the same, as it is for a constant pattern. */
    <T> T cached(Class<T> type, List<Object> key, Supplier<T> supplier) {
        if (!key.equals(cachedFor)) {
            cached = supplier.get();
            cachedFor = key;
        }
        return type.cast(cached);
    }
}
