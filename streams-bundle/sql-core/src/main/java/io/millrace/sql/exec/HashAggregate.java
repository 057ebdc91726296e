package io.millrace.sql.exec;

import io.millrace.sql.function.Accumulator;
import io.millrace.sql.function.Aggregator;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** GROUP BY and DISTINCT. */
final class HashAggregate {

    private static final int BYTES_PER_ACCUMULATOR = 160;

    private record Group(Object[] key, List<Accumulator> accumulators) {}

    private final QueryRun run;
    private final Operator input;
    private final boolean global;
    private final UnaryOperator<Object[]> keys;
    private final List<Aggregator> aggregators;

    HashAggregate(PlanCompiler compiler, Plan.Aggregate node) {
        run = compiler.run;
        input = compiler.compile(node.input());
        global = node.keys().isEmpty();
        keys = compiler.expressions.projection(node.keys());
        aggregators = Exprs.map(node.calls(), call -> new Aggregator(call, false, compiler.expressions));
    }

    Iterable<Object[]> rows(MemoryPool.Account memory) {
        Map<List<Object>, Group> groups = new LinkedHashMap<>();
        Function<Object[], Group> groupOf = key -> groups.computeIfAbsent(Values.key(key), _ -> {
            memory.reserve(128 + (long) BYTES_PER_ACCUMULATOR * aggregators.size());
            return new Group(memory.hold(key), Exprs.map(aggregators, Aggregator::create));
        });
        Group only = global ? groupOf.apply(Operator.NO_COLUMNS) : null;
        run.forEach(input, row -> {
            Group group = global ? only : groupOf.apply(keys.apply(row));
            for (int i = 0; i < aggregators.size(); i++) {
                add(aggregators.get(i), group.accumulators.get(i), row, memory);
            }
        });
        return () -> groups.values().stream()
                .map(group -> Operator.concat(
                        group.key,
                        Exprs.map(group.accumulators, Accumulator::result).toArray()))
                .iterator();
    }

    static void add(Aggregator aggregator, Accumulator accumulator, Object[] row, MemoryPool.Account memory) {
        Object[] arguments = aggregator.arguments(row);
        if (arguments != null) {
            long before = accumulator.size();
            accumulator.add(arguments, 1);
            if (accumulator.size() != before) {
                memory.reserve(accumulator.size() - before);
            }
        }
    }
}
