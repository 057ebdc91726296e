package io.millrace.hosted.query;

import io.millrace.hosted.store.Fields;
import io.millrace.hosted.task.TaskView;
import io.millrace.streams.flow.RunningTask;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.state.QueryableStoreType;
import org.apache.kafka.streams.state.internals.StateStoreProvider;

/**
 * One task's instance of a state store.
 *
 * @param partition 0 for a global store, and for a custom store on Kafka Streams
 * @param task      the task on Millrace's engine; empty on Kafka Streams, whose stores are thread-safe
 */
public record StorePartition(int partition, StateStore store, Optional<RunningTask> task) {

    /** Returns the partitions of a store that tasks on Millrace's engine have. */
    public static List<StorePartition> of(List<RunningTask> tasks, String name) {
        return tasks.stream()
                .flatMap(task -> new TaskView(task.task())
                                .store(name)
                                .map(store -> new StorePartition(task.task().partition(), store, Optional.of(task)))
                                .stream())
                .toList();
    }

    /**
     * Returns the partitions of a store that an instance of Kafka Streams has.
     *
     * @param partition null for all
     * @param stale     whether to include standby and restoring tasks
     * @throws org.apache.kafka.streams.errors.InvalidStateStoreException if it has none, or is rebalancing
     */
    public static List<StorePartition> of(KafkaStreams streams, String name, Integer partition, boolean stale) {
        StoreQueryParameters<List<?>> all = StoreQueryParameters.fromNameAndType(name, new AllStores());
        StoreQueryParameters<List<?>> selected = partition == null ? all : all.withPartition(partition);
        return streams.store(stale ? selected.enableStaleStores() : selected).stream()
                .map(StateStore.class::cast)
                .map(store -> new StorePartition(partitionOf(store), store, Optional.empty()))
                .toList();
    }

    private static int partitionOf(StateStore store) {
        return Fields.find(store, "taskId").orElse(null) instanceof TaskId id ? Math.max(0, id.partition()) : 0;
    }

    /** Runs an action that reads the store, on the task's thread if it must. */
    <R> R read(Supplier<R> action) {
        return task.isPresent() ? task.get().call(action) : action.get();
    }

    private static final class AllStores implements QueryableStoreType<List<?>> {

        @Override
        public boolean accepts(StateStore store) {
            return true;
        }

        @Override
        public List<?> create(StateStoreProvider provider, String name) {
            return provider.stores(name, this);
        }
    }
}
