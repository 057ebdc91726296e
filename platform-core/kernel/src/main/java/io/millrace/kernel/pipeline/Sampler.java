package io.millrace.kernel.pipeline;

import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineReporter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls this node's reporters, each on its own thread so that a blocked one delays no other. Thread-safe. */
final class Sampler {

    private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);
    private static final Duration REUSE = Duration.ofSeconds(1);
    private static final Duration OVERDUE = Duration.ofSeconds(10);

    private final Supplier<Collection<PipelineReporter>> reporters;
    private final InstantSource clock;
    private final Tracks tracks = new Tracks();
    private final Map<PipelineReporter, Reading> readings = new IdentityHashMap<>();

    private static final class Reading {
        /** Null until the first call returns. */
        List<PipelineObject> objects;
        /** Null between calls. */
        Thread call;

        long startedNanos = System.nanoTime() - REUSE.toNanos();
        boolean failed;

        Duration age() {
            return Duration.ofNanos(System.nanoTime() - startedNanos);
        }
    }

    Sampler(Supplier<Collection<PipelineReporter>> reporters, InstantSource clock) {
        this.reporters = reporters;
        this.clock = clock;
    }

    /** Calls the reporters that have not just been called, and waits for them up to the timeout. */
    void sample(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Thread call : startCalls()) {
            call.join(Duration.ofNanos(deadline - System.nanoTime()));
        }
    }

    private synchronized List<Thread> startCalls() {
        Collection<PipelineReporter> current = reporters.get();
        readings.keySet().retainAll(current);
        tracks.expire(clock.millis());
        List<Thread> calls = new ArrayList<>();
        for (PipelineReporter reporter : current) {
            Reading reading = readings.computeIfAbsent(reporter, _ -> new Reading());
            if (reading.call == null && reading.age().compareTo(REUSE) >= 0) {
                reading.startedNanos = System.nanoTime();
                reading.call = Thread.ofVirtual().name("pipeline-reporter").start(() -> call(reporter, reading));
            }
            if (reading.call != null) {
                calls.add(reading.call);
            }
        }
        return calls;
    }

    private void call(PipelineReporter reporter, Reading reading) {
        List<PipelineObject> objects = null;
        try {
            objects = List.copyOf(reporter.objects());
        } catch (RuntimeException e) {
            LOG.debug("{} cannot report its objects", reporter.getClass().getName(), e);
        } finally {
            finish(reading, objects);
        }
    }

    private synchronized void finish(Reading reading, List<PipelineObject> objects) {
        reading.call = null;
        reading.failed = objects == null;
        if (objects != null) {
            reading.objects = objects;
            objects.forEach(tracks::observe);
        }
    }

    /** Returns the last samples without calling anything. */
    synchronized Report.OfNode reports(int node) {
        long now = clock.millis();
        List<Report> reports = new ArrayList<>();
        boolean isComplete = true;
        for (Reading reading : readings.values()) {
            boolean isCurrent =
                    !reading.failed && (reading.call == null || reading.age().compareTo(OVERDUE) < 0);
            isComplete &= isCurrent && reading.objects != null;
            if (reading.objects != null) {
                reading.objects.stream()
                        .map(object -> tracks.report(object, node, now))
                        .forEach(report -> reports.add(isCurrent ? report : report.outdated()));
            }
        }
        String name = node < 0 ? "this node" : "node " + node;
        return new Report.OfNode(
                reports, isComplete ? List.of() : List.of(name + " cannot read the state of all its objects"));
    }

    synchronized Series history(Id id) {
        return tracks.history(id);
    }
}
