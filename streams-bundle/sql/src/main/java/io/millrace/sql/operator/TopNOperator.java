package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.Key;
import io.millrace.sql.state.SortBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The first rows of each partition. It reads only those, and keeps no others if its input never retracts. */
public final class TopNOperator extends PartitionOperator {

    private final Plan.TopN node;
    private final boolean retracting;
    private final Evaluator[] sortKeys;
    private final long lastRank;

    public TopNOperator(
            int id, Plan.TopN node, boolean retracting, List<TimeBound> windows, Context context, Receiver out) {
        super(id, node.input().types(), node.partition(), windows, context, out);
        this.node = node;
        this.retracting = retracting;
        this.sortKeys =
                node.order().stream().map(key -> Evaluators.compile(key.expr())).toArray(Evaluator[]::new);
        this.lastRank = node.limit() > Long.MAX_VALUE - node.offset() ? Long.MAX_VALUE : node.offset() + node.limit();
    }

    @Override
    byte[] order(Object[] row) {
        SortBytes bytes = new SortBytes();
        for (int i = 0; i < sortKeys.length; i++) {
            bytes.add(
                    sortKeys[i].evaluate(row),
                    node.order().get(i).descending(),
                    node.order().get(i).nullsFirst());
        }
        return bytes.toBytes();
    }

    @Override
    long enough() {
        return retracting || node.ranking() != Plan.Ranking.ROW_NUMBER ? Long.MAX_VALUE : Math.max(1, lastRank);
    }

    /** Gives each of the sorted rows the rank of its first copy. */
    private final class Ranks {
        private Bags.Copies previous;
        private long rows;
        private long rank;

        long next(Bags.Copies copies) {
            if (node.ranking() == Plan.Ranking.ROW_NUMBER || previous == null || !copies.hasPrefixOf(previous)) {
                rank = node.ranking() == Plan.Ranking.DENSE_RANK ? rank + 1 : rows + 1;
            }
            previous = copies;
            rows += copies.count();
            return rank;
        }
    }

    @Override
    List<Bags.Copies> relevant(Iterable<Bags.Copies> rows) {
        List<Bags.Copies> first = new ArrayList<>();
        Ranks ranks = new Ranks();
        for (Bags.Copies copies : rows) {
            if (ranks.next(copies) > lastRank) {
                break;
            }
            first.add(copies);
        }
        return first;
    }

    @Override
    void compute(List<Bags.Copies> rows, Receiver result) {
        Ranks ranks = new Ranks();
        for (Bags.Copies copies : rows) {
            long rank = ranks.next(copies);
            Object[] row = copies.row();
            if (node.ranking() != Plan.Ranking.ROW_NUMBER) {
                if (rank > node.offset()) {
                    result.accept(numbered(row, rank), copies.count());
                }
                continue;
            }
            long last = Math.min(lastRank, rank + copies.count() - 1);
            for (long number = Math.max(rank - 1, node.offset()); number < last; number++) {
                result.accept(numbered(row, number + 1), 1);
            }
        }
    }

    private Object[] numbered(Object[] row, long rank) {
        return node.numbered() ? JoinOperator.concat(row, new Object[] {rank}) : row;
    }

    @Override
    void update(byte[] key, TreeMap<byte[], Bags.Copies> changes) {
        if (retracting) {
            super.update(key, changes);
            return;
        }
        byte[] group = group(key);
        List<Bags.Copies> before = relevant(bags.scan(group));
        Map<Key, Bags.Copies> stale = new HashMap<>();
        for (Bags.Copies copies : before) {
            changes.merge(copies.item(), copies, Bags.Copies::plus);
            stale.put(new Key(copies.item()), copies);
        }
        List<Bags.Copies> after = relevant(changes.values());
        boolean changed = false;
        for (Bags.Copies copies : after) {
            Bags.Copies stored = stale.isEmpty() ? null : stale.remove(new Key(copies.item()));
            if (stored == null || stored.count() != copies.count()) {
                bags.put(group, copies);
                changed = true;
            }
        }
        stale.values().forEach(copies -> bags.put(group, copies.with(0, 0)));
        if (changed) {
            emitDifference(before, after);
        }
    }
}
