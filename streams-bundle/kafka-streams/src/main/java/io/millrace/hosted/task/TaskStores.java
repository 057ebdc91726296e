package io.millrace.hosted.task;

import io.millrace.hosted.store.CheckpointFormat;
import io.millrace.hosted.store.HeapStore;
import io.millrace.hosted.store.JoinBufferRestorer;
import io.millrace.hosted.store.StoreLayers;
import io.millrace.hosted.store.StoreLayers.HeapLayer;
import io.millrace.streams.flow.AnotherLifeException;
import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.StoreCheckpoint;
import io.millrace.streams.heap.HeapGate;
import java.io.File;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.errors.internals.FailedProcessingException;
import org.apache.kafka.streams.processor.CommitCallback;
import org.apache.kafka.streams.processor.StateRestoreCallback;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.processor.internals.StateManager;
import org.apache.kafka.streams.processor.internals.StateRestoreCallbackAdapter;
import org.apache.kafka.streams.processor.internals.Task.TaskType;
import org.apache.kafka.streams.state.internals.CachedStateStore;
import org.apache.kafka.streams.state.internals.RocksDBTimeOrderedKeyValueBuffer;
import org.apache.kafka.streams.state.internals.TimeOrderedKeyValueBuffer;

/** The state manager of a task. It opens the task's stores and restores them from their changelogs. */
final class TaskStores implements StateManager {

    private final int partition;
    private final File directory;
    private final ProcessorTopology topology;
    private final Output output;
    private final HeapAccount heap;
    private final Map<String, StateStore> stores = new LinkedHashMap<>();
    private final List<HeapStore> heapStores = new ArrayList<>();
    private long reservedBytes;

    /** Whether a heap store replaces a persistent one. */
    private boolean canMoveToDisk;
    /** Null until the heap budget interrupts an update. The task must not commit afterwards. */
    private AnotherLifeException overBudget;
    /** By changelog topic. */
    private final Map<String, StoreRestorer> restorers = new HashMap<>();

    private final Map<String, CheckpointedStore> checkpointedStores = new HashMap<>();

    /**
     * @param directory the directory for persistent stores, created on first use
     * @param heap      the job's use of the heap budget, for stores on the heap
     */
    TaskStores(int partition, File directory, HeapAccount heap, ProcessorTopology topology, Output output) {
        this.partition = partition;
        this.directory = directory;
        this.heap = heap;
        this.topology = topology;
        this.output = output;
    }

    /**
     * Initializes all stores, on the heap where possible. Each store registers itself.
     *
     * @param cachingEnabled whether the record cache size is above 0
     * @param checkpoints    returns the local checkpoint for a changelog topic
     */
    void open(TaskContext context, boolean cachingEnabled, Function<String, Optional<StoreCheckpoint>> checkpoints) {
        for (StateStore store : topology.stateStores()) {
            String changelog = changelogFor(store.name());
            Optional<StoreCheckpoint> checkpoint = changelog == null ? Optional.empty() : checkpoints.apply(changelog);
            String type = CheckpointFormat.describe(store);
            Optional<HeapLayer> onHeap = placeOnHeap(store, checkpoint, cachingEnabled);
            StateStore active = onHeap.map(HeapLayer::typed).orElse(store);
            Optional<CheckpointFormat> format =
                    CheckpointFormat.of(store, onHeap, () -> baseDir().toPath());
            if (changelog != null && format.isPresent()) {
                var checkpointed =
                        new CheckpointedTaskStore(changelog, type, format.get(), () -> restorers.get(changelog));
                checkpointed.init(active, context, checkpoint);
                checkpointedStores.put(changelog, checkpointed);
            } else {
                active.init(context, active);
            }
        }
    }

    /** Returns the store's replacement on the heap, or empty if it has none or belongs on disk. */
    private Optional<HeapLayer> placeOnHeap(
            StateStore store, Optional<StoreCheckpoint> checkpoint, boolean cachingEnabled) {
        boolean persistent = store.persistent();
        boolean largeOnDisk = checkpoint
                .filter(found -> CheckpointedTaskStore.isOnDisk(found) && heap.staysOnDisk(found.bytes()))
                .isPresent();
        if (persistent && (largeOnDisk || !heap.hasRoom())) {
            return Optional.empty();
        }
        Optional<HeapLayer> onHeap = StoreLayers.onHeap(store);
        onHeap.map(HeapLayer::bytes).ifPresent(bytes -> {
            heapStores.add(bytes);
            canMoveToDisk |= persistent;
            bytes.onGrowth(this::checkGrowth);
            if (!cachingEnabled) {
                bytes.enableImmediateForwarding();
            }
        });
        return onHeap;
    }

    /** Returns the stores that support local checkpoints, by changelog topic. */
    Map<String, CheckpointedStore> checkpointedStores() {
        return Collections.unmodifiableMap(checkpointedStores);
    }

    /** Returns the changelog topics of the stores. */
    Set<String> changelogs() {
        return new TreeSet<>(restorers.keySet());
    }

    void restore(String changelog, Record record) {
        if (!record.hasKey()) {
            // A table's source topic may serve as its changelog, and the table dropped this record.
            return;
        }
        byte[] key = Utils.toNullableArray(record.key());
        byte[] value = Utils.toNullableArray(record.value());
        restorers
                .get(changelog)
                .restore(new ConsumerRecord<>(
                        changelog,
                        partition,
                        record.offset(),
                        record.timestamp(),
                        TimestampType.CREATE_TIME,
                        record.keySize(),
                        record.valueSize(),
                        key,
                        value,
                        new RecordHeaders(record.headers()),
                        Optional.empty()));
    }

    void finishRestore() {
        restorers.values().forEach(StoreRestorer::finish);
    }

    void log(String store, byte[] key, byte[] value, long timestamp, Headers headers) {
        output.send(changelogFor(store), partition, key, value, timestamp, headers);
    }

    /** Flushes the caches in topological order, because flushing one store may update a later one. */
    void flush() {
        for (StateStore store : stores.values()) {
            if (store instanceof TimeOrderedKeyValueBuffer<?, ?, ?>) {
                store.commit(Map.of());
            } else if (store instanceof CachedStateStore<?, ?> cached) {
                cached.flushCache();
            }
        }
        heapStores.forEach(HeapStore::writeChangelog);
        updateHeapUsage();
    }

    private void updateHeapUsage() {
        long bytes = 0;
        for (HeapStore store : heapStores) {
            bytes += store.bytes();
        }
        long growth = bytes - reservedBytes;
        // The bytes stay reserved until the task closes, even if they exceed the budget.
        reservedBytes = bytes;
        if (canMoveToDisk) {
            heap.reserve(growth);
        } else {
            heap.reserveUnconditionally(growth);
        }
    }

    /** Interrupts the program's code when the state outgrows the budget or the heap, because one record may add any amount. */
    private void checkGrowth() {
        try {
            updateHeapUsage();
            if (!HeapGate.passCurrent()) {
                throw new AnotherLifeException("the heap is nearly full");
            }
        } catch (AnotherLifeException e) {
            overBudget = e;
            // This type bypasses the processing exception handler.
            throw new FailedProcessingException(e.getMessage(), e);
        }
    }

    /** Requests a restart if an update was interrupted, whether or not the program caught the exception. */
    void requireWithinBudget() {
        if (overBudget != null) {
            throw overBudget;
        }
    }

    long entries() {
        long entries = 0;
        for (HeapStore store : heapStores) {
            entries += store.entries();
        }
        return entries;
    }

    @Override
    public File baseDir() {
        if (!directory.isDirectory() && !directory.mkdirs() && !directory.isDirectory()) {
            throw new IllegalStateException("cannot create the state directory " + directory);
        }
        return directory;
    }

    @Override
    public void registerStore(StateStore store, StateRestoreCallback callback, CommitCallback checkpoint) {
        if (stores.putIfAbsent(store.name(), store) != null) {
            throw new IllegalArgumentException("store " + store.name() + " is already registered");
        }
        String changelog = changelogFor(store.name());
        if (changelog != null) {
            RecordBatchingStateRestoreCallback batches = StateRestoreCallbackAdapter.adapt(callback);
            if (store instanceof RocksDBTimeOrderedKeyValueBuffer<?, ?> buffer) {
                batches = new JoinBufferRestorer(buffer, batches);
            }
            restorers.put(changelog, new StoreRestorer(store, batches, this::updateHeapUsage));
        }
    }

    @Override
    public StateStore store(String name) {
        return stores.get(name);
    }

    @Override
    public StateStore globalStore(String name) {
        // Topologies with global stores run on Kafka Streams.
        return null;
    }

    @Override
    public String changelogFor(String store) {
        return topology.storeToChangelogTopic().get(store);
    }

    @Override
    public TaskType taskType() {
        return TaskType.ACTIVE;
    }

    @Override
    public void commit() {
        // The changelogs hold the committed state.
    }

    @Override
    public void updateChangelogOffsets(Map<TopicPartition, Long> writtenOffsets) {
        // The worker tracks changelog offsets.
    }

    @Override
    public Map<TopicPartition, Long> changelogOffsets() {
        return Map.of();
    }

    @Override
    public void close() {
        heap.release(reservedBytes);
        reservedBytes = 0;
        Cleanup.runAll(
                stores.values().stream().<Runnable>map(store -> store::close).toList());
    }
}
