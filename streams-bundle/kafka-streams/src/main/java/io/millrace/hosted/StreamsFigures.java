package io.millrace.hosted;

import io.millrace.api.job.ProgramLife.Figures;
import java.util.function.Predicate;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.streams.KafkaStreams;

/** Sums over Kafka Streams' own metrics. */
record StreamsFigures(KafkaStreams streams) {

    Figures now() {
        return new Figures(tasks(), sum("stream-thread-metrics", "process-total", _ -> true), sum("stream-task-metrics", "dropped-records-total", _ -> true),
                sum("consumer-fetch-manager-metrics", "records-lag", StreamsFigures::isInput), sum("stream-state-metrics", "estimate-num-keys", _ -> true));
    }

    int tasks() {
        return streams.metadataForLocalThreads().stream().mapToInt(thread -> thread.activeTasks().size()).sum();
    }

    long commits() {
        return sum("stream-thread-metrics", "commit-total", _ -> true);
    }

    /** Other consumers read changelogs and global tables. */
    private static boolean isInput(MetricName metric) {
        String client = metric.tags().getOrDefault("client-id", "");
        return metric.tags().containsKey("partition") && !client.endsWith("-restore-consumer") && !client.endsWith("-global-consumer");
    }

    private long sum(String group, String name, Predicate<MetricName> wanted) {
        double sum = 0;
        for (var metric : streams.metrics().entrySet()) {
            MetricName key = metric.getKey();
            if (key.name().equals(name) && key.group().equals(group) && wanted.test(key) && metric.getValue().metricValue() instanceof Number number
                    && !Double.isNaN(number.doubleValue())) {
                sum += number.doubleValue();
            }
        }
        return (long) sum;
    }
}
