package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.IndexReader;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.function.Checkpoint;
import io.millrace.sql.plan.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** One execution of a plan, with the state that its operators share. */
public final class QueryRun {

    /** Opens the rows of a relation. */
    public interface Scanner {
        Cursor scan(Plan.Scan scan, List<ScanBound> bounds);

        default List<Index> indexes(Plan.Scan scan) {
            return List.of();
        }

        /** Called while the plan is compiled. Empty if the index cannot be used. */
        default Optional<IndexReader> index(Plan.Scan scan, Index index) {
            return Optional.empty();
        }
    }

    final Cancellation cancellation;
    final MemoryPool.Account memory;
    final Map<Integer, List<Object[]>> sharedRows = new HashMap<>();
    final Map<Integer, List<Object[]>> workTables = new HashMap<>();

    private final Scanner scanner;
    private final Set<Cursor> openScans = new HashSet<>();
    private final List<IndexReader> indexReaders = new ArrayList<>();

    private QueryRun(Scanner scanner, Cancellation cancellation, MemoryPool.Account memory) {
        this.scanner = scanner;
        this.cancellation = cancellation;
        this.memory = memory;
    }

    /** Returns the rows of a plan. Nothing is read before the first of them is. */
    public static Cursor start(Plan plan, Scanner scanner, Cancellation cancellation, MemoryPool.Account memory) {
        QueryRun run = new QueryRun(scanner, cancellation, memory.child());
        Runnable check = cancellation::check;
        Operator root = Checkpoint.during(check, () -> new PlanCompiler(run, false).compile(plan));
        return new Cursor() {
            private Cursor rows;

            @Override
            public Object[] next() {
                return Checkpoint.during(check, () -> {
                    if (rows == null) {
                        rows = root.open();
                    }
                    return rows.next();
                });
            }

            /** Also releases what an operator held when it failed. */
            @Override
            public void close() {
                run.memory.close();
                List.copyOf(run.openScans).forEach(Cursor::close);
                run.indexReaders.forEach(IndexReader::close);
            }
        };
    }

    Cursor scan(Plan.Scan scan, List<ScanBound> bounds) {
        Cursor rows = scanner.scan(scan, bounds);
        Cursor tracked = new Cursor() {
            @Override
            public Object[] next() {
                cancellation.check();
                return rows.next();
            }

            @Override
            public void close() {
                if (openScans.remove(this)) {
                    rows.close();
                }
            }
        };
        openScans.add(tracked);
        return tracked;
    }

    List<Index> indexes(Plan.Scan scan) {
        return scanner.indexes(scan);
    }

    /** Returns null if the index cannot be used. */
    IndexReader index(Plan.Scan scan, Index index) {
        IndexReader reader = scanner.index(scan, index).orElse(null);
        if (reader != null) {
            indexReaders.add(reader);
        }
        return reader;
    }

    /** Passes all rows of an operator to a consumer. */
    void forEach(Operator operator, Consumer<Object[]> consumer) {
        try (Cursor cursor = operator.open()) {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                cancellation.check();
                consumer.accept(row);
            }
        }
    }

    List<Object[]> collect(Operator operator, MemoryPool.Account account) {
        List<Object[]> rows = new ArrayList<>();
        forEach(operator, row -> rows.add(account.hold(row)));
        return rows;
    }

    /** Returns an operator that computes all its rows at once, and holds their memory until it is closed. */
    Operator buffering(Function<MemoryPool.Account, Iterable<Object[]>> rows) {
        return () -> {
            MemoryPool.Account account = memory.child();
            return Operator.cursor(Cursor.of(rows.apply(account)), account::close);
        };
    }
}
