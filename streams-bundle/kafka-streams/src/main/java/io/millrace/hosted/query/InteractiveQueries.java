package io.millrace.hosted.query;

import io.millrace.hosted.task.TaskView;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.InvalidStateStorePartitionException;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.query.FailureReason;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.query.StateQueryRequest;
import org.apache.kafka.streams.query.StateQueryResult;
import org.apache.kafka.streams.query.internals.InternalQueryResultUtil;
import org.apache.kafka.streams.state.QueryableStoreType;
import org.apache.kafka.streams.state.internals.StateStoreProvider;
import org.apache.kafka.streams.state.internals.StoreQueryUtils;
import org.apache.kafka.streams.state.internals.StreamThreadStateStoreProvider;

/** Implements {@code KafkaStreams.store} and {@code KafkaStreams.query}. */
public final class InteractiveQueries {

    /** Checks a store's type, and hides the timestamps and headers that the query does not ask for. */
    private static final Method READ_ONLY_VIEW = readOnlyView();

    private InteractiveQueries() {}

    private static Method readOnlyView() {
        try {
            Method method = StreamThreadStateStoreProvider.class.getDeclaredMethod(
                    "validateAndCastStores", StateStore.class, QueryableStoreType.class, String.class, TaskId.class);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("unsupported version of Kafka Streams", e);
        }
    }

    /** @param partitions is asked at each call of the result, which therefore stays valid when tasks restart or move */
    public static <T> T store(StoreQueryParameters<T> parameters, Supplier<List<StorePartition>> partitions) {
        StateStoreProvider provider = new StateStoreProvider() {
            @Override
            @SuppressWarnings("unchecked") // The type has accepted each store.
            public <S> List<S> stores(String name, QueryableStoreType<S> type) {
                List<StorePartition> found = partitions.get();
                if (found.isEmpty()) {
                    throw parameters.partition() == null
                            ? new InvalidStateStoreException(
                                    "The state store, " + name + ", may have migrated to another instance.")
                            : new InvalidStateStorePartitionException("The specified partition "
                                    + parameters.partition() + " for store " + name + " does not exist.");
                }
                return (List<S>) found.stream()
                        .map(partition -> view(partition, parameters.queryableStoreType()))
                        .toList();
            }
        };
        return parameters.queryableStoreType().create(provider, parameters.storeName());
    }

    private static Object view(StorePartition partition, QueryableStoreType<?> type) {
        StateStore store = partition.store();
        Object view = TaskThreadProxy.invoke(
                READ_ONLY_VIEW, null, store, type, store.name(), new TaskId(0, partition.partition()));
        return partition.task().isPresent() ? new TaskThreadProxy(partition).wrap(view) : view;
    }

    /** @param partitions the store's partitions on Millrace's engine */
    public static <R> StateQueryResult<R> query(StateQueryRequest<R> request, List<StorePartition> partitions) {
        StateQueryResult<R> result = new StateQueryResult<>();
        for (StorePartition partition : partitions) {
            if (request.isAllPartitions() || request.getPartitions().contains(partition.partition())) {
                result.addResult(partition.partition(), query(request, partition));
            }
        }
        if (!request.isAllPartitions()) {
            request.getPartitions().stream()
                    .filter(partition -> !result.getPartitionResults().containsKey(partition))
                    .forEach(partition -> result.addResult(
                            partition,
                            QueryResult.forFailure(
                                    FailureReason.NOT_PRESENT,
                                    "The requested partition was not present at the time of the query.")));
        }
        return result;
    }

    private static <R> QueryResult<R> query(StateQueryRequest<R> request, StorePartition partition) {
        TaskThreadProxy thread = new TaskThreadProxy(partition);
        try {
            return thread.call(() -> queryOnTaskThread(request, thread));
        } catch (InvalidStateStoreException e) {
            return QueryResult.forFailure(FailureReason.NOT_PRESENT, e.getMessage());
        }
    }

    /** The task's input offsets serve as the position, because the engine does not track one for each store. */
    @SuppressWarnings("unchecked") // An iterator is replaced by one with the same interface.
    private static <R> QueryResult<R> queryOnTaskThread(StateQueryRequest<R> request, TaskThreadProxy thread) {
        StorePartition partition = thread.partition();
        Position position = new TaskView(partition.task().orElseThrow().task()).position(partition.store());
        PositionBound bound = request.isRequireActive() ? PositionBound.unbounded() : request.getPositionBound();
        QueryResult<R> result = StoreQueryUtils.isPermitted(position, bound, partition.partition())
                ? partition
                        .store()
                        .query(
                                request.getQuery(),
                                PositionBound.unbounded(),
                                new QueryConfig(request.executionInfoEnabled()))
                : QueryResult.notUpToBound(position, bound, partition.partition());
        result.setPosition(position);
        return result.isSuccess()
                ? InternalQueryResultUtil.copyAndSubstituteDeserializedResult(
                        result, (R) thread.wrapIterator(result.getResult()))
                : result;
    }
}
