package io.millrace.hosted.task;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.Punctuator;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.To;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.AbstractProcessorContext;
import org.apache.kafka.streams.processor.internals.Nodes;
import org.apache.kafka.streams.processor.internals.ProcessorNode;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.processor.internals.RecordCollector;
import org.apache.kafka.streams.processor.internals.StateManager;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.processor.internals.ToInternal;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.internals.ThreadCache;
import org.apache.kafka.streams.state.internals.ThreadCache.DirtyEntryFlushListener;

/** The processor context that a task gives to its processors and stores. */
final class TaskContext extends AbstractProcessorContext<Object, Object> implements RecordCollector.Supplier {

    private final TaskStores stores;
    private final TaskRecordCollector collector;
    private final PunctuationScheduler scheduler;
    private boolean commitRequested;

    TaskContext(
            TaskId id,
            StreamsConfig config,
            StreamsMetricsImpl metrics,
            ThreadCache cache,
            TaskStores stores,
            TaskRecordCollector collector,
            PunctuationScheduler scheduler) {
        super(id, config, metrics, cache);
        this.stores = stores;
        this.collector = collector;
        this.scheduler = scheduler;
    }

    @Override
    protected StateManager stateManager() {
        return stores;
    }

    @Override
    public RecordCollector recordCollector() {
        return collector;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <S extends StateStore> S getStateStore(String name) {
        if (currentNode == null) {
            throw new StreamsException("a processor accessed store " + name
                    + " outside of its own methods; call getStateStore() in init(), and do not share processor"
                    + " instances");
        }
        if (!currentNode.stateStores.contains(name)) {
            throw new StreamsException("processor " + currentNode.name() + " accessed store " + name
                    + ", which is not connected to it; name the store when the "
                    + "processor is added, or return it from stores() of its supplier");
        }
        return (S) Nodes.writable(stores.store(name));
    }

    @Override
    public <K, V> void forward(K key, V value) {
        forward(new Record<>(key, value, recordContext.timestamp(), headers()));
    }

    @Override
    public <K, V> void forward(K key, V value, To to) {
        ToInternal target = new ToInternal(to);
        forward(
                new Record<>(
                        key, value, target.hasTimestamp() ? target.timestamp() : recordContext.timestamp(), headers()),
                target.child());
    }

    @Override
    public <K, V> void forward(FixedKeyRecord<K, V> record) {
        forward(new Record<>(record.key(), record.value(), record.timestamp(), record.headers()));
    }

    @Override
    public <K, V> void forward(FixedKeyRecord<K, V> record, String child) {
        forward(new Record<>(record.key(), record.value(), record.timestamp(), record.headers()), child);
    }

    @Override
    public <K, V> void forward(Record<K, V> record) {
        forward(record, null);
    }

    @Override
    public <K, V> void forward(Record<K, V> record, String child) {
        ProcessorNode<?, ?, ?, ?> parent = currentNode;
        if (parent == null) {
            throw new StreamsException(
                    "a processor forwarded a record outside of its own methods; its supplier must return a new"
                            + " instance on each call");
        }
        ProcessorRecordContext previous = recordContext;
        try {
            if (previous != null
                    && (record.timestamp() != previous.timestamp() || record.headers() != previous.headers())) {
                recordContext = new ProcessorRecordContext(
                        record.timestamp(),
                        previous.offset(),
                        previous.partition(),
                        previous.topic(),
                        record.headers(),
                        previous.sourceRawKey(),
                        previous.sourceRawValue());
            }
            if (child == null) {
                List<? extends ProcessorNode<?, ?, ?, ?>> children = parent.children();
                for (int i = 0; i < children.size(); i++) {
                    process(children.get(i), record);
                }
            } else {
                ProcessorNode<?, ?, ?, ?> childNode = Nodes.child(parent, child);
                if (childNode == null) {
                    throw new StreamsException("processor " + parent.name() + " forwarded a record to " + child
                            + ", which is not one of its child nodes");
                }
                process(childNode, record);
            }
        } finally {
            recordContext = previous;
            currentNode = parent;
        }
    }

    @SuppressWarnings("unchecked")
    private <K, V> void process(ProcessorNode<?, ?, ?, ?> node, Record<K, V> record) {
        currentNode = node;
        ((ProcessorNode<K, V, ?, ?>) node).process(record);
    }

    @Override
    public void commit() {
        commitRequested = true;
    }

    boolean wantsCommit() {
        return commitRequested;
    }

    void committed() {
        commitRequested = false;
        processorMetadata().setNeedsCommit(false);
    }

    @Override
    public Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback) {
        return scheduler.add(currentNode, interval, type, callback);
    }

    @Override
    public Cancellable schedule(Instant startTime, Duration interval, PunctuationType type, Punctuator callback) {
        return scheduler.add(currentNode, startTime, interval, type, callback);
    }

    @Override
    public long currentStreamTimeMs() {
        return scheduler.streamTime();
    }

    @Override
    public void logChange(String store, Bytes key, byte[] value, long timestamp, Headers headers, Position position) {
        stores.log(store, key.get(), value, timestamp, headers);
    }

    @Override
    public void registerCacheFlushListener(String namespace, DirtyEntryFlushListener listener) {
        cache().addDirtyEntryFlushListener(namespace, listener);
    }

    @Override
    public void transitionToActive(StreamTask task, RecordCollector recordCollector, ThreadCache newCache) {
        throw new UnsupportedOperationException("tasks are always active");
    }

    @Override
    public void transitionToStandby(ThreadCache newCache) {
        throw new UnsupportedOperationException("standby tasks are not supported");
    }
}
