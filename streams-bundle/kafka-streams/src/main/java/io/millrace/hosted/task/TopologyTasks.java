package io.millrace.hosted.task;

import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.Tasks;
import java.io.File;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.internals.StreamsConfigUtils;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;

/** Creates the tasks for one attempt of a topology, and owns its metrics. */
final class TopologyTasks implements Tasks {

    private final List<Integer> nodeGroupIds;
    private final TopologyFlow.Source source;
    private final InternalTopologyBuilder builder;
    private final Metrics metrics;
    private final TopologyTask.SharedResources shared;

    /**
     * @param builder      a builder that is ready to build
     * @param nodeGroupIds the Kafka Streams id of each sub-topology
     */
    TopologyTasks(
            StreamsConfig config,
            InternalTopologyBuilder builder,
            TopologyFlow.Source source,
            List<Integer> nodeGroupIds,
            int tasks,
            HeapAccount heap) {
        this.nodeGroupIds = nodeGroupIds;
        this.source = source;
        this.builder = builder;
        String job = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        this.metrics = new Metrics(new MetricConfig().recordLevel(Sensor.RecordingLevel.INFO));
        StreamsMetricsImpl streamsMetrics = new StreamsMetricsImpl(metrics, job, Time.SYSTEM);
        this.shared = new TopologyTask.SharedResources(
                config,
                streamsMetrics,
                new File(config.getString(StreamsConfig.STATE_DIR_CONFIG), job),
                heap,
                StreamsConfigUtils.totalCacheSize(config) / Math.max(1, tasks));
        builder.buildTopology();
    }

    @Override
    public Task make(int part, int partition, ToIntFunction<String> partitions, Output output) {
        int group = nodeGroupIds.get(part);
        try (var _ = source.scope()) {
            TopologyTask task = new TopologyTask(
                    new TaskId(group, partition),
                    builder.buildSubtopology(group),
                    shared,
                    builder.topologyConfigs().getTaskConfig(),
                    partitions,
                    output);
            task.pauseWhile(source::isPaused);
            return task;
        }
    }

    @Override
    public void close() {
        metrics.close();
    }
}
