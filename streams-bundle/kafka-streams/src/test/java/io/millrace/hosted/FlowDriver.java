package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.store.HeapBudget;
import io.millrace.hosted.task.Failure;
import io.millrace.hosted.task.TopologyFlow;
import io.millrace.streams.flow.AnotherLifeException;
import io.millrace.streams.flow.Chunk;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Layout;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.Tasks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;

/**
 * Runs a topology's real tasks on the calling thread, over in-memory topics. A {@link #crash} loses uncommitted work.
 */
final class FlowDriver implements AutoCloseable {

    private Flow flow;
    private Layout layout;
    private final Map<String, Integer> partitionCounts = new HashMap<>();
    private final Map<TopicPartition, List<SimpleRecord>> topics = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final Map<TopicPartition, String> metadata = new HashMap<>();
    private final Map<TopicPartition, Long> deliveredOffsets = new HashMap<>();
    private final List<Sent> uncommitted = new ArrayList<>();
    private final List<Task> tasks = new ArrayList<>();
    private final List<String> closeFailures = new ArrayList<>();
    private final Output output = new Output() {
        @Override
        public void send(
                String topic, int partition, byte[] key, byte[] value, long timestamp, Iterable<Header> headers) {
            FlowDriver.this.send(topic, partition, key, value, timestamp, headers);
        }

        @Override
        public int partitionCount(String topic) {
            return Math.max(1, count(topic));
        }
    };
    private final DriverCheckpoints checkpoints = new DriverCheckpoints();
    private final TestDriverOrder order = new TestDriverOrder();
    /** The appends that {@link #order} does not know yet. */
    private final List<Sent> appended = new ArrayList<>();

    private Tasks attempt;

    private record Sent(TopicPartition to, SimpleRecord record) {}

    /**
     * @param inputs    the partition count of each source topic
     * @param heapBytes the heap budget for state
     */
    FlowDriver(Supplier<Topology> program, Settings settings, Map<String, Integer> inputs, long heapBytes)
            throws ReflectiveOperationException {
        partitionCounts.putAll(inputs);
        StreamsConfig config = new StreamsConfig(settings.properties());
        Shape shape = Shape.of(program.get(), config);
        flow = new TopologyFlow(
                config, shape.builder(), shape.kept(), new HeapBudget(heapBytes), new TopologyFlow.Source() {
                    @Override
                    public long clear() {
                        return settings.forget();
                    }

                    @Override
                    public PluginScope scope() {
                        return PluginScope.of(FlowDriver.class.getClassLoader());
                    }

                    @Override
                    public InternalTopologyBuilder builder() {
                        try {
                            return Shape.builder(program.get()).rewriteTopology(config);
                        } catch (ReflectiveOperationException e) {
                            throw new IllegalStateException(e);
                        }
                    }

                    @Override
                    public Optional<String> waitReason(
                            InternalTopologyBuilder topology, Function<String, OptionalInt> partitions) {
                        return shape.among(topology).lacks(partitions);
                    }
                });
        start();
    }

    /**
     * Commits, then creates, expands or deletes source topics, and restarts. A partition count of 0 deletes a topic.
     */
    void changeTopics(Map<String, Integer> inputs) {
        commit();
        partitionCounts.putAll(inputs);
        partitionCounts.values().removeIf(partitions -> partitions == 0);
        topics.keySet().removeIf(partition -> inputs.getOrDefault(partition.topic(), 1) == 0);
        positions.keySet().removeIf(partition -> inputs.getOrDefault(partition.topic(), 1) == 0);
        crash();
    }

    /** Describes what the flow is waiting for. Returns an empty string if it is running. */
    String waitReason() {
        return flow.lacks(topic -> partitionCounts.containsKey(topic)
                        ? OptionalInt.of(partitionCounts.get(topic))
                        : OptionalInt.empty())
                .orElse("");
    }

    private int count(String topic) {
        return partitionCounts.getOrDefault(topic, 0);
    }

    /** As on a node, tasks are told only of the topics that the job reads or owns. */
    private int readOrInternalCount(String topic) {
        return flow.parts().stream()
                        .anyMatch(part -> part.sources().contains(topic)
                                || part.changelogs().contains(topic))
                ? count(topic)
                : 0;
    }

    private void start() {
        flow = flow.among(flow.pattern()
                .map(pattern ->
                        partitionCounts.keySet().stream().filter(pattern).collect(Collectors.toSet()))
                .orElse(Set.of()));
        if (!waitReason().isEmpty()) {
            attempt = (_, _, _, _) -> null;
            return;
        }
        layout = flow.layout(this::count);
        layout.topics().forEach(topic -> partitionCounts.put(topic.name(), topic.partitions()));
        attempt = flow.begin(this::count);
        for (int part = 0; part < layout.tasks().size(); part++) {
            for (int partition = 0; partition < layout.tasks().get(part); partition++) {
                Task task = attempt.make(part, partition, this::readOrInternalCount, output);
                checkpoints.prepare(task);
                for (String changelog : task.changelogs()) {
                    TopicPartition from = new TopicPartition(changelog, partition);
                    long limit = flow.parts().get(part).sources().contains(changelog)
                            ? positions.getOrDefault(from, 0L)
                            : Long.MAX_VALUE;
                    for (Record record : records(from, checkpoints.replayFrom(task, from))) {
                        if (record.offset() < limit) {
                            task.restore(changelog, record);
                        }
                    }
                }
                task.begin(metadata);
                for (InputPartition input : task.inputs()) {
                    TopicPartition topicPartition = new TopicPartition(input.topic(), input.partition());
                    deliveredOffsets.put(topicPartition, positions.getOrDefault(topicPartition, 0L));
                    input.start(
                            positions.getOrDefault(topicPartition, 0L),
                            () -> order.peek() != null
                                    || deliveredOffsets.get(topicPartition)
                                            >= log(topicPartition).size(),
                            () -> log(topicPartition).size(),
                            () -> true);
                }
                tasks.add(task);
            }
        }
    }

    private List<SimpleRecord> log(TopicPartition partition) {
        return topics.computeIfAbsent(partition, _ -> new ArrayList<>());
    }

    private Iterable<Record> records(TopicPartition partition, long from) {
        List<SimpleRecord> log = log(partition);
        return MemoryRecords.withRecords(
                        from,
                        Compression.NONE,
                        log.subList((int) from, log.size()).toArray(SimpleRecord[]::new))
                .records();
    }

    private void send(String topic, int partition, byte[] key, byte[] value, long timestamp, Iterable<Header> headers) {
        uncommitted.add(new Sent(
                partitionFor(topic, partition, key),
                new SimpleRecord(
                        timestamp, key, value, Utils.toList(headers.iterator()).toArray(Header[]::new))));
    }

    private TopicPartition partitionFor(String topic, int partition, byte[] key) {
        int count = Math.max(1, count(topic));
        return new TopicPartition(
                topic,
                partition != Output.BY_KEY
                        ? partition
                        : key == null ? 0 : BuiltInPartitioner.partitionForKey(key, count));
    }

    /** Appends a record to an input topic. */
    void feed(String topic, byte[] key, byte[] value, long timestamp, Header... headers) {
        append(new Sent(partitionFor(topic, Output.BY_KEY, key), new SimpleRecord(timestamp, key, value, headers)));
    }

    private void append(Sent sent) {
        log(sent.to()).add(sent.record());
        appended.add(sent);
    }

    /** Like {@link #drain}, but takes equal timestamps in the order of Kafka's TopologyTestDriver. Use only one of the two. */
    void drainInTestDriverOrder() {
        while (true) {
            appended.stream()
                    .filter(sent -> deliveredOffsets.containsKey(sent.to()))
                    .forEach(sent -> order.add(sent.to(), sent.record().timestamp()));
            appended.clear();
            if (order.peek() == null) {
                return;
            }
            try {
                processNextOf(order.peek());
                commit();
                order.remove();
            } catch (AnotherLifeException e) {
                crash();
            }
        }
    }

    private void processNextOf(TopicPartition partition) {
        long offset = deliveredOffsets.get(partition);
        deliveredOffsets.put(partition, offset + 1);
        for (Task task : tasks) {
            for (InputPartition input : task.inputs()) {
                if (partition.equals(new TopicPartition(input.topic(), input.partition()))) {
                    Record next = records(partition, offset).iterator().next();
                    input.add(new Chunk(List.of(next).iterator(), offset + 1));
                    assertThat(task.process(1)).as("records processed").isEqualTo(1);
                }
            }
        }
    }

    /** Processes all input in timestamp order and commits after each record. The first of equal timestamps wins. */
    void drain() {
        while (true) {
            deliver();
            Task oldest = null;
            long time = Long.MAX_VALUE;
            for (Task task : tasks) {
                for (InputPartition input : task.inputs()) {
                    if (input.hasHead() && input.headTimestamp() < time) {
                        time = input.headTimestamp();
                        oldest = task;
                    }
                }
            }
            if (oldest == null) {
                return;
            }
            try {
                oldest.process(1);
                commit();
            } catch (AnotherLifeException e) {
                crash();
            }
        }
    }

    /** Processes the input committed so far, without committing. */
    void process() {
        deliver();
        tasks.forEach(task -> task.process(Integer.MAX_VALUE));
    }

    private void deliver() {
        for (Task task : tasks) {
            for (InputPartition input : task.inputs()) {
                TopicPartition topicPartition = new TopicPartition(input.topic(), input.partition());
                long from = deliveredOffsets.get(topicPartition);
                if (from < log(topicPartition).size()) {
                    deliveredOffsets.put(
                            topicPartition, (long) log(topicPartition).size());
                    input.add(new Chunk(
                            records(topicPartition, from).iterator(),
                            log(topicPartition).size()));
                }
                input.failure().ifPresent(failure -> {
                    throw failure;
                });
            }
        }
    }

    /** Commits the output, the state changes and the input offsets atomically. */
    void commit() {
        tasks.forEach(Task::flush);
        uncommitted.forEach(this::append);
        uncommitted.clear();
        for (Task task : tasks) {
            for (InputPartition input : task.inputs()) {
                TopicPartition topicPartition = new TopicPartition(input.topic(), input.partition());
                positions.put(topicPartition, input.position());
                metadata.put(topicPartition, input.metadata());
            }
            task.committed();
        }
    }

    /** Commits, and writes a checkpoint of each store below the directory. Later restarts load them. */
    void checkpoint(Path directory) {
        commit();
        for (Task task : tasks) {
            checkpoints.save(
                    task,
                    directory,
                    changelog -> positions.getOrDefault(
                            changelog, (long) log(changelog).size()));
        }
    }

    DriverCheckpoints checkpoints() {
        return checkpoints;
    }

    /** Advances the wall clock to the given time in epoch milliseconds. */
    void tick(long now) {
        tasks.forEach(task -> task.tick(now));
    }

    /** Discards all uncommitted work and restarts from the last commit. */
    void crash() {
        close();
        uncommitted.clear();
        start();
    }

    /** Returns the committed records of a topic, ordered by partition. */
    List<SimpleRecord> read(String topic) {
        return topics.keySet().stream()
                .filter(partition -> partition.topic().equals(topic))
                .sorted(Comparator.comparingInt(TopicPartition::partition))
                .flatMap(partition -> log(partition).stream())
                .toList();
    }

    Set<String> writtenTopics() {
        return topics.keySet().stream()
                .filter(partition -> !log(partition).isEmpty())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    List<SimpleRecord> read(String topic, int partition) {
        return List.copyOf(log(new TopicPartition(topic, partition)));
    }

    Optional<String> query(String store, String key) {
        return tasks.stream()
                .map(task -> task.ask(store, key))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns the messages of tasks that failed to close, which a worker would log. */
    List<String> closeFailures() {
        return List.copyOf(closeFailures);
    }

    long dropped() {
        return tasks.stream().mapToLong(Task::dropped).sum();
    }

    @Override
    public void close() {
        for (Task task : tasks) {
            try {
                task.close();
            } catch (Failure e) {
                closeFailures.add(e.getMessage());
            }
        }
        tasks.clear();
        attempt.close();
    }
}
