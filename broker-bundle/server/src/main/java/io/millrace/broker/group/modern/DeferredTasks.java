package io.millrace.broker.group.modern;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.apache.kafka.coordinator.common.runtime.CoordinatorExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;

/**
 * Work that Kafka's coordinator would give to a thread pool, such as matching a regular expression against the topics.
 * Here it runs at the end of the command that scheduled it, which keeps the shard deterministic.
 */
final class DeferredTasks implements CoordinatorExecutor<CoordinatorRecord> {

    private final SequencedMap<String, Supplier<CoordinatorResult<Void, CoordinatorRecord>>> tasks =
            new LinkedHashMap<>();

    /** Runs the oldest task and returns its result; null if none is left. */
    CoordinatorResult<Void, CoordinatorRecord> runNext() {
        return tasks.isEmpty() ? null : tasks.pollFirstEntry().getValue().get();
    }

    @Override
    public <R> boolean schedule(String key, TaskRunnable<R> task, TaskOperation<CoordinatorRecord, R> then) {
        return tasks.putIfAbsent(key, () -> run(task, then)) == null;
    }

    private static <R> CoordinatorResult<Void, CoordinatorRecord> run(
            TaskRunnable<R> task, TaskOperation<CoordinatorRecord, R> then) {
        R result;
        try {
            result = task.run();
        } catch (Throwable e) {
            return then.onComplete(null, e);
        }
        return then.onComplete(result, null);
    }

    @Override
    public boolean isScheduled(String key) {
        return tasks.containsKey(key);
    }

    @Override
    public void cancel(String key) {
        tasks.remove(key);
    }
}
