package io.millrace.broker.mirror.control;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/** The source or the target of a mirror, as Kafka's admin client sees it. Thread-safe; methods block. */
final class Site implements AutoCloseable {

    static final int TIMEOUT_MS = 10_000;

    private final Map<String, Object> settings;
    private final Admin admin;

    Site(Map<String, Object> settings) {
        this.settings = Map.copyOf(settings);
        Map<String, Object> own = new HashMap<>(settings);
        own.putIfAbsent("request.timeout.ms", TIMEOUT_MS);
        own.put(
                "default.api.timeout.ms",
                Math.max(
                        TIMEOUT_MS,
                        Integer.parseInt(own.get("request.timeout.ms").toString())));
        admin = Admin.create(own);
    }

    Map<String, Object> settings() {
        return settings;
    }

    Admin admin() {
        return admin;
    }

    /** @throws KafkaException the reason why the request failed */
    static <T> T await(KafkaFuture<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        }
    }

    String clusterId() {
        return await(admin.describeCluster().clusterId());
    }

    /** Returns the high watermarks. */
    Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions, int timeoutMs) {
        return offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED, timeoutMs);
    }

    /** A partition whose offset is unknown is missing from the result. */
    Map<TopicPartition, Long> offsets(
            Collection<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation, int timeoutMs) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        if (partitions.isEmpty()) {
            return offsets;
        }
        Map<TopicPartition, OffsetSpec> request = new HashMap<>();
        partitions.forEach(partition -> request.put(partition, spec));
        ListOffsetsResult result = admin.listOffsets(request, new ListOffsetsOptions(isolation).timeoutMs(timeoutMs));
        for (TopicPartition partition : partitions) {
            try {
                offsets.put(partition, await(result.partitionResult(partition)).offset());
            } catch (KafkaException _) {
                // The callers report an unknown offset.
            }
        }
        offsets.values().removeIf(offset -> offset < 0);
        return offsets;
    }

    /** A group whose offsets cannot be read is missing from the result, and passed to {@code onFailure}. */
    Map<String, Map<TopicPartition, OffsetAndMetadata>> groupOffsets(
            Collection<String> groups, BiConsumer<String, KafkaException> onFailure) {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();
        if (groups.isEmpty()) {
            return offsets;
        }
        Map<String, ListConsumerGroupOffsetsSpec> request = new HashMap<>();
        groups.forEach(group -> request.put(group, new ListConsumerGroupOffsetsSpec()));
        ListConsumerGroupOffsetsResult result = admin.listConsumerGroupOffsets(request);
        for (String group : groups) {
            try {
                Map<TopicPartition, OffsetAndMetadata> committed =
                        new HashMap<>(await(result.partitionsToOffsetAndMetadata(group)));
                committed.values().removeIf(offset -> offset == null);
                offsets.put(group, committed);
            } catch (KafkaException e) {
                onFailure.accept(group, e);
            }
        }
        return offsets;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
