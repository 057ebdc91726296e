package io.millrace.sql.bind;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.List;

/** The parameters {@code $1}, {@code $2} and so on of a prepared statement. */
public final class Parameters {

    private static final int MAX_COUNT = 65_535;

    /** The value of a parameter whose type is still open. */
    record Open(int index) {}

    private final List<SqlType> types;
    private final List<Object> values;

    private Parameters(List<SqlType> types, List<Object> values) {
        this.types = types;
        this.values = values;
    }

    public static Parameters none() {
        return of(List.of(), List.of());
    }

    public static Parameters of(List<SqlType> types, List<Object> values) {
        return new Parameters(types, values);
    }

    /** Returns parameters without values. Binding infers the types that are unknown or missing. */
    public static Parameters toInfer(List<SqlType> declared) {
        return new Parameters(new ArrayList<>(declared), null);
    }

    /** The types after binding. One that nothing determines is text. */
    public List<SqlType> types() {
        return Exprs.map(types, type -> type.is(Kind.UNKNOWN) ? SqlType.TEXT : type);
    }

    boolean hasValues() {
        return values != null;
    }

    public Expr get(int number) {
        if (number < 1 || number > (values == null ? MAX_COUNT : values.size())) {
            throw SqlState.UNDEFINED_PARAMETER.error("there is no parameter $" + number);
        }
        while (types.size() < number) {
            types.add(SqlType.UNKNOWN);
        }
        SqlType type = types.get(number - 1);
        if (values != null) {
            return new Literal(values.get(number - 1), type);
        }
        return new Literal(type.is(Kind.UNKNOWN) ? new Open(number - 1) : null, type);
    }

    void infer(Open parameter, SqlType type) {
        if (types.get(parameter.index).is(Kind.UNKNOWN)) {
            types.set(parameter.index, type.unconstrained());
        }
    }
}
