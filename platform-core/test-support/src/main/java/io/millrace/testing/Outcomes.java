package io.millrace.testing;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Collects the tests that were skipped or failed, and the time of each class. Thread-safe. */
final class Outcomes implements TestExecutionListener {

    /** @param method null for a whole class */
    record Test(String className, String method) {

        @Override
        public String toString() {
            return className.substring(className.lastIndexOf('.') + 1) + (method == null ? "" : "#" + method);
        }
    }

    record Skip(Test test, String message) {

        @Override
        public String toString() {
            return test + ": " + message;
        }
    }

    record Timing(Test test, Duration elapsed) {

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%6.1f s %s", elapsed.toMillis() / 1000.0, test);
        }
    }

    private final Queue<Skip> skips = new ConcurrentLinkedQueue<>();
    private final Queue<Test> failures = new ConcurrentLinkedQueue<>();
    private final Map<TestIdentifier, Long> startNanos = new ConcurrentHashMap<>();
    private final Queue<Timing> timings = new ConcurrentLinkedQueue<>();
    private volatile TestPlan plan;

    List<Skip> skips() {
        return skips.stream().distinct().toList();
    }

    List<Test> failures() {
        return failures.stream().distinct().toList();
    }

    /** Returns the time of each class, the slowest first. */
    List<Timing> timings() {
        return timings.stream()
                .sorted(Comparator.comparing(Timing::elapsed).reversed())
                .toList();
    }

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        skips.add(new Skip(locate(test), reason));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource) {
            startNanos.put(test, System.nanoTime());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = startNanos.remove(test);
        if (start != null) {
            timings.add(new Timing(locate(test), Duration.ofNanos(System.nanoTime() - start)));
        }
        switch (result.getStatus()) {
            case ABORTED ->
                skips.add(new Skip(
                        locate(test),
                        result.getThrowable().map(Throwable::getMessage).orElse("no reason given")));
            case FAILED -> failures.add(locate(test));
            case SUCCESSFUL -> {}
        }
    }

    /** A dynamic test has no source, so this returns its factory, the nearest ancestor that can be selected. */
    private Test locate(TestIdentifier test) {
        for (Optional<TestIdentifier> next = Optional.of(test); next.isPresent(); next = plan.getParent(next.get())) {
            TestSource source = next.get().getSource().orElse(null);
            if (source instanceof MethodSource method) {
                return new Test(method.getClassName(), method.getMethodName());
            }
            if (source instanceof ClassSource type) {
                return new Test(type.getClassName(), null);
            }
        }
        return new Test(test.getDisplayName(), null);
    }
}
