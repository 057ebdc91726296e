package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.function.Evaluator;
import io.millrace.sql.plan.Plan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** All kinds of joins. Without keys the hash table has one bucket, and the join is a nested loop. */
final class HashJoin implements Operator {

    private final QueryRun run;
    private final Plan.JoinKind kind;
    private final Side left;
    private final Side right;
    private final Evaluator residual;

    private record Side(Operator rows, UnaryOperator<Object[]> key, Object[] nulls) {}

    private static final class Entry {
        final Object[] row;
        boolean matched;

        Entry(Object[] row) {
            this.row = row;
        }
    }

    HashJoin(PlanCompiler compiler, Plan.Join join, Operator leftRows, Operator rightRows) {
        run = compiler.run;
        kind = join.kind();
        left = new Side(
                leftRows,
                compiler.expressions.projection(join.leftKeys()),
                new Object[join.left().width()]);
        right = new Side(
                rightRows,
                compiler.expressions.projection(join.rightKeys()),
                new Object[join.right().width()]);
        residual = compiler.expressions.compile(join.residual());
    }

    @Override
    public Cursor open() {
        return new Rows();
    }

    private final class Rows implements Cursor {

        private final MemoryPool.Account memory = run.memory.child();
        private final Map<List<Object>, List<Entry>> table = new LinkedHashMap<>();
        private final Deque<Object[]> readAhead = new ArrayDeque<>();
        private final Cursor probeRows;
        /** Whether the left rows are in the table, and the right ones probe it. */
        private final boolean swapped;

        private Object[] probe;
        private boolean probeMatched;
        private Iterator<Entry> bucket = Collections.emptyIterator();
        private Iterator<Entry> unmatched;

        /** No sizes are known, so an inner join reads both sides in turn, and builds on the one that ends first. */
        Rows() {
            Cursor rightRows = right.rows.open();
            Cursor leftRows = left.rows.open();
            List<Object[]> rights = new ArrayList<>();
            List<Object[]> lefts = new ArrayList<>();
            boolean leftEnded = false;
            while (!leftEnded && read(rightRows, rights)) {
                leftEnded = kind == Plan.JoinKind.INNER && !read(leftRows, lefts);
            }
            swapped = leftEnded;
            (swapped ? leftRows : rightRows).close();
            probeRows = swapped ? rightRows : leftRows;
            readAhead.addAll(swapped ? rights : lefts);
            for (Object[] row : swapped ? lefts : rights) {
                table.computeIfAbsent(
                                Operator.joinKey(memory.hold((swapped ? left : right).key.apply(row))),
                                _ -> new ArrayList<>(1))
                        .add(new Entry(row));
            }
        }

        private boolean read(Cursor cursor, List<Object[]> rows) {
            run.cancellation.check();
            Object[] row = cursor.next();
            return row != null && rows.add(memory.hold(row));
        }

        @Override
        public Object[] next() {
            if (table.isEmpty() && !kind.preservesLeft()) {
                return null;
            }
            while (unmatched == null) {
                run.cancellation.check();
                Object[] result = bucket.hasNext() ? match(bucket.next()) : advance();
                if (result != null) {
                    return result;
                }
            }
            return unmatched.hasNext() ? Operator.concat(left.nulls, unmatched.next().row) : null;
        }

        private Object[] match(Entry entry) {
            Object[] joined = swapped ? Operator.concat(entry.row, probe) : Operator.concat(probe, entry.row);
            if (!residual.test(joined)) {
                return null;
            }
            entry.matched = true;
            probeMatched = true;
            if (kind.returnsRight()) {
                return joined;
            }
            bucket = Collections.emptyIterator();
            return kind == Plan.JoinKind.SEMI ? probe : null;
        }

        /** Finishes the current probe row, or starts the next. */
        private Object[] advance() {
            if (probe != null && !probeMatched && kind.preservesLeft()) {
                probeMatched = true;
                return kind.returnsRight() ? Operator.concat(probe, right.nulls) : probe;
            }
            probe = readAhead.isEmpty() ? probeRows.next() : readAhead.remove();
            probeMatched = false;
            if (probe == null) {
                unmatched = kind.preservesRight()
                        ? table.values().stream()
                                .flatMap(List::stream)
                                .filter(entry -> !entry.matched)
                                .iterator()
                        : Collections.emptyIterator();
            } else {
                List<Object> key = Operator.joinKey((swapped ? right : left).key.apply(probe));
                bucket = key == null
                        ? Collections.emptyIterator()
                        : table.getOrDefault(key, List.of()).iterator();
            }
            return null;
        }

        @Override
        public void close() {
            probeRows.close();
            memory.close();
        }
    }
}
