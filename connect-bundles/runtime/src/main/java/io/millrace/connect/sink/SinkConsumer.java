package io.millrace.connect.sink;

import io.millrace.api.broker.Broker;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A sink task's consumer, which lets the broker extend its fetches while it is idle ({@link
 * Broker#EXTENSIBLE_FETCH_WAIT_MS}). A consumer sends no fetch to a node while one is pending, so it ends the pending
 * ones whenever it needs other offsets than they have asked for. Plugins also call this consumer directly.
 */
final class SinkConsumer extends KafkaConsumer<byte[], byte[]> {

    /** With one of these, a long fetch could time out, or the consumer could need a new one without noticing it. */
    private static final Set<String> CONFLICTING = Set.of(
            ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
            ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG,
            ConsumerConfig.CLIENT_RACK_CONFIG,
            ConsumerConfig.GROUP_PROTOCOL_CONFIG);
    /** The broker extends no fetch for longer than this after one was ended. */
    private static final long REPEAT_NANOS = Duration.ofSeconds(5).toNanos();

    private long endedAt = System.nanoTime() - REPEAT_NANOS;

    SinkConsumer(Map<String, Object> settings) {
        super(withExtensibleFetches(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    static Map<String, Object> withExtensibleFetches(Map<String, Object> settings) {
        if (Collections.disjoint(settings.keySet(), CONFLICTING)) {
            settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, Broker.EXTENSIBLE_FETCH_WAIT_MS);
        }
        return settings;
    }

    /** Any request to a partition's leader does it. With no timeout, this one is sent and not waited for. */
    void endPendingFetches() {
        endedAt = System.nanoTime();
        endOffsets(assignment(), Duration.ZERO);
    }

    private void onPositionChange() {
        if (System.nanoTime() - endedAt >= REPEAT_NANOS) {
            endPendingFetches();
        }
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        super.seek(partition, offset);
        onPositionChange();
    }

    @Override
    public void seek(TopicPartition partition, OffsetAndMetadata offset) {
        super.seek(partition, offset);
        onPositionChange();
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        super.resume(partitions);
        onPositionChange();
    }
}
