package io.millrace.hosted.task;

import io.millrace.hosted.store.HeapStore;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Task;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.internals.WrappedStateStore;

/** The parts of a restored {@link TopologyFlow} task that queries need. */
public record TaskView(Task task) {

    private TaskContext context() {
        return ((TopologyTask) task).context();
    }

    public TaskId id() {
        return context().taskId();
    }

    /** The store may be read only on the task's thread. */
    public Optional<StateStore> store(String name) {
        return Optional.ofNullable(context().stateManager().store(name));
    }

    /** Returns the metrics of all tasks that were started together with this one. */
    public Map<MetricName, ? extends Metric> metrics() {
        return context().metrics().metrics();
    }

    /**
     * Returns the last input offsets that queries of the store reflect. Call it on the task's thread. Kafka's own window
     * and session stores answer without their cache, so they reflect only the last commit.
     */
    public Position position(StateStore store) {
        boolean isOnHeap =
                store instanceof WrappedStateStore<?, ?, ?> metered && metered.wrapped() instanceof HeapStore;
        Position position = Position.emptyPosition();
        for (InputPartition input : task.inputs()) {
            long next = isOnHeap ? input.position() : ((TopicInput) input).committedPosition();
            if (next > 0) {
                position.withComponent(input.topic(), input.partition(), next - 1);
            }
        }
        return position;
    }
}
