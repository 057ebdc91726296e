package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.function.Accumulator;
import io.millrace.sql.function.Aggregator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.function.ExpressionCompiler;
import io.millrace.sql.function.Routine;
import io.millrace.sql.function.Routines;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.plan.WindowCall;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Computes one window call for a set of rows. For one thread. */
public final class WindowFunctions {

    private final WindowCall call;
    private final Cancellation cancellation;
    private final UnaryOperator<Object[]> partitionKey;
    private final UnaryOperator<Object[]> sortKey;
    private final UnaryOperator<Object[]> arguments;
    private final UnaryOperator<Object[]> offsets;
    private final Comparator<Sorter.Entry> order;
    private final Aggregator aggregator;

    WindowFunctions(WindowCall call, ExpressionCompiler compiler, Cancellation cancellation) {
        this.call = call;
        this.cancellation = cancellation;
        partitionKey = compiler.projection(call.partition());
        sortKey = compiler.projection(Exprs.map(call.order(), SortKey::expr));
        arguments = compiler.projection(call.call().arguments());
        offsets = compiler.projection(
                List.of(call.frame().start().offset(), call.frame().end().offset()));
        order = Sorter.comparator(call.order(), cancellation);
        boolean aggregate = Routines.named(call.call().name()).getFirst().category() == Routine.Category.AGGREGATE;
        aggregator = aggregate ? new Aggregator(call.call(), false, compiler) : null;
    }

    /** Compiles a call that reads only its row. */
    public static WindowFunctions of(WindowCall call) {
        return new WindowFunctions(call, new ExpressionCompiler(Evaluators::compile), new Cancellation());
    }

    /** Writes each row's result into one of its columns. Rows that tie count in the order of the list, which is not changed. */
    public void fill(List<Object[]> rows, int column) {
        fill(new ArrayList<>(rows), column, new MemoryPool(Long.MAX_VALUE).account());
    }

    /** Leaves the rows in the window's order. */
    void fill(List<Object[]> rows, int column, MemoryPool.Account memory) {
        Map<Object[], List<Sorter.Entry>> partitions =
                new TreeMap<>((left, right) -> Arrays.compare(left, right, Values::compare));
        memory.reserve(64L * rows.size());
        for (Object[] row : rows) {
            partitions
                    .computeIfAbsent(partitionKey.apply(row), _ -> new ArrayList<>())
                    .add(new Sorter.Entry(sortKey.apply(row), row));
        }
        rows.clear();
        for (List<Sorter.Entry> entries : partitions.values()) {
            entries.sort(order);
            try (MemoryPool.Account state = memory.child()) {
                Partition partition = new Partition(entries, state);
                for (int i = 0; i < entries.size(); i++) {
                    Object result = partition.result(i);
                    memory.reserve(Values.size(result));
                    entries.get(i).row()[column] = result;
                    rows.add(entries.get(i).row());
                }
            }
        }
    }

    private final class Partition {

        private final List<Sorter.Entry> entries;
        private final MemoryPool.Account memory;
        private final int size;
        /** The group of peers that each row is in. */
        private final int[] groups;
        /** The first row of each group, and then the size. */
        private final List<Integer> groupStarts = new ArrayList<>();

        private Accumulator accumulator;
        private int accumulatedFrom = -1;
        private int accumulatedTo;
        private Object aggregate;

        Partition(List<Sorter.Entry> entries, MemoryPool.Account memory) {
            this.entries = entries;
            this.memory = memory;
            size = entries.size();
            groups = new int[size];
            for (int i = 0; i < size; i++) {
                if (i == 0 || order.compare(entries.get(i - 1), entries.get(i)) != 0) {
                    groupStarts.add(i);
                }
                groups[i] = groupStarts.size() - 1;
            }
            groupStarts.add(size);
        }

        Object result(int row) {
            cancellation.check();
            if (aggregator != null) {
                return aggregate(edge(row, false), edge(row, true));
            }
            long rank = groupStarts.get(groups[row]) + 1L;
            return switch (call.call().name()) {
                case "row_number" -> row + 1L;
                case "rank" -> rank;
                case "dense_rank" -> groups[row] + 1L;
                case "percent_rank" -> size == 1 ? 0.0 : (rank - 1.0) / (size - 1);
                case "cume_dist" -> (double) groupStarts.get(groups[row] + 1) / size;
                case "ntile" -> tile(row);
                case "lag" -> shifted(row, -1);
                case "lead" -> shifted(row, 1);
                case "first_value" -> inFrame(row, edge(row, false));
                case "last_value" -> inFrame(row, edge(row, true) - 1L);
                default -> nth(row);
            };
        }

        private Object[] argumentsAt(long row) {
            return arguments.apply(entries.get((int) row).row());
        }

        private Object inFrame(int row, long other) {
            return other >= edge(row, false) && other < edge(row, true) ? argumentsAt(other)[0] : null;
        }

        private Object nth(int row) {
            if (!(argumentsAt(row)[1] instanceof Long n)) {
                return null;
            }
            if (n <= 0) {
                throw SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE.error("argument of nth_value must be greater than zero");
            }
            return inFrame(row, edge(row, false) + n - 1);
        }

        private Object shifted(int row, int direction) {
            Object[] own = argumentsAt(row);
            if (own.length > 1 && own[1] == null) {
                return null;
            }
            long other = row + direction * (own.length > 1 ? (Long) own[1] : 1L);
            if (other >= 0 && other < size) {
                return argumentsAt(other)[0];
            }
            return own.length > 2 ? own[2] : null;
        }

        /** The first tiles take one more row each, until the remainder is used up. */
        private Object tile(int row) {
            Object count = argumentsAt(0)[0];
            if (!Objects.equals(count, argumentsAt(row)[0])) {
                throw SqlException.unsupported("an argument of ntile that varies within a partition");
            }
            if (!(count instanceof Long tiles)) {
                return null;
            }
            if (tiles <= 0) {
                throw SqlState.INVALID_ARGUMENT_FOR_NTILE.error("argument of ntile must be greater than zero");
            }
            long small = size / tiles;
            long inLarge = size % tiles * (small + 1);
            return 1 + (row < inLarge ? row / (small + 1) : size % tiles + (row - inLarge) / small);
        }

        /** A frame that only grows at its end continues with the previous accumulator. */
        private Object aggregate(int from, int to) {
            if (from == accumulatedFrom && to == accumulatedTo) {
                return aggregate;
            }
            if (from != accumulatedFrom || to < accumulatedTo) {
                memory.reserve(accumulator == null ? 0 : -accumulator.size());
                accumulator = aggregator.create();
                accumulatedFrom = from;
                accumulatedTo = from;
            }
            for (; accumulatedTo < to; accumulatedTo++) {
                HashAggregate.add(
                        aggregator, accumulator, entries.get(accumulatedTo).row(), memory);
            }
            aggregate = accumulator.result();
            return aggregate;
        }

        /** Returns the first row of a frame, or the row after its last. */
        private int edge(int row, boolean end) {
            WindowCall.Edge edge = (end ? call.frame().end() : call.frame().start()).edge();
            if (edge == WindowCall.Edge.UNBOUNDED_PRECEDING || edge == WindowCall.Edge.UNBOUNDED_FOLLOWING) {
                return end ? size : 0;
            }
            int after = end ? 1 : 0;
            Object offset = edge == WindowCall.Edge.CURRENT_ROW
                    ? (Object) 0L
                    : offsets.apply(entries.get(row).row())[after];
            if (call.frame().unit() == WindowCall.Unit.RANGE && edge != WindowCall.Edge.CURRENT_ROW) {
                return search(offset, after);
            }
            long distance = Math.min((Long) offset, size) * (edge == WindowCall.Edge.PRECEDING ? -1 : 1) + after;
            return call.frame().unit() == WindowCall.Unit.ROWS
                    ? Math.clamp(row + distance, 0, size)
                    : groupStarts.get(Math.clamp(groups[row] + distance, 0, groupStarts.size() - 1));
        }

        /** Returns the first row that is not before the key; with {@code after} 1, the first that is after it. */
        private int search(Object key, int after) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (Integer.signum(Evaluators.compare(
                                call.order().getFirst(), entries.get(middle).keys()[0], key))
                        < after) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }
}
