package io.millrace.broker.monitor;

import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.config.TierKeys;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.metrics.KafkaName;
import io.millrace.broker.tier.NodeTiers;
import io.millrace.broker.tier.RemoteReads;
import io.millrace.broker.tier.TieredPartition.Usage;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** The metrics of tiered storage, under the names of Kafka's BrokerTopicMetrics. Leaders report their partitions. */
record TierMeters(NodeTiers tiers, ClusterMetadata metadata) {

    private static final Meter LOCAL_BYTES =
            Meter.gauge("millrace_tiered_local_bytes", "Bytes of tiered partitions on their leader's disk.");
    private static final Meter CACHE_BYTES =
            Meter.gauge("millrace_remote_cache_bytes", "Bytes in the cache of remote reads.");

    void register(Meters meters) {
        gauge(meters, LOCAL_BYTES, Usage::localBytes);
        gauge(meters, "RemoteLogSizeBytes", "Bytes of segments in the store.", Usage::remoteBytes);
        gauge(meters, "RemoteLogMetadataCount", "Segments in the store.", Usage::remoteSegments);
        gauge(meters, "RemoteCopyLagBytes", "Bytes of closed segments that are not uploaded.", Usage::pendingBytes);
        gauge(meters, "RemoteCopyLagSegments", "Closed segments that are not uploaded.", Usage::pendingSegments);
        counter(
                meters,
                "RemoteCopyBytes",
                "Bytes of uploaded segments.",
                () -> tiers.copies().bytes());
        counter(
                meters,
                "RemoteCopyRequests",
                "Uploads of segments.",
                () -> tiers.copies().requests());
        counter(
                meters,
                "RemoteCopyErrors",
                "Failed uploads of segments.",
                () -> tiers.copies().errors());
        RemoteReads reads = tiers.reads();
        counter(
                meters,
                "RemoteFetchBytes",
                "Bytes of records downloaded.",
                () -> reads.counters().bytes());
        counter(
                meters,
                "RemoteFetchRequests",
                "Downloads for readers.",
                () -> reads.counters().requests());
        counter(
                meters,
                "RemoteFetchErrors",
                "Failed downloads for readers.",
                () -> reads.counters().errors());
        meters.gauge(CACHE_BYTES, Tags.NONE, () -> reads.counters().cacheBytes());
    }

    private void gauge(Meters meters, String name, String help, ToLongFunction<Usage> value) {
        gauge(meters, KafkaName.gauge("server", "BrokerTopicMetrics", name, help), value);
    }

    private void gauge(Meters meters, Meter all, ToLongFunction<Usage> value) {
        Meter ofTopic = all.mbean().isEmpty() ? all : all.as(all.mbean() + ",topic={topic}");
        meters.gauge(all, Tags.NONE, () -> sum(topics(), value));
        for (TopicImage topic : topics()) {
            meters.gauge(ofTopic, Tags.of("topic", topic.name()), () -> sum(List.of(topic), value));
        }
    }

    private List<TopicImage> topics() {
        return metadata.image().topics().stream()
                .filter(topic -> TierKeys.isEnabled(topic.config()))
                .toList();
    }

    private long sum(List<TopicImage> topics, ToLongFunction<Usage> value) {
        return topics.stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(index -> new TopicPartition(topic.name(), index)))
                .flatMap(partition -> tiers.partition(partition).stream())
                .mapToLong(partition -> value.applyAsLong(partition.usage()))
                .sum();
    }

    private static void counter(Meters meters, String name, String help, LongSupplier total) {
        Meter meter =
                Meter.counter("kafka_server_brokertopicmetrics_" + name.toLowerCase(Locale.ROOT) + "_total", help);
        meters.counter(meter.as("kafka.server:type=BrokerTopicMetrics,name=" + name + "PerSec"), Tags.NONE, total);
    }
}
