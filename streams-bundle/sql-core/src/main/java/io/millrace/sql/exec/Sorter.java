package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Sorts, with or without a limit, and ranks within partitions. Rows that tie keep their order. */
final class Sorter {

    /** A row with the values of its sort keys. */
    record Entry(Object[] keys, Object[] row) {}

    private final QueryRun run;
    private final Operator input;
    private final UnaryOperator<Object[]> partition;
    private final UnaryOperator<Object[]> keys;
    private final Comparator<Entry> order;

    Sorter(PlanCompiler compiler, Plan input, List<Expr> partition, List<SortKey> order) {
        this.run = compiler.run;
        this.input = compiler.compile(input);
        this.partition = compiler.expressions.projection(partition);
        this.keys = compiler.expressions.projection(Exprs.map(order, SortKey::expr));
        this.order = comparator(order, run.cancellation);
    }

    static Comparator<Entry> comparator(List<SortKey> order, Cancellation cancellation) {
        Comparator<Object[]> values = Evaluators.valueComparator(order, 0);
        return (left, right) -> {
            cancellation.check();
            return values.compare(left.keys, right.keys);
        };
    }

    List<Object[]> sorted(MemoryPool.Account memory) {
        return first(Long.MAX_VALUE, memory);
    }

    List<Object[]> first(long count, MemoryPool.Account memory) {
        return partitions(count, memory).stream()
                .flatMap(List::stream)
                .map(Entry::row)
                .toList();
    }

    /** Returns the sorted rows of each partition, of which it keeps at most about twice the count at any time. */
    Collection<List<Entry>> partitions(long count, MemoryPool.Account memory) {
        Map<List<Object>, List<Entry>> partitions = new LinkedHashMap<>();
        run.forEach(input, row -> {
            Object[] key = partition.apply(row);
            List<Entry> entries = partitions.computeIfAbsent(Values.key(key), _ -> {
                memory.reserve(160 + Values.size(key));
                return new ArrayList<>();
            });
            Entry entry = new Entry(keys.apply(row), row);
            memory.reserve(size(entry));
            entries.add(entry);
            if (entries.size() / 2 > count) {
                trim(entries, count, memory);
            }
        });
        partitions.values().forEach(entries -> trim(entries, count, memory));
        return partitions.values();
    }

    private static long size(Entry entry) {
        return 64 + 4L * entry.keys.length + Values.size(entry.row);
    }

    private void trim(List<Entry> entries, long count, MemoryPool.Account memory) {
        entries.sort(order);
        while (entries.size() > count) {
            memory.reserve(-size(entries.removeLast()));
        }
    }

    List<Object[]> top(Plan.TopN top, MemoryPool.Account memory) {
        long end = top.offset() + top.limit();
        List<Object[]> rows = new ArrayList<>();
        for (List<Entry> entries :
                partitions(top.ranking() == Plan.Ranking.ROW_NUMBER ? end : Long.MAX_VALUE, memory)) {
            long rank = 0;
            for (int i = 0; i < entries.size(); i++) {
                if (i == 0
                        || top.ranking() == Plan.Ranking.ROW_NUMBER
                        || order.compare(entries.get(i - 1), entries.get(i)) != 0) {
                    rank = top.ranking() == Plan.Ranking.DENSE_RANK ? rank + 1 : i + 1;
                }
                if (rank > top.offset() && rank <= end) {
                    rows.add(
                            top.numbered()
                                    ? Operator.concat(entries.get(i).row, new Object[] {rank})
                                    : entries.get(i).row);
                }
            }
        }
        return rows;
    }
}
