package io.millrace.kernel.pipeline;

import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Problem;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rates, freshness and last hour of the objects that this node reports. Not thread-safe. */
final class Tracks {

    /** A report of this age says nothing about the present. */
    static final long OUTDATED_MS = 120_000;
    /** Offsets advance in commits, so a rate over a shorter time would jump. */
    private static final long RATE_WINDOW_MS = 4_000;

    private final Map<Id, Track> tracks = new HashMap<>();

    /** Takes a sample, unless it has this one or a newer one. */
    void observe(PipelineObject object) {
        tracks.computeIfAbsent(Id.of(object.ref()), _ -> new Track()).observe(object);
    }

    /** The object must have been observed. */
    Report report(PipelineObject object, int node, long now) {
        Id id = Id.of(object.ref());
        Track track = tracks.getOrDefault(id, new Track());
        long age = Math.max(0, now - object.time().toEpochMilli());
        Optional<Freshness> freshness = track.freshness.filter(_ -> age < OUTDATED_MS);
        return new Report(
                id,
                object.subtitle(),
                object.state(),
                Id.of(object.inputs()),
                Id.of(object.outputs()),
                Id.of(object.parts()),
                lag(object),
                age < OUTDATED_MS ? track.rate : null,
                freshness.map(Freshness::millis).orElse(null),
                freshness.map(Freshness::atLeast).orElse(false),
                object.problem().orElse(null),
                node,
                age);
    }

    /** Also of an object that another node reports by now. */
    Series history(Id id) {
        Track track = tracks.get(id);
        return Series.of(track == null ? List.of() : track.points);
    }

    void expire(long now) {
        for (Track track : tracks.values()) {
            while (!track.points.isEmpty() && track.points.getFirst().time() <= now - Series.LENGTH_MS) {
                track.points.removeFirst();
            }
        }
        tracks.values().removeIf(track -> track.points.isEmpty());
    }

    private static Long lag(PipelineObject object) {
        return object.progress().lag() < 0 ? null : object.progress().lag();
    }

    private static final class Track {
        private record Position(long time, long records) {}

        private final Deque<Series.Point> points = new ArrayDeque<>();
        private final Deque<Position> positions = new ArrayDeque<>(4);
        private FreshnessEstimator estimator;
        private Optional<Freshness> freshness = Optional.empty();
        private Double rate;
        private long sampled;

        void observe(PipelineObject object) {
            long time = object.time().toEpochMilli();
            if (time <= sampled && sampled - time < OUTDATED_MS) {
                return;
            }
            // It was on another node meanwhile, or the clock was set back.
            if (estimator == null || Math.abs(time - sampled) >= OUTDATED_MS) {
                estimator = new FreshnessEstimator(time);
                positions.clear();
            }
            sampled = time;
            freshness = estimator.observe(
                    time,
                    object.progress(),
                    object.problem().filter(Problem::stuck).isPresent());
            rate = rate(new Position(time, object.progress().position()));
            long interval = time - time % Series.INTERVAL_MS;
            while (!points.isEmpty() && points.getLast().time() >= interval) {
                points.removeLast();
            }
            points.add(new Series.Point(
                    interval,
                    rate,
                    lag(object),
                    freshness.map(Freshness::seconds).orElse(null)));
        }

        private Double rate(Position now) {
            if (!positions.isEmpty() && now.records() < positions.getLast().records()) {
                positions.clear();
            }
            if (now.records() < 0) {
                return null;
            }
            positions.add(now);
            Position start = positions.removeFirst();
            while (!positions.isEmpty() && now.time() - positions.getFirst().time() >= RATE_WINDOW_MS) {
                start = positions.removeFirst();
            }
            positions.addFirst(start);
            return start.equals(now)
                    ? null
                    : Math.round(10_000.0 * (now.records() - start.records()) / (now.time() - start.time())) / 10.0;
        }
    }
}
