package io.millrace.sql.plan;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import java.util.Collections;
import java.util.List;

/**
 * A logical plan: a tree of operators on bags of rows. A node's expressions refer to the columns of its input. The names
 * of the records and their components are stored in plans.
 */
public sealed interface Plan {

    /** A plan of one row without columns. */
    Plan SINGLE_ROW = new Constant(List.of(List.of()), List.of());

    /** The types of the output columns. */
    List<SqlType> types();

    default List<Plan> inputs() {
        return List.of();
    }

    default int width() {
        return types().size();
    }

    /** A node with one input, whose columns it passes on unless it says otherwise. */
    sealed interface Unary extends Plan {

        Plan input();

        @Override
        default List<SqlType> types() {
            return input().types();
        }

        @Override
        default List<Plan> inputs() {
            return List.of(input());
        }
    }

    /** A node with two inputs, whose output is the left columns and then the right ones unless it says otherwise. */
    sealed interface Binary extends Plan {

        Plan left();

        Plan right();

        @Override
        default List<SqlType> types() {
            return Exprs.concat(left().types(), right().types());
        }

        @Override
        default List<Plan> inputs() {
            return List.of(left(), right());
        }
    }

    /** Reads some columns of a relation. They are identified by name. */
    record Scan(RelationName relation, List<Column> columns) implements Plan {
        @Override
        public List<SqlType> types() {
            return Exprs.map(columns, Column::type);
        }
    }

    /** Rows whose expressions read no column. */
    record Constant(List<List<Expr>> rows, List<SqlType> types) implements Plan {}

    record Filter(Plan input, Expr condition) implements Unary {}

    record Project(Plan input, List<Expr> expressions) implements Unary {
        @Override
        public List<SqlType> types() {
            return Exprs.types(expressions);
        }
    }

    /** UNION ALL. */
    record Union(List<Plan> inputs) implements Plan {
        @Override
        public List<SqlType> types() {
            return inputs.getFirst().types();
        }
    }

    /** SEMI and ANTI return the left rows that have a match and that have none. */
    enum JoinKind {
        INNER,
        LEFT,
        RIGHT,
        FULL,
        SEMI,
        ANTI;

        /** Whether a left row without a match is in the result. */
        public boolean preservesLeft() {
            return this == LEFT || this == FULL || this == ANTI;
        }

        public boolean preservesRight() {
            return this == RIGHT || this == FULL;
        }

        public boolean returnsRight() {
            return this != SEMI && this != ANTI;
        }
    }

    /**
     * Two rows match if their keys are equal and not NULL, and the residual is true.
     *
     * @param rightKeys over the right row alone
     * @param residual  over the left columns and then the right ones
     */
    record Join(JoinKind kind, Plan left, Plan right, List<Expr> leftKeys, List<Expr> rightKeys, Expr residual)
            implements Binary {

        public Join(JoinKind kind, Plan left, Plan right, Expr condition) {
            this(kind, left, right, List.of(), List.of(), condition);
        }

        @Override
        public List<SqlType> types() {
            return kind.returnsRight() ? Binary.super.types() : left.types();
        }
    }

    /**
     * Joins each left row with the version of the right input that was current at a time.
     *
     * @param outer whether it is a left join
     * @param asOf  a timestamp over the left row, or {@link Expr#NOW} for the time at which that is processed
     */
    record TemporalJoin(
            boolean outer, Plan left, Plan right, List<Expr> leftKeys, List<Expr> rightKeys, Expr residual, Expr asOf)
            implements Binary {}

    /** Returns the keys and then the results of the calls. Without keys there is always exactly one row. */
    record Aggregate(Plan input, List<Expr> keys, List<AggregateCall> calls) implements Unary {
        @Override
        public List<SqlType> types() {
            return Exprs.concat(Exprs.types(keys), Exprs.map(calls, AggregateCall::type));
        }
    }

    enum Ranking {
        ROW_NUMBER,
        RANK,
        DENSE_RANK
    }

    /**
     * Keeps the rows of each partition whose rank is above {@code offset} and at most {@code offset + limit}.
     *
     * @param numbered whether the rank is appended as a bigint
     */
    record TopN(
            Plan input,
            List<Expr> partition,
            List<SortKey> order,
            long offset,
            long limit,
            Ranking ranking,
            boolean numbered)
            implements Unary {
        @Override
        public List<SqlType> types() {
            return numbered ? Exprs.concat(input.types(), List.of(SqlType.INT8)) : input.types();
        }
    }

    /** Appends one column for each call. */
    record Window(Plan input, List<WindowCall> calls) implements Unary {
        @Override
        public List<SqlType> types() {
            return Exprs.concat(
                    input.types(), Exprs.map(calls, window -> window.call().type()));
        }
    }

    /**
     * Appends the results of set-returning functions, which run in lockstep until the longest ends.
     *
     * @param functions  calls
     * @param ordinality whether a bigint that counts from 1 is appended, too
     * @param outer      whether a row without results is kept, with NULLs
     */
    record Expand(Plan input, List<Expr> functions, boolean ordinality, boolean outer) implements Unary {
        @Override
        public List<SqlType> types() {
            List<SqlType> types = Exprs.concat(input.types(), Exprs.types(functions));
            return ordinality ? Exprs.concat(types, List.of(SqlType.INT8)) : types;
        }
    }

    enum WindowKind {
        TUMBLE,
        HOP,
        SESSION
    }

    /**
     * Appends {@code window_start} and {@code window_end} for each window that holds the row. Rows without a time are
     * dropped. Lengths are in microseconds, and windows are aligned to 1970 plus the offset. A session ends one gap after its
     * last row, and a row at exactly that time starts a new one.
     *
     * @param time      the index of the timestamp column
     * @param size      for SESSION, the gap
     * @param slide     for TUMBLE, equal to the size
     * @param partition for SESSION, the keys that have sessions of their own
     * @param zone      null, or the time zone on whose calendar the lengths and the offset count
     */
    record TimeWindow(
            Plan input,
            WindowKind kind,
            int time,
            long size,
            long slide,
            long offset,
            List<Expr> partition,
            String zone)
            implements Unary {
        @Override
        public List<SqlType> types() {
            List<SqlType> types = input.types();
            return Exprs.concat(types, Collections.nCopies(2, types.get(time).unconstrained()));
        }
    }

    record Sort(Plan input, List<SortKey> order) implements Unary {}

    /**
     * @param offset a bigint that reads no column; NULL for 0
     * @param count  likewise; NULL for all rows
     */
    record Limit(Plan input, Expr offset, Expr count) implements Unary {}

    /**
     * Runs the right plan for each left row.
     *
     * @param arguments over the left row; the values of {@link Expr.Outer} in the right plan
     */
    record Lateral(boolean outer, Plan left, Plan right, List<Expr> arguments, Expr condition) implements Binary {}

    /** A reference to a common table expression. All nodes with the same id return the rows of one evaluation. */
    record Shared(Plan input, int id) implements Unary {}

    /** Returns the left rows, and then runs the right plan on the latest rows until it returns none. */
    record Recursive(Plan left, Plan right, int id, boolean distinct) implements Binary {
        @Override
        public List<SqlType> types() {
            return left.types();
        }
    }

    /** The latest rows of the {@link Recursive} with this id. */
    record WorkTable(int id, List<SqlType> types) implements Plan {}
}
