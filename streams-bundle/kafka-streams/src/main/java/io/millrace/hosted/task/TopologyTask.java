package io.millrace.hosted.task;

import io.millrace.streams.flow.AnotherLifeException;
import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.RecordException;
import io.millrace.streams.flow.StoreCheckpoint;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.UnusableCheckpointException;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyConfig.TaskConfig;
import org.apache.kafka.streams.errors.internals.FailedProcessingException;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.Punctuator;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.ProcessorMetadata;
import org.apache.kafka.streams.processor.internals.ProcessorNode;
import org.apache.kafka.streams.processor.internals.ProcessorNodePunctuator;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.processor.internals.SourceNode;
import org.apache.kafka.streams.processor.internals.TopicPartitionMetadata;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;
import org.apache.kafka.streams.processor.internals.metrics.TaskMetrics;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.internals.ThreadCache;

/** A stream task that runs the processors of a Kafka Streams sub-topology with Millrace's processor context. */
final class TopologyTask implements Task, ProcessorNodePunctuator {

    /**
     * The resources that all tasks of one attempt share.
     *
     * @param cacheBytes the record cache size per task, for Kafka Streams' own stores
     */
    record SharedResources(
            StreamsConfig config, StreamsMetricsImpl metrics, File state, HeapAccount heap, long cacheBytes) {}

    private final int partition;
    private final boolean cachingEnabled;
    private final ProcessorTopology topology;
    private final TaskConfig config;
    private final PunctuationScheduler scheduler = new PunctuationScheduler();
    private final TaskStores stores;
    private final TaskRecordCollector collector;
    private final TaskContext context;
    private final Metric dropped;
    private final List<TopicInput> inputs = new ArrayList<>();
    private final List<ProcessorNode<?, ?, ?, ?>> initializedNodes = new ArrayList<>();
    private long processed;
    private BooleanSupplier paused = () -> false;
    /** Read by the workers of other tasks. */
    private volatile boolean readFromStart;

    TopologyTask(
            TaskId id,
            ProcessorTopology topology,
            SharedResources shared,
            TaskConfig config,
            ToIntFunction<String> partitions,
            Output output) {
        this.partition = id.partition();
        this.cachingEnabled = shared.cacheBytes() > 0;
        this.topology = topology;
        this.config = config;
        Sensor sensor =
                TaskMetrics.droppedRecordsSensor(Thread.currentThread().getName(), id.toString(), shared.metrics());
        this.dropped = shared.metrics().metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("dropped-records-total")
                        && id.toString().equals(metric.getKey().tags().get("task-id")))
                .findFirst()
                .orElseThrow()
                .getValue();
        this.stores =
                new TaskStores(partition, new File(shared.state(), id.toString()), shared.heap(), topology, output);
        this.collector = new TaskRecordCollector(
                id, output, partitions, shared.config().productionExceptionHandler(), sensor, scheduler);
        this.context = new TaskContext(
                id,
                shared.config(),
                shared.metrics(),
                new ThreadCache(new LogContext(), shared.cacheBytes(), shared.metrics()),
                stores,
                collector,
                scheduler);
        for (String topic : topology.sourceTopics()) {
            if (partition < partitions.applyAsInt(topic)) {
                inputs.add(new TopicInput(topic, partition, this, topology.source(topic), config, sensor));
            }
        }
    }

    @Override
    public int partition() {
        return partition;
    }

    @Override
    public List<? extends InputPartition> inputs() {
        return inputs;
    }

    void pauseWhile(BooleanSupplier condition) {
        paused = condition;
    }

    TaskContext context() {
        return context;
    }

    ProcessorMetadata metadata() {
        return context.processorMetadata();
    }

    @Override
    public void prepare() {
        prepare(_ -> Optional.empty());
    }

    @Override
    public void prepare(Function<String, Optional<StoreCheckpoint>> checkpoints) {
        try {
            runWrapped(() -> stores.open(context, cachingEnabled, checkpoints));
        } finally {
            stores.requireWithinBudget();
        }
    }

    @Override
    public Map<String, CheckpointedStore> checkpointedStores() {
        return stores.checkpointedStores();
    }

    /** Wraps a failure so that its message includes the cause, which is where Kafka's exceptions describe the fix. */
    private static void runWrapped(Runnable action) {
        try {
            action.run();
        } catch (AnotherLifeException | UnusableCheckpointException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new Failure(e);
        }
    }

    @Override
    public Set<String> changelogs() {
        return stores.changelogs();
    }

    @Override
    public void restore(String changelog, Record record) {
        stores.restore(changelog, record);
    }

    @Override
    public void begin(Map<TopicPartition, String> metadata) {
        try {
            runWrapped(() -> open(metadata));
        } finally {
            stores.requireWithinBudget();
        }
    }

    private void open(Map<TopicPartition, String> metadata) {
        stores.finishRestore();
        scheduler.now(System.currentTimeMillis());
        ProcessorMetadata restored = new ProcessorMetadata();
        for (TopicInput input : inputs) {
            String text = metadata.get(new TopicPartition(input.topic(), partition));
            if (text != null && !text.isEmpty()) {
                TopicPartitionMetadata committed = TopicPartitionMetadata.decode(text);
                input.partitionTime(committed.partitionTime());
                scheduler.observe(committed.partitionTime());
                restored.update(committed.processorMetadata());
            }
        }
        context.setProcessorMetadata(restored);
        for (ProcessorNode<?, ?, ?, ?> node : topology.processors()) {
            enter(node, new ProcessorRecordContext(scheduler.now(), -1, -1, null, new RecordHeaders()));
            try {
                init(node);
                initializedNodes.add(node);
            } finally {
                leave();
            }
        }
        context.initialize();
    }

    @SuppressWarnings("unchecked")
    private void init(ProcessorNode<?, ?, ?, ?> node) {
        ((ProcessorNode<Object, Object, Object, Object>) node).init(context, config.processingExceptionHandler);
    }

    private void enter(ProcessorNode<?, ?, ?, ?> node, ProcessorRecordContext record) {
        context.setCurrentNode(node);
        context.setRecordContext(record);
        context.setSystemTimeMs(scheduler.now());
    }

    private void leave() {
        context.setCurrentNode(null);
        context.setRecordContext(null);
    }

    /** Processes records in timestamp order. Stops when an input has no buffered record but is not caught up. */
    @Override
    public int process(int max) {
        try {
            return paused.getAsBoolean() ? 0 : processRecords(max);
        } finally {
            stores.requireWithinBudget();
        }
    }

    private int processRecords(int max) {
        int done = 0;
        while (done < max) {
            TopicInput input = nextInput();
            if (input == null) {
                break;
            }
            input.processHead();
            scheduler.punctuateStreamTime(this);
            done++;
        }
        processed += done;
        return done;
    }

    private TopicInput nextInput() {
        TopicInput chosen = null;
        for (int i = 0; i < inputs.size(); i++) {
            TopicInput input = inputs.get(i);
            if (input.hasHead() && (chosen == null || input.headTimestamp() < chosen.headTimestamp())) {
                chosen = input;
            }
        }
        // The check may need a request to another node, so it is made only if a record is waiting.
        for (int i = 0; chosen != null && i < inputs.size(); i++) {
            if (!inputs.get(i).hasHead() && !inputs.get(i).isCaughtUp()) {
                return null;
            }
        }
        return chosen;
    }

    void process(SourceNode<?, ?> source, Object key, Object value, ProcessorRecordContext record) {
        scheduler.observe(record.timestamp());
        enter(source, record);
        try {
            context.forward(new org.apache.kafka.streams.processor.api.Record<>(
                    key, value, record.timestamp(), record.headers()));
        } finally {
            leave();
        }
    }

    @Override
    public void punctuate(ProcessorNode<?, ?, ?, ?> node, long timestamp, PunctuationType type, Punctuator punctuator) {
        enter(node, new ProcessorRecordContext(timestamp, -1, -1, null, new RecordHeaders()));
        try {
            punctuator.punctuate(timestamp);
        } catch (FailedProcessingException e) {
            throw new IllegalStateException(punctuationFailure(node, timestamp, e.getCause()), e.getCause());
        } catch (Exception e) {
            if (!collector.shouldResume(config.processingExceptionHandler, e, node.name(), context)) {
                throw new IllegalStateException(punctuationFailure(node, timestamp, e), e);
            }
        } finally {
            leave();
        }
    }

    private static String punctuationFailure(ProcessorNode<?, ?, ?, ?> node, long timestamp, Throwable e) {
        return "processor " + node.name() + ", punctuator at time " + timestamp + ": " + Failure.line(e);
    }

    @Override
    public boolean tick(long now) {
        scheduler.now(now);
        try {
            return !paused.getAsBoolean() && scheduler.punctuateWallClockTime(this);
        } finally {
            stores.requireWithinBudget();
        }
    }

    @Override
    public long nextTick() {
        return scheduler.minWallClockInterval() == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : scheduler.now() + scheduler.minWallClockInterval();
    }

    @Override
    public boolean wantsCommit() {
        return context.wantsCommit();
    }

    @Override
    public void flush() {
        try {
            stores.flush();
        } catch (FailedProcessingException e) {
            throw new RecordException(
                    "processor " + e.failedProcessorNodeName() + ", while flushing the record cache: "
                            + Failure.line(e.getCause()),
                    e.getCause());
        } finally {
            stores.requireWithinBudget();
        }
    }

    /** Also checks whether this commit covers all input that existed when the task started. */
    @Override
    public void committed() {
        context.committed();
        inputs.forEach(TopicInput::committed);
        readFromStart = readFromStart || inputs.stream().allMatch(InputPartition::isReadFromStart);
    }

    @Override
    public boolean isReadFromStart() {
        return readFromStart;
    }

    @Override
    public long processed() {
        return processed;
    }

    /** Always 0, because Kafka Streams counts late records as dropped. */
    @Override
    public long late() {
        return 0;
    }

    @Override
    public long dropped() {
        return ((Double) dropped.metricValue()).longValue();
    }

    @Override
    public long stateEntries() {
        long entries = stores.entries();
        for (StateStore store : topology.stateStores()) {
            entries += store instanceof KeyValueStore<?, ?> keyed && stores.store(store.name()) == store
                    ? keyed.approximateNumEntries()
                    : 0;
        }
        return entries;
    }

    @Override
    public Optional<String> ask(String store, String key) {
        StateStore queried = stores.store(store);
        return queried == null ? Optional.empty() : StoreQueryResult.of(queried, key);
    }

    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>();
        initializedNodes.forEach(node -> steps.add(() -> close(node)));
        initializedNodes.clear();
        steps.add(stores::close);
        Cleanup.runAll(steps);
    }

    private void close(ProcessorNode<?, ?, ?, ?> node) {
        context.setCurrentNode(node);
        try {
            node.close();
        } finally {
            leave();
        }
    }
}
