package io.millrace.kernel.pipeline;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/** An object's history as {@code GET /pipeline/{kind}/{name}/history} returns it. Unknown figures are null. */
public record Series(
        long intervalMs, List<Long> time, List<Double> rate, List<Long> lag, List<Double> freshnessSeconds) {

    static final long INTERVAL_MS = 10_000;
    static final long LENGTH_MS = 3_600_000;

    /** @param time a multiple of the interval */
    record Point(long time, Double rate, Long lag, Double freshness) {

        Point noFresherThan(Point input) {
            boolean isStaler =
                    input != null && input.freshness != null && input.freshness > (freshness == null ? 0 : freshness);
            return isStaler ? new Point(time, rate, lag, input.freshness) : this;
        }
    }

    static Series of(Collection<Point> points) {
        return new Series(
                INTERVAL_MS,
                column(points, Point::time),
                column(points, Point::rate),
                column(points, Point::lag),
                column(points, Point::freshness));
    }

    /**
     * Joins what several nodes have recorded. Intervals without a sample get nulls, so that a chart shows the gap.
     *
     * @param upstream the histories of all direct and indirect inputs
     */
    static Series merge(List<Series> own, List<Series> upstream) {
        NavigableMap<Long, Point> points = new TreeMap<>();
        own.forEach(series -> series.points().forEach(point -> points.putIfAbsent(point.time(), point)));
        upstream.forEach(series -> series.points()
                .forEach(input -> points.computeIfPresent(input.time(), (_, point) -> point.noFresherThan(input))));
        if (!points.isEmpty()) {
            points.headMap(points.lastKey() - LENGTH_MS, true).clear();
            for (long time = points.firstKey(); time < points.lastKey(); time += INTERVAL_MS) {
                points.putIfAbsent(time, new Point(time, null, null, null));
            }
        }
        return of(points.values());
    }

    private List<Point> points() {
        List<Point> points = new ArrayList<>();
        for (int i = 0; i < time.size(); i++) {
            points.add(new Point(time.get(i), rate.get(i), lag.get(i), freshnessSeconds.get(i)));
        }
        return points;
    }

    private static <T> List<T> column(Collection<Point> points, Function<Point, T> figure) {
        return points.stream().map(figure).toList();
    }
}
