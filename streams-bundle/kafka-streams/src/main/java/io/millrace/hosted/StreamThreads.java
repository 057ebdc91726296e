package io.millrace.hosted;

import io.millrace.api.job.ThreadProgress;
import io.millrace.hosted.store.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TaskMetadata;
import org.apache.kafka.streams.processor.internals.StreamThread;

/** Reads the progress of Kafka Streams' threads, without waiting for any of them. Thread-safe. */
final class StreamThreads {

    private final KafkaStreams streams;
    private final List<?> threads;
    private final StreamsConfig config;

    StreamThreads(KafkaStreams streams) {
        this.streams = streams;
        this.threads = (List<?>) Fields.get(streams, "threads").orElseThrow();
        this.config = (StreamsConfig) Fields.get(streams, "applicationConfigs").orElseThrow();
    }

    List<ThreadProgress> progress() {
        return Stream.of(threads.toArray(new StreamThread[0]))
                .filter(thread -> thread.state() == StreamThread.State.RUNNING)
                .map(this::progress)
                .toList();
    }

    private ThreadProgress progress(StreamThread thread) {
        String application = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        Map<String, Long> committed = new HashMap<>();
        boolean hasWork = false;
        for (TaskMetadata task : thread.threadMetadata().activeTasks()) {
            for (TopicPartition partition : List.copyOf(task.topicPartitions())) {
                long offset = task.committedOffsets().getOrDefault(partition, -1L);
                // Despite its name, this is the offset of the last record that the thread has fetched.
                long fetched = task.endOffsets().getOrDefault(partition, -1L);
                committed.put(application + "/" + partition, offset);
                hasWork |= fetched >= Math.max(0, offset);
            }
        }
        boolean holdsBackInput = streams.isPaused() || config.getLong(StreamsConfig.MAX_TASK_IDLE_MS_CONFIG) > 0;
        return new ThreadProgress(
                committed,
                hasWork && !holdsBackInput,
                millisSincePoll(thread),
                config.getLong(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG),
                () -> List.of(thread.getStackTrace()));
    }

    private static long millisSincePoll(StreamThread thread) {
        String consumer = thread.threadMetadata().consumerClientId();
        return thread.consumerMetrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("last-poll-seconds-ago")
                        && consumer.equals(metric.metricName().tags().get("client-id")))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue() * 1000)
                .max()
                .orElse(0);
    }
}
