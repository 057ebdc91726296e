package io.millrace.connect.task;

import io.millrace.connect.catalog.Provided;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.ToLongBiFunction;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Optional methods of a task class that are not part of the Kafka Connect API. They are found by name and use only JDK
 * types, so the class also runs in Kafka Connect:
 *
 * <ul>
 *   <li>{@code List<String> taskWarnings()}: warnings about a running task. Must return quickly.
 *   <li>{@code void usePlugins(Function<Predicate<ClassLoader>, ClassLoader>)}, before the start: the function returns
 *       the loader of the first plugin that matches, or null. The task then counts as a user of that plugin, and is
 *       handed over when the plugin is updated.
 *   <li>{@code void usePartitionCounts(ToIntFunction<String>)}, before a sink's start: the function returns a topic's
 *       partition count, on the task's thread only.
 *   <li>{@code void useEndOffsets(ToLongBiFunction<String, Integer>)}, before a sink's start: the function asks the
 *       broker for the end offset of a topic's partition, on the task's thread only.
 *   <li>{@code void usePositions(ToLongBiFunction<String, Integer>)}: likewise for the consumer's position, which also
 *       moves past transaction markers.
 * </ul>
 *
 * <p>For use by the task's thread.
 */
public final class TaskHooks {

    private static final Logger LOG = LoggerFactory.getLogger(TaskHooks.class);
    private static final long WARNINGS_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final TaskSetup setup;
    private final Object task;
    private final Method warnings;
    private long lastRefreshNanos = System.nanoTime() - WARNINGS_INTERVAL_NANOS;

    public TaskHooks(TaskSetup setup, Object task) {
        this.setup = setup;
        this.task = task;
        this.warnings = method("taskWarnings");
    }

    public void offerPlugins() {
        Function<Predicate<ClassLoader>, ClassLoader> finder = filter -> setup.catalog()
                .plugin(filter)
                .map(plugin -> {
                    setup.uses().accept(new Provided(plugin, setup.taskClass().getName()));
                    return plugin.classLoader();
                })
                .orElse(null);
        call(method("usePlugins", Function.class), finder);
    }

    public void offerPartitionCounts(ToIntFunction<String> counts) {
        call(method("usePartitionCounts", ToIntFunction.class), counts);
    }

    public void offerEndOffsets(ToLongBiFunction<String, Integer> ends) {
        call(method("useEndOffsets", ToLongBiFunction.class), ends);
    }

    public void offerPositions(ToLongBiFunction<String, Integer> positions) {
        call(method("usePositions", ToLongBiFunction.class), positions);
    }

    /** Copies the task's warnings into its status and logs the new ones, at most once a second. */
    public void refreshWarnings() {
        if (warnings == null || System.nanoTime() - lastRefreshNanos < WARNINGS_INTERVAL_NANOS) {
            return;
        }
        lastRefreshNanos = System.nanoTime();
        List<String> current = call(warnings) instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
        List<String> previous = setup.counters().warnings();
        if (!current.equals(previous)) {
            current.stream()
                    .filter(warning -> !previous.contains(warning))
                    .forEach(warning -> LOG.warn("task {}: {}", setup.id(), warning));
            setup.counters().warnings(current);
        }
    }

    private Method method(String name, Class<?>... parameters) {
        try {
            return task.getClass().getMethod(name, parameters);
        } catch (NoSuchMethodException | NoClassDefFoundError _) {
            // NoClassDefFoundError occurs if any public method refers to a missing optional dependency of the plugin.
            return null;
        }
    }

    private Object call(Method method, Object... arguments) {
        try {
            return method == null ? null : method.invoke(task, arguments);
        } catch (ReflectiveOperationException e) {
            throw new ConnectException(
                    task.getClass().getName() + "." + method.getName() + " failed: "
                            + (e.getCause() == null ? e : e.getCause()),
                    e);
        }
    }
}
