package io.millrace.streams.append;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The Kafka producer settings that the in-process producer uses.
 *
 * @param batchBytes      {@code batch.size}
 * @param lingerNanos     {@code linger.ms}, in nanoseconds
 * @param maxRecordBytes  {@code max.request.size}, applied to each record
 * @param maxBlock        {@code max.block.ms}
 * @param deliveryTimeout {@code delivery.timeout.ms}
 */
record ProducerSettings(
        String clientId,
        String transactionalId,
        Duration transactionTimeout,
        int batchBytes,
        long lingerNanos,
        int maxRecordBytes,
        Duration maxBlock,
        Duration deliveryTimeout,
        Compression compression) {

    static ProducerSettings of(Map<String, Object> config) {
        Map<String, Object> values = parse(config);
        String clientId = (String) values.get(ProducerConfig.CLIENT_ID_CONFIG);
        String transactionalId = (String) values.get(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
        return new ProducerSettings(
                clientId.isEmpty() ? "producer-" + transactionalId : clientId,
                transactionalId,
                millis(values, ProducerConfig.TRANSACTION_TIMEOUT_CONFIG),
                Math.max(1, (Integer) values.get(ProducerConfig.BATCH_SIZE_CONFIG)),
                millis(values, ProducerConfig.LINGER_MS_CONFIG).toNanos(),
                (Integer) values.get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG),
                millis(values, ProducerConfig.MAX_BLOCK_MS_CONFIG),
                millis(values, ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG),
                compression(values));
    }

    /**
     * Returns whether the in-process producer supports the configuration. It must be transactional, with default
     * partitioning, no interceptors and no two-phase commit.
     */
    static boolean isSupported(Map<String, Object> config) {
        Map<String, Object> values = parse(config);
        return values.get(ProducerConfig.TRANSACTIONAL_ID_CONFIG) != null
                && values.get(ProducerConfig.PARTITIONER_CLASS_CONFIG) == null
                && ((List<?>) values.get(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG)).isEmpty()
                && !(Boolean) values.get(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG)
                && !(Boolean) values.get(ProducerConfig.TRANSACTION_TWO_PHASE_COMMIT_ENABLE_CONFIG);
    }

    private static Map<String, Object> parse(Map<String, Object> config) {
        Map<String, Object> withSerializers = new HashMap<>(config);
        withSerializers.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        withSerializers.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        return ProducerConfig.configDef().parse(withSerializers);
    }

    private static Duration millis(Map<String, Object> values, String key) {
        return Duration.ofMillis(((Number) values.get(key)).longValue());
    }

    private static Compression compression(Map<String, Object> values) {
        return switch (CompressionType.forName((String) values.get(ProducerConfig.COMPRESSION_TYPE_CONFIG))) {
            case GZIP ->
                Compression.gzip()
                        .level((Integer) values.get(ProducerConfig.COMPRESSION_GZIP_LEVEL_CONFIG))
                        .build();
            case LZ4 ->
                Compression.lz4()
                        .level((Integer) values.get(ProducerConfig.COMPRESSION_LZ4_LEVEL_CONFIG))
                        .build();
            case ZSTD ->
                Compression.zstd()
                        .level((Integer) values.get(ProducerConfig.COMPRESSION_ZSTD_LEVEL_CONFIG))
                        .build();
            case SNAPPY -> Compression.snappy().build();
            case NONE -> Compression.NONE;
        };
    }
}
