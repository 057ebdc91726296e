package io.millrace.sql.function;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Declares the aggregate and window functions, and chooses the accumulator of a call. */
final class Aggregates {

    private static final List<String> STATISTICS =
            List.of("var_samp,variance", "var_pop", "stddev_samp,stddev", "stddev_pop");

    private Aggregates() {}

    static void declare(Routines routines) {
        List<String> declarations = new ArrayList<>(List.of(
                "count() int8",
                "count(any) int8",
                "sum(int2) int8",
                "sum(int4) int8",
                "sum(int8) numeric",
                "sum(numeric) numeric",
                "sum(float4) float4",
                "sum(float8) float8",
                "sum(interval) interval",
                "avg(interval) interval",
                "bool_and,every(bool) bool",
                "bool_or(bool) bool",
                "min(array) array",
                "max(array) array",
                "string_agg(text,text) text",
                "array_agg(element) array",
                "json_agg(element,zone) json",
                "jsonb_agg(element,zone) jsonb",
                "json_object_agg(any,any,zone) json",
                "jsonb_object_agg(any,any,zone) jsonb",
                "percentile_cont(float8,float8) float8",
                "percentile_disc(float8,element) element",
                "any_value(element) element",
                "percentile_cont(float8,interval) interval",
                "percentile_cont(float8[],float8) float8[]",
                "percentile_cont(float8[],interval) interval[]",
                "percentile_disc(float8[],element) array",
                "json_rows_agg(json,zone) json",
                "mode(element) element"));
        for (String type : List.of("int2", "int4", "int8", "numeric", "float4", "float8")) {
            String result = "(" + type + ") " + (type.startsWith("float") ? "float8" : "numeric");
            declarations.add("avg" + result);
            STATISTICS.forEach(name -> declarations.add(name + result));
        }
        for (String type : List.of("int2", "int4", "int8")) {
            List.of("bit_and", "bit_or", "bit_xor").forEach(name -> declarations.add(name + "(" + type + ") " + type));
        }
        for (String type :
                "int2 int4 int8 numeric float4 float8 oid text bytea date time timestamp timestamptz interval"
                        .split(" ")) {
            declarations.add("min(" + type + ") " + type);
            declarations.add("max(" + type + ") " + type);
        }
        for (String name : RegressionAccumulator.NAMES) {
            declarations.add(name + "(float8,float8) " + (name.equals("regr_count") ? "int8" : "float8"));
        }
        declarations.forEach(declaration -> routines.add(declaration.replace(" ", " aggregate "), null));
        routines.lenient("single_value(element,int8) element", in -> {
            if (in.get(1) instanceof Long rows && rows > 1) {
                throw SqlState.CARDINALITY_VIOLATION.error(
                        "more than one row returned by a subquery used as an expression");
            }
            return in.get(0);
        });
        for (String declaration : List.of(
                "row_number() int8",
                "rank() int8",
                "dense_rank() int8",
                "percent_rank() float8",
                "cume_dist() float8",
                "ntile(int4) int4",
                "first_value(element) element",
                "last_value(element) element",
                "nth_value(element,int4) element",
                "lag(element) element",
                "lag(element,int4) element",
                "lag(element,int4,element) element",
                "lead(element) element",
                "lead(element,int4) element",
                "lead(element,int4,element) element")) {
            routines.add(declaration.replace(" ", " window "), null);
        }
    }

    /** Whether the result is the first or last of the values in order. */
    static boolean isExtreme(AggregateCall call) {
        return call.name().equals("min")
                || call.name().equals("max")
                || call.name().equals("any_value");
    }

    /** Whether the result is computed from a list of all rows. */
    static boolean collects(AggregateCall call) {
        return call.name().endsWith("_agg")
                || call.name().startsWith("percentile_")
                || call.name().equals("mode");
    }

    /** Returns the index of the argument whose NULL makes a row not count; -1 if all rows count. */
    static int argumentThatSkipsNulls(AggregateCall call) {
        if (call.name().startsWith("percentile_")) {
            return 1;
        }
        return call.arguments().isEmpty()
                        || (call.name().endsWith("_agg") && !call.name().equals("string_agg"))
                ? -1
                : 0;
    }

    /** @param exact whether floats are summed without rounding, so that a retraction leaves no trace */
    static Supplier<Accumulator> factory(AggregateCall call, boolean exact) {
        String name = Routines.get(call.function()).name();
        if (collects(call)) {
            return () -> new ListAccumulator(call);
        }
        if (RegressionAccumulator.NAMES.contains(name)) {
            return () -> new RegressionAccumulator(name);
        }
        if (name.startsWith("bit_")) {
            return () -> new BitAccumulator(name);
        }
        if (isExtreme(call)) {
            return () -> new ExtremeAccumulator(name.equals("max") ? 1 : -1);
        }
        Kind kind = call.arguments().isEmpty()
                ? Kind.INT8
                : call.arguments().getFirst().type().kind();
        boolean simple = name.equals("sum") || name.equals("avg");
        if (name.equals("count")
                || kind == Kind.BOOL
                || (simple && (kind == Kind.INT2 || kind == Kind.INT4 || kind == Kind.INTERVAL))) {
            return () -> new CountingAccumulator(name, kind);
        }
        if (kind == Kind.FLOAT4 || kind == Kind.FLOAT8) {
            return exact
                    ? () -> new DecimalAccumulator(name, call.type().kind())
                    : () -> new FloatAccumulator(name, call.type().kind());
        }
        return () -> new DecimalAccumulator(name, Kind.NUMERIC);
    }
}
