package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** WITH RECURSIVE. It returns rows as it finds them, so a LIMIT can end an endless recursion. */
record RecursiveUnion(QueryRun run, Plan.Recursive node, Operator first, Operator step) implements Operator {

    @Override
    public Cursor open() {
        return new Cursor() {
            private final MemoryPool.Account memory = run.memory.child();
            private final Set<List<Object>> seen = new HashSet<>();
            private MemoryPool.Account workMemory = memory.child();
            private MemoryPool.Account foundMemory = memory.child();
            private List<Object[]> found = new ArrayList<>();
            private Cursor rows = first.open();

            @Override
            public Object[] next() {
                while (true) {
                    run.cancellation.check();
                    Object[] row = rows.next();
                    if (row == null && found.isEmpty()) {
                        return null;
                    }
                    if (row == null) {
                        nextRound();
                    } else if (!node.distinct() || seen.add(Values.key(row))) {
                        found.add((node.distinct() ? memory : foundMemory).hold(row));
                        return row;
                    }
                }
            }

            private void nextRound() {
                rows.close();
                workMemory.close();
                workMemory = foundMemory;
                foundMemory = memory.child();
                run.workTables.put(node.id(), found);
                found = new ArrayList<>();
                rows = step.open();
            }

            @Override
            public void close() {
                rows.close();
                memory.close();
            }
        };
    }
}
