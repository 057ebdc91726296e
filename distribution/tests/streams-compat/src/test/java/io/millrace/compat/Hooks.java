package io.millrace.compat;

import io.millrace.hosted.UnsupportedFeatures;
import io.millrace.hosted.store.HeapStore;
import io.millrace.hosted.store.StoreLayers;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.internals.CachedStateStore;
import org.apache.kafka.streams.state.internals.WrappedStateStore;
import org.opentest4j.TestAbortedException;

/** The methods to which {@link Rewriter} redirects calls. The first parameter is the receiver of the original call. */
public final class Hooks {

    private Hooks() {}

    /** Aborts the test if a job with this topology would run on Kafka Streams. */
    public static ProcessorTopology buildTopology(InternalTopologyBuilder builder) {
        ProcessorTopology topology = builder.buildTopology();
        UnsupportedFeatures.first(builder, topology).ifPresent(feature -> {
            Evidence.unsupported(feature);
            throw new TestAbortedException(feature);
        });
        return topology;
    }

    /** Returns the store that a task would use. */
    public static StateStore build(StoreBuilder<?> builder) {
        StateStore store = builder.build();
        return StoreLayers.onHeap(store).map(StoreLayers.HeapLayer::typed).orElse(store);
    }

    /** A task commits before an orderly close. */
    public static void close(StateStore store) {
        if (store.isOpen() && heapStore(store).isPresent()) {
            commit(store, Map.of());
        }
        store.close();
    }

    private static Optional<HeapStore> heapStore(StateStore store) {
        return store instanceof WrappedStateStore<?, ?, ?> metered && metered.wrapped() instanceof HeapStore heap
                ? Optional.of(heap)
                : Optional.empty();
    }

    /** Commits a store as a task does. */
    public static void commit(StateStore store, Map<TopicPartition, Long> changelogOffsets) {
        heapStore(store)
                .ifPresentOrElse(
                        heap -> {
                            ((CachedStateStore<?, ?>) heap).flushCache();
                            heap.writeChangelog();
                        },
                        () -> store.commit(changelogOffsets));
    }
}
