package io.millrace.sql.backend;

import io.millrace.sql.epoch.Ticks;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.operator.Problems;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;

/** Notices that the {@code now()} of a view stands still. Times are in epoch milliseconds. */
final class ViewClock {

    /** A time that is further ahead of a node's clock comes from a clock that was wrong. */
    private static final long MAX_LEAD_MILLIS = 60_000;
    /** Twice the longest commit interval. */
    private static final long MAX_DELAY_MILLIS = 120_000;

    private ViewClock() {}

    static Optional<String> problem(Resources resources, CatalogEntry view) {
        return view.dataflow() != null && view.dataflow().usesClock()
                ? problem(times(resources, view), System.currentTimeMillis())
                : Optional.empty();
    }

    /** @param times that the tasks of a view have reached; 0 for one that has none */
    static Optional<String> problem(LongStream times, long now) {
        LongSummaryStatistics reached = times.filter(time -> time > 0).summaryStatistics();
        if (reached.getMax() > now + MAX_LEAD_MILLIS) {
            return Optional.of("its now() stays at " + Instant.ofEpochMilli(reached.getMax())
                    + ", ahead of this node's clock; correct the clocks of the nodes, and then wait, or drop all"
                    + " views with now() and create them again");
        }
        return reached.getMin() < now - MAX_DELAY_MILLIS
                ? Optional.of("its now() is still " + Instant.ofEpochMilli(reached.getMin())
                        + "; check its lag, its inputs and the clocks of the nodes")
                : Optional.empty();
    }

    private static LongStream times(Resources resources, CatalogEntry view) {
        if (view.dataflow().isTransactional()) {
            return resources.log.timeline().newest(resources.epochs().resultKey(view)).stream()
                    .mapToLong(result -> result.roots().getOrDefault(Ticks.ID, 0L));
        }
        return resources.topics.committed(view.jobName()).values().stream()
                .filter(Objects::nonNull)
                .mapToLong(offset -> Problems.clock(offset.metadata()));
    }

    /** Keeps a new view from inheriting the time of a wrong clock. A view that has reached that time writes it again. */
    static void resetIfAhead(Resources resources) {
        if (Ticks.newest(resources.log.sync()) > System.currentTimeMillis() + MAX_LEAD_MILLIS) {
            resources.log.remove(List.of(Ticks.ID));
        }
    }
}
