package org.apache.kafka.streams.processor.internals;

import io.millrace.hosted.store.DuplicateSequence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.internals.StreamsConfigUtils;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;
import org.apache.kafka.streams.state.internals.ThreadCache;

/**
 * Runs Kafka Streams' own tasks over in-memory topics. Unlike {@code TopologyTestDriver}, it has one task per
 * sub-topology and partition, and can restart them from their changelogs and committed offsets.
 */
public final class StreamTaskDriver implements AutoCloseable {

    /** The partition count of every topic. */
    public static final int PARTITIONS = 2;

    private static final LogContext LOG_CONTEXT = new LogContext();

    private final Supplier<InternalTopologyBuilder> builders;
    private final StreamsConfig config;
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> topics = new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    private final List<StreamTask> tasks = new ArrayList<>();
    private final MockProducer<byte[], byte[]> producer =
            new MockProducer<>(Cluster.empty(), true, null, new ByteArraySerializer(), new ByteArraySerializer()) {
                @Override
                public List<PartitionInfo> partitionsFor(String topic) {
                    return IntStream.range(0, PARTITIONS)
                            .mapToObj(partition -> new PartitionInfo(topic, partition, null, null, null))
                            .toList();
                }

                @Override
                public void close() {
                    // It outlives the tasks.
                }
            };
    private Metrics metrics;
    private StateDirectory directory;

    /**
     * @param builders returns a new builder that is ready to build
     * @param config   must have {@code max.task.idle.ms=-1} and no transactions
     */
    public StreamTaskDriver(Supplier<InternalTopologyBuilder> builders, StreamsConfig config) {
        this.builders = builders;
        this.config = config;
        start();
    }

    private void start() {
        InternalTopologyBuilder builder = builders.get();
        builder.buildTopology();
        metrics = new Metrics();
        directory = new StateDirectory(config, Time.SYSTEM, true, false);
        StreamsMetricsImpl streamsMetrics = new StreamsMetricsImpl(metrics, "driver", Time.SYSTEM);
        for (TopologyMetadata.Subtopology subtopology :
                builder.subtopologyToTopicsInfo().keySet()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                tasks.add(startTask(builder, new TaskId(subtopology.nodeGroupId, partition), streamsMetrics));
            }
        }
    }

    private StreamTask startTask(InternalTopologyBuilder builder, TaskId id, StreamsMetricsImpl streamsMetrics) {
        ProcessorTopology topology = builder.buildSubtopology(id.subtopology());
        Set<TopicPartition> inputs = topology.sourceTopics().stream()
                .map(topic -> new TopicPartition(topic, id.partition()))
                .collect(Collectors.toSet());
        MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");
        consumer.assign(inputs);
        consumer.commitSync(committed);
        ProcessorStateManager state = new ProcessorStateManager(
                id, Task.TaskType.ACTIVE, false, LOG_CONTEXT, directory, topology.storeToChangelogTopic(), inputs);
        ThreadCache cache = new ThreadCache(LOG_CONTEXT, StreamsConfigUtils.totalCacheSize(config), streamsMetrics);
        StreamsProducer streamsProducer =
                new StreamsProducer(producer, StreamsConfigUtils.processingMode(config), Time.SYSTEM, LOG_CONTEXT);
        StreamTask task = new StreamTask(
                id,
                inputs,
                topology,
                consumer,
                builder.topologyConfigs().getTaskConfig(),
                streamsMetrics,
                directory,
                cache,
                Time.SYSTEM,
                state,
                new RecordCollectorImpl(
                        LOG_CONTEXT,
                        id,
                        streamsProducer,
                        config.productionExceptionHandler(),
                        streamsMetrics,
                        topology),
                new ProcessorContextImpl(id, config, state, streamsMetrics, cache),
                LOG_CONTEXT,
                false);
        task.initializeIfNeeded();
        for (TopicPartition changelog : state.changelogPartitions()) {
            state.restore(state.storeMetadata(changelog), log(changelog), OptionalLong.empty());
            keepRestoredDuplicates(
                    state.storeMetadata(changelog).store(), log(changelog).size());
        }
        task.completeRestoration(_ -> {});
        inputs.forEach(input -> task.updateNextOffsets(input, new OffsetAndMetadata(position(input))));
        return task;
    }

    /**
     * After a restart, Kafka numbers a window store's duplicates from 0 again, so a join can lose a restored record to a
     * new one with the same key and timestamp. No number in use exceeds the count of changelog records.
     */
    private static void keepRestoredDuplicates(StateStore store, int changelogRecords) {
        DuplicateSequence.of(store).ifPresent(sequence -> {
            sequence.observe(changelogRecords);
            sequence.apply();
        });
    }

    private int position(TopicPartition input) {
        return committed.containsKey(input) ? (int) committed.get(input).offset() : 0;
    }

    public List<ConsumerRecord<byte[], byte[]>> read(String topic, int partition) {
        return List.copyOf(log(new TopicPartition(topic, partition)));
    }

    private List<ConsumerRecord<byte[], byte[]>> log(TopicPartition partition) {
        return topics.computeIfAbsent(partition, _ -> new ArrayList<>());
    }

    /** Appends a record to a topic. */
    public void feed(String topic, byte[] key, byte[] value, long timestamp, Header... headers) {
        append(new ProducerRecord<>(topic, null, timestamp, key, value, new RecordHeaders(headers)));
    }

    private void append(ProducerRecord<byte[], byte[]> record) {
        int byKey = record.key() == null ? 0 : BuiltInPartitioner.partitionForKey(record.key(), PARTITIONS);
        TopicPartition target =
                new TopicPartition(record.topic(), Objects.requireNonNullElse(record.partition(), byKey));
        log(target)
                .add(new ConsumerRecord<>(
                        target.topic(),
                        target.partition(),
                        log(target).size(),
                        Objects.requireNonNullElse(record.timestamp(), 0L),
                        TimestampType.CREATE_TIME,
                        -1,
                        -1,
                        record.key(),
                        record.value(),
                        new RecordHeaders(record.headers().toArray()),
                        Optional.empty()));
    }

    /** Processes all input in timestamp order, and commits after each record. The first of equal timestamps wins. */
    public void drain() {
        while (true) {
            StreamTask owner = null;
            ConsumerRecord<byte[], byte[]> oldest = null;
            for (StreamTask task : tasks) {
                for (String topic : task.topology.sourceTopics()) {
                    TopicPartition input = new TopicPartition(topic, task.id().partition());
                    int position = position(input);
                    if (position < log(input).size()
                            && (oldest == null || log(input).get(position).timestamp() < oldest.timestamp())) {
                        oldest = log(input).get(position);
                        owner = task;
                    }
                }
            }
            if (oldest == null) {
                return;
            }
            processAndCommit(owner, oldest);
        }
    }

    private void processAndCommit(StreamTask task, ConsumerRecord<byte[], byte[]> record) {
        TopicPartition input = new TopicPartition(record.topic(), record.partition());
        task.addRecords(input, List.of(record));
        task.updateNextOffsets(input, new OffsetAndMetadata(record.offset() + 1));
        task.process(0);
        task.maybePunctuateStreamTime();
        committed.putAll(task.prepareCommit(true));
        task.postCommit(false);
        producer.history().forEach(this::append);
        producer.clear();
    }

    /** Deletes the local state and restarts, as when all tasks move to another instance. */
    public void restart() {
        close();
        start();
    }

    @Override
    public void close() {
        for (StreamTask task : tasks) {
            task.suspend();
            task.closeDirty();
        }
        tasks.clear();
        directory.clean();
        metrics.close();
    }
}
