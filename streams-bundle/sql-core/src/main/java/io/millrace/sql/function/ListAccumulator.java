package io.millrace.sql.function;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.Values;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The aggregates that need all rows in order: those that concatenate, percentiles and the mode. No row is retracted. */
final class ListAccumulator implements Accumulator {

    private final AggregateCall call;
    private final List<Object[]> rows = new ArrayList<>();
    private long size;

    ListAccumulator(AggregateCall call) {
        this.call = call;
    }

    @Override
    public void add(Object[] arguments, long weight) {
        for (long i = 0; i < weight; i++) {
            rows.add(arguments);
            size += 4 + Values.size(arguments);
        }
    }

    @Override
    public Object result() {
        if (rows.isEmpty()) {
            return null;
        }
        return switch (call.name()) {
            case "array_agg" -> ArrayFunctions.checked(Exprs.map(rows, row -> row[0]));
            case "string_agg" -> concatenation();
            case "json_agg", "json_rows_agg" -> json(false);
            case "jsonb_agg" -> Jsonb.parse(json(false));
            case "json_object_agg" -> json(true);
            case "jsonb_object_agg" -> Jsonb.parse(json(true));
            case "mode" -> mode();
            default ->
                rows.getFirst()[0] instanceof List<?> fractions
                        ? ArrayFunctions.checked(Exprs.map(fractions, this::percentile))
                        : percentile(rows.getFirst()[0]);
        };
    }

    private String concatenation() {
        StringBuilder out = new StringBuilder((String) rows.getFirst()[0]);
        for (Object[] row : rows.subList(1, rows.size())) {
            Values.checkLength(
                    out.append(Objects.toString(row[1], "")).append(row[0]).length());
        }
        return out.toString();
    }

    private String json(boolean object) {
        ZoneId zone = ZoneId.of((String) ((Literal) call.arguments().getLast()).value());
        int index = object ? 1 : 0;
        SqlType type = call.arguments().get(index).type();
        boolean onLines = !object && (type.array() || call.name().equals("json_rows_agg"));
        StringBuilder out = new StringBuilder();
        for (Object[] row : rows) {
            if (!out.isEmpty()) {
                out.append(onLines && row[0] != null ? ", \n " : ", ");
            }
            if (object) {
                out.append(JsonConstructors.key(call.arguments().getFirst().type(), row[0], zone, call.type()))
                        .append(" : ");
            }
            Values.checkLength(
                    out.append(JsonConstructors.json(type, row[index], zone)).length());
        }
        return object ? "{ " + out + " }" : "[" + out + "]";
    }

    private Object mode() {
        Object best = null;
        int longest = 0;
        int start = 0;
        for (int i = 0; i < rows.size(); i++) {
            start = Values.compare(rows.get(start)[0], rows.get(i)[0]) == 0 ? start : i;
            if (i - start + 1 > longest) {
                longest = i - start + 1;
                best = rows.get(start)[0];
            }
        }
        return best;
    }

    private Object percentile(Object wanted) {
        if (!(wanted instanceof Double fraction)) {
            return null;
        }
        if (!(fraction >= 0 && fraction <= 1)) {
            throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("percentile value " + fraction + " is not between 0 and 1");
        }
        if (call.name().equals("percentile_disc")) {
            return rows.get(Math.max(0, (int) Math.ceil(fraction * rows.size()) - 1))[1];
        }
        double position = fraction * (rows.size() - 1);
        Object lower = rows.get((int) position)[1];
        double share = position - Math.floor(position);
        if (share == 0) {
            return lower;
        }
        Object upper = rows.get((int) position + 1)[1];
        return lower instanceof Interval start
                ? start.plus(((Interval) upper).minus(start).scale(field -> field * share))
                : (Object) ((Double) lower + share * ((Double) upper - (Double) lower));
    }

    @Override
    public List<Object> state() {
        return Exprs.map(rows, Arrays::asList);
    }

    @Override
    public void merge(List<?> state) {
        state.forEach(row -> add(((List<?>) row).toArray(), 1));
    }

    @Override
    public long size() {
        return size;
    }
}
