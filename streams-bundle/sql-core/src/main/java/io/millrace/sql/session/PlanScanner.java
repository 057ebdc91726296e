package io.millrace.sql.session;

import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.IndexReader;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.exec.QueryRun;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.system.SystemRelations;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Opens the relations and indexes that one plan reads. */
final class PlanScanner implements QueryRun.Scanner {

    private final Backend backend;
    private final Execution execution;
    private final Function<RelationName, Relation> relations;
    private final Function<Plan.Scan, Cursor> system;
    private final Map<RelationName, List<Index>> indexes = new HashMap<>();

    PlanScanner(
            Backend backend,
            Execution execution,
            Function<RelationName, Relation> relations,
            Function<Plan.Scan, Cursor> system) {
        this.backend = backend;
        this.execution = execution;
        this.relations = relations;
        this.system = system;
    }

    @Override
    public Cursor scan(Plan.Scan scan, List<ScanBound> bounds) {
        return scan.relation().isSystem() && !scan.relation().equals(SystemRelations.BAD_ROWS.name())
                ? system.apply(scan)
                : backend.scan(relations.apply(scan.relation()), scan.columns(), bounds, execution);
    }

    /** An index has no hidden columns. */
    @Override
    public List<Index> indexes(Plan.Scan scan) {
        return scan.relation().isSystem() || scan.columns().stream().anyMatch(Column::hidden)
                ? List.of()
                : indexes.computeIfAbsent(scan.relation(), name -> backend.indexes(relations.apply(name)));
    }

    @Override
    public Optional<IndexReader> index(Plan.Scan scan, Index index) {
        return backend.index(relations.apply(scan.relation()), scan.columns(), index, execution);
    }

    /** Returns a line for each index that a run of the plan would read, and builds none. */
    List<String> explain(Plan plan, MemoryPool.Account memory) {
        Set<String> lines = new LinkedHashSet<>();
        QueryRun.Scanner listing = new QueryRun.Scanner() {
            @Override
            public Cursor scan(Plan.Scan scan, List<ScanBound> bounds) {
                throw new IllegalStateException("compiling a plan reads no rows");
            }

            @Override
            public List<Index> indexes(Plan.Scan scan) {
                return PlanScanner.this.indexes(scan);
            }

            @Override
            public Optional<IndexReader> index(Plan.Scan scan, Index index) {
                lines.add("Reads " + scan.relation() + " by index " + index.name());
                return Optional.of(IndexReader.UNUSABLE);
            }
        };
        QueryRun.start(plan, listing, execution.cancellation(), memory).close();
        return List.copyOf(lines);
    }
}
