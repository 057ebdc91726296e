package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.function.LocalWindows;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.DateTimes;
import java.util.ArrayList;
import java.util.List;

/** Tumbling, hopping and session windows in a one-time query, where no row is late. */
final class TimeWindows {

    private TimeWindows() {}

    static Operator compile(PlanCompiler compiler, Plan.TimeWindow window) {
        Expr time = Exprs.identity(window.input().types()).get(window.time());
        Plan timed = new Plan.Filter(window.input(), Exprs.not(Exprs.condition(Expr.IS_NULL, time)));
        if (window.kind() != Plan.WindowKind.SESSION) {
            return compiler.compile(timed).flatMap(row -> Cursor.of(fixed(window, row)), compiler.run.cancellation);
        }
        Sorter sorter = new Sorter(compiler, timed, window.partition(), List.of(SortKey.ascending(time)));
        return compiler.run.buffering(memory -> sorter.partitions(Long.MAX_VALUE, memory).stream()
                .flatMap(entries -> sessions(window, Exprs.map(entries, Sorter.Entry::row)).stream())
                .toList());
    }

    private static long time(Plan.TimeWindow window, Object[] row) {
        return DateTimes.finite((Long) row[window.time()]);
    }

    private static List<Object[]> fixed(Plan.TimeWindow window, Object[] row) {
        long time = time(window, row);
        List<Object[]> rows = new ArrayList<>();
        if (window.zone() != null) {
            Long[] bounds = LocalWindows.bounds(window, time);
            for (int i = 0; i < bounds.length; i += 2) {
                rows.add(Operator.concat(row, new Object[] {bounds[i], bounds[i + 1]}));
            }
            return rows.reversed();
        }
        for (long start = time - Math.floorMod(time - window.offset(), window.slide());
                start + window.size() > time;
                start -= window.slide()) {
            rows.add(Operator.concat(row, new Object[] {start, start + window.size()}));
        }
        return rows.reversed();
    }

    private static List<Object[]> sessions(Plan.TimeWindow window, List<Object[]> sorted) {
        List<Object[]> rows = new ArrayList<>();
        for (int i = 0; i < sorted.size(); i++) {
            long end = time(window, sorted.get(i)) + window.size();
            if (i + 1 == sorted.size() || time(window, sorted.get(i + 1)) >= end) {
                Object[] bounds = {time(window, sorted.get(rows.size())), end};
                sorted.subList(rows.size(), i + 1).forEach(row -> rows.add(Operator.concat(row, bounds)));
            }
        }
        return rows;
    }
}
