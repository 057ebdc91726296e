package io.millrace.hosted.query;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader.Isolation;
import io.millrace.hosted.task.TaskView;
import io.millrace.streams.flow.RunningTask;
import java.lang.reflect.Constructor;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.LagInfo;
import org.apache.kafka.streams.TaskMetadata;
import org.apache.kafka.streams.ThreadMetadata;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.TaskMetadataImpl;
import org.apache.kafka.streams.processor.internals.ThreadMetadataImpl;

/** Describes the tasks on Millrace's engine as Kafka Streams describes its own. */
public record TaskReports(List<RunningTask> tasks, LocalLogs logs) {

    /** Returns the metrics of tasks, processors and stores. The engine has no Kafka clients to report on. */
    public Map<MetricName, Metric> metrics() {
        Map<MetricName, Metric> metrics = new LinkedHashMap<>();
        tasks.forEach(task -> metrics.putAll(new TaskView(task.task()).metrics()));
        return Collections.unmodifiableMap(metrics);
    }

    public Set<ThreadMetadata> threads() {
        return tasks.stream()
                .collect(Collectors.groupingBy(
                        RunningTask::thread, Collectors.mapping(this::describe, Collectors.toSet())))
                .entrySet()
                .stream()
                .map(thread ->
                        new ThreadMetadataImpl(thread.getKey(), "RUNNING", "", "", "", "", thread.getValue(), Set.of()))
                .collect(Collectors.toSet());
    }

    /** The committed offsets are -1, which stands for unknown. */
    private TaskMetadata describe(RunningTask task) {
        Map<TopicPartition, Long> committed = new HashMap<>();
        Map<TopicPartition, Long> ends = new HashMap<>();
        task.task().inputs().forEach(input -> {
            TopicPartition partition = new TopicPartition(input.topic(), input.partition());
            committed.put(partition, -1L);
            ends.put(partition, endOffset(input.topic(), input.partition()));
        });
        return new TaskMetadataImpl(new TaskView(task.task()).id(), ends.keySet(), committed, ends, Optional.empty());
    }

    private long endOffset(String topic, int partition) {
        return logs.reader(topic, partition)
                .map(reader -> reader.endOffset(Isolation.READ_UNCOMMITTED))
                .orElse(-1L);
    }

    /** A running task is at the end of its changelogs. */
    public Map<String, Map<Integer, LagInfo>> lags(InternalTopologyBuilder topology) {
        Map<String, Map<Integer, LagInfo>> lags = new TreeMap<>();
        for (RunningTask task : tasks) {
            int partition = task.task().partition();
            for (String changelog : task.task().changelogs()) {
                lags.computeIfAbsent(topology.storeForChangelogTopic(changelog), _ -> new TreeMap<>())
                        .put(partition, noLag(endOffset(changelog, partition)));
            }
        }
        return Collections.unmodifiableMap(lags);
    }

    private static LagInfo noLag(long offset) {
        try {
            Constructor<LagInfo> constructor = LagInfo.class.getDeclaredConstructor(long.class, long.class);
            constructor.setAccessible(true);
            return constructor.newInstance(offset, offset);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of Kafka Streams", e);
        }
    }
}
