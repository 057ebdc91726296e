package io.millrace.hosted.store;

import io.millrace.hosted.store.StoreLayers.HeapLayer;
import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.internals.TimeOrderedKeyValueBuffer;

/** Writes one store to the files of a local checkpoint, and loads it from them. */
public sealed interface CheckpointFormat permits HeapCheckpoint, RocksDbCheckpoint, BufferCheckpoint {

    String ROCKSDB = "rocksdb";

    /**
     * Returns the format for a store, or empty for an in-memory store of Kafka Streams.
     *
     * @param onHeap        the store's replacement, if it has one
     * @param taskDirectory returns the directory of the task's persistent stores
     */
    static Optional<CheckpointFormat> of(StateStore store, Optional<HeapLayer> onHeap, Supplier<Path> taskDirectory) {
        if (onHeap.isPresent()) {
            return Optional.of(new HeapCheckpoint(onHeap.get().bytes()));
        }
        if (store instanceof TimeOrderedKeyValueBuffer<?, ?, ?> buffer) {
            return Optional.of(new BufferCheckpoint(buffer));
        }
        return store.persistent()
                ? Optional.of(new RocksDbCheckpoint(new StoreGraph(store), taskDirectory))
                : Optional.empty();
    }

    /** Describes the store's type and the settings that its contents depend on. Call it before the store is replaced. */
    static String describe(StateStore store) {
        StoreGraph graph = new StoreGraph(store);
        return StoreType.of(store) + ", retention " + graph.values("retentionPeriod") + ", segment interval "
                + graph.values("segmentInterval");
    }

    /** Returns the format's name, which is stored in the checkpoint. */
    String name();

    /** Returns the size of the state that {@link #save} copies, in bytes. */
    long copyBytes();

    /** @return the properties that {@link #load} needs */
    Map<String, String> save(Path directory) throws IOException;

    /** The first step of loading, before the store is initialized. */
    default void prepare(StoreCheckpoint checkpoint) throws IOException {}

    /**
     * The second step of loading, after the store is initialized.
     *
     * @param restore restores a record like one of the changelog
     */
    void load(StoreCheckpoint checkpoint, StateStoreContext context, Consumer<ConsumerRecord<byte[], byte[]>> restore)
            throws IOException;
}
