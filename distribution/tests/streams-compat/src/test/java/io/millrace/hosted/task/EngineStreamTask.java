package io.millrace.hosted.task;

import io.millrace.compat.Evidence;
import io.millrace.hosted.store.Fields;
import io.millrace.hosted.store.HeapBudget;
import io.millrace.streams.flow.Chunk;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.RecordException;
import java.io.File;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyConfig.TaskConfig;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.internals.StreamsConfigUtils;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.ProcessorStateManager;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.processor.internals.RecordCollector;
import org.apache.kafka.streams.processor.internals.StateDirectory;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;
import org.apache.kafka.streams.processor.internals.metrics.TaskMetrics;
import org.apache.kafka.streams.state.internals.ThreadCache;

/**
 * Replaces the task in Kafka's {@code TopologyTestDriver} with a task of Millrace's engine. It overrides every method
 * through which the driver would initialize or run a processor or a store.
 */
public final class EngineStreamTask extends StreamTask {

    /** The clock of the driver that was created last. */
    private static Time clock = Time.SYSTEM;

    private final TopologyTask task;
    private final RecordCollector producer;
    /** A debug metric that the engine does not have. Tests of late records read it before they check the results. */
    private final Sensor lateness;

    private boolean closed;

    /** Has the parameters of the constructor that it replaces. */
    public EngineStreamTask(
            TaskId id,
            Set<TopicPartition> inputs,
            ProcessorTopology topology,
            Consumer<byte[], byte[]> consumer,
            TaskConfig taskConfig,
            StreamsMetricsImpl metrics,
            StateDirectory directory,
            ThreadCache cache,
            Time time,
            ProcessorStateManager stateManager,
            RecordCollector collector,
            InternalProcessorContext<?, ?> context,
            LogContext logContext,
            boolean processingThreads) {
        super(
                id,
                inputs,
                topology,
                consumer,
                taskConfig,
                metrics,
                directory,
                cache,
                time,
                stateManager,
                collector,
                context,
                logContext,
                processingThreads);
        StreamsConfig config = (StreamsConfig) Fields.get(context, "config").orElseThrow();
        useClock(time);
        producer = collector;
        lateness = TaskMetrics.recordLatenessSensor(Thread.currentThread().getName(), id.toString(), metrics);
        task = new TopologyTask(
                id,
                topology,
                new TopologyTask.SharedResources(
                        config,
                        metrics,
                        new File(
                                config.getString(StreamsConfig.STATE_DIR_CONFIG),
                                config.getString(StreamsConfig.APPLICATION_ID_CONFIG)),
                        new HeapAccount(new HeapBudget(Long.MAX_VALUE)),
                        StreamsConfigUtils.totalCacheSize(config)),
                taskConfig,
                _ -> 1,
                this::send);
        ((Stores) stateManager).owner = this;
    }

    private static void useClock(Time time) {
        clock = time;
    }

    /** Replaces the system clock in {@link TopologyTask}. */
    public static long currentTimeMillis() {
        return clock.milliseconds();
    }

    private void send(String topic, int partition, byte[] key, byte[] value, long timestamp, Iterable<Header> headers) {
        Integer chosen = partition == Output.BY_KEY ? null : partition;
        producer.send(key, value, null, null, new ProducerRecord<>(topic, chosen, timestamp, key, value, headers));
    }

    /** The driver's users expect Kafka's exception type around the cause. */
    private static void translateFailure(Runnable action) {
        try {
            action.run();
        } catch (Failure e) {
            throw e.getCause() instanceof StreamsException cause
                    ? cause
                    : new StreamsException(e.getMessage(), e.getCause());
        } catch (RecordException | IllegalStateException e) {
            throw new StreamsException(e.getMessage(), e.getCause() == null ? e : e.getCause());
        }
    }

    @Override
    public void initializeIfNeeded() {
        producer.initialize();
        translateFailure(task::prepare);
    }

    @Override
    public void completeRestoration(java.util.function.Consumer<Set<TopicPartition>> offsetResetter) {
        translateFailure(() -> task.begin(Map.of()));
    }

    @Override
    public void addRecords(TopicPartition partition, Iterable<ConsumerRecord<byte[], byte[]>> records) {
        InputPartition input = task.inputs().stream()
                .filter(candidate -> candidate.topic().equals(partition.topic()))
                .findFirst()
                .orElseThrow();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            SimpleRecord copy = new SimpleRecord(
                    record.timestamp(),
                    record.key(),
                    record.value(),
                    record.headers().toArray());
            input.add(new Chunk(
                    MemoryRecords.withRecords(record.offset(), Compression.NONE, copy)
                            .records()
                            .iterator(),
                    record.offset() + 1));
        }
        if (input.skipped() > 0 || input.failure().isPresent()) {
            Evidence.engineRan();
        }
        input.failure().ifPresent(failure -> {
            throw failure.getCause() instanceof StreamsException cause ? cause : failure;
        });
    }

    @Override
    public boolean hasRecordsQueued() {
        return !closed && task.inputs().stream().anyMatch(InputPartition::hasHead);
    }

    @Override
    public boolean isProcessable(long now) {
        return true;
    }

    @Override
    public boolean process(long now) {
        long timestamp = task.inputs().stream()
                .filter(InputPartition::hasHead)
                .mapToLong(InputPartition::headTimestamp)
                .min()
                .orElseThrow();
        translateFailure(() -> task.process(1));
        lateness.record((double) (task.context().currentStreamTimeMs() - timestamp), now);
        return true;
    }

    /** The engine does this as part of {@link #process}. */
    @Override
    public boolean maybePunctuateStreamTime() {
        return false;
    }

    @Override
    public boolean maybePunctuateSystemTime() {
        translateFailure(() -> task.tick(currentTimeMillis()));
        return true;
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> prepareCommit(boolean clean) {
        if (!closed) {
            translateFailure(task::flush);
        }
        return Map.of();
    }

    @Override
    public void postCommit(boolean enforceCheckpoint) {
        task.committed();
    }

    @Override
    public void suspend() {
        // The engine has no such state.
    }

    @Override
    public void closeClean() {
        if (!closed) {
            closed = true;
            translateFailure(task::close);
        }
    }

    /** Replaces the driver's state manager, so that tests query the engine's stores. */
    public static final class Stores extends ProcessorStateManager {

        private EngineStreamTask owner;

        /** Has the parameters of the constructor that it replaces. */
        public Stores(
                TaskId id,
                TaskType type,
                boolean exactlyOnce,
                LogContext logContext,
                StateDirectory directory,
                Map<String, String> changelogs,
                Collection<TopicPartition> inputs) {
            super(id, type, exactlyOnce, logContext, directory, changelogs, inputs);
        }

        @Override
        public StateStore store(String name) {
            TaskContext context = owner.task.context();
            // The driver has set a record context for direct updates.
            context.setRecordContext(owner.processorContext().recordContext());
            return context.stateManager().store(name);
        }
    }
}
