package io.millrace.schemas.store;

import io.millrace.api.plugin.PluginScope;
import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log in a compacted topic with one partition. All nodes write with the same transactional id, so the broker fences
 * the previous writer (KIP-98). Only the first write creates the topic.
 */
public final class SchemaTopic implements SchemaLog {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaTopic.class);
    /** Readers wait this long for a writer that died in a transaction. */
    private static final int TRANSACTION_TIMEOUT_MS = 5_000;
    /** Exceeds the transaction timeout plus the 10 s between a Kafka broker's checks for it. */
    private static final int TIMEOUT_MS = 20_000;

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private final TopicPartition partition;
    private final Map<String, String> connection;
    private final RecordCodec codec = new RecordCodec();
    private final Admin admin;

    /** Guards the consumer, and the id of the topic that it reads. */
    private final Object reading = new Object();

    private Consumer<byte[], byte[]> consumer;
    private Uuid topicId;
    /** Null unless this node is the writer. Replaced by the writing thread, and closed by any. */
    private volatile Producer<byte[], byte[]> producer;
    /** The offset after the current producer's last committed record. */
    private volatile long writtenOffset;

    private volatile boolean isClosed;

    /** @param connection the settings with which a Kafka client reaches the broker */
    public SchemaTopic(String topic, Map<String, String> connection) {
        this.partition = new TopicPartition(topic, 0);
        this.connection = connection;
        this.admin = create(Map.of("default.api.timeout.ms", TIMEOUT_MS), Admin::create);
    }

    @Override
    public void readToEnd(Reader reader) {
        synchronized (reading) {
            try {
                Uuid currentId = describe().map(TopicDescription::topicId).orElse(null);
                if (topicId != null && !topicId.equals(currentId)) {
                    closeProducer();
                    closeConsumer();
                    reader.reset();
                }
                topicId = currentId;
                if (currentId == null) {
                    // The broker may only lag behind, so nothing must be written on the basis of an empty state.
                    closeProducer();
                } else {
                    readTo(endOffset(), reader);
                }
            } catch (KafkaException e) {
                throw failure("read", e);
            }
        }
    }

    /**
     * The high watermark counts, not the last stable offset, because a commit returns before its marker is written. A
     * deposed partition leader may report one that is too low, so a writer also reads up to its own last record.
     */
    private long endOffset() {
        long highWatermark = await(admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition))
                .offset();
        return Math.max(highWatermark, writtenOffset);
    }

    private void readTo(long endOffset, Reader reader) {
        if (consumer == null) {
            consumer = create(
                    Map.of(
                            "isolation.level",
                            "read_committed",
                            "auto.offset.reset",
                            "earliest",
                            "enable.auto.commit",
                            false,
                            "allow.auto.create.topics",
                            false,
                            "max.poll.records",
                            10_000,
                            "default.api.timeout.ms",
                            TIMEOUT_MS),
                    settings ->
                            new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
            consumer.assign(List.of(partition));
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (consumer.position(partition) < endOffset) {
            if (isClosed || System.nanoTime() - deadline > 0) {
                throw new TimeoutException("offset " + endOffset + " was not reached in " + TIMEOUT_MS + " ms");
            }
            List<Change> changes = new ArrayList<>();
            consumer.poll(POLL_TIMEOUT).forEach(record -> decode(record).ifPresent(changes::add));
            reader.apply(changes);
        }
    }

    private Optional<Change> decode(ConsumerRecord<byte[], byte[]> record) {
        try {
            return codec.decode(record.key(), record.value());
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "skipping the record at offset {} of topic {}: {}",
                    record.offset(),
                    partition.topic(),
                    e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void fenceOtherWriters() {
        closeProducer();
        try {
            createOrCheckTopic();
            Producer<byte[], byte[]> writer = create(
                    Map.of(
                            "transactional.id",
                            "millrace-schemas-" + partition.topic(),
                            "transaction.timeout.ms",
                            TRANSACTION_TIMEOUT_MS,
                            "enable.idempotence",
                            true,
                            "acks",
                            "all",
                            "linger.ms",
                            0,
                            "retry.backoff.ms",
                            10,
                            "max.block.ms",
                            TIMEOUT_MS),
                    settings -> new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
            producer = writer;
            writer.initTransactions();
            commit(writer, List.of(RecordCodec.NOOP));
        } catch (KafkaException | IllegalStateException e) {
            abandonWrite(e);
        }
    }

    @Override
    public boolean append(List<Change> changes) {
        Producer<byte[], byte[]> writer = producer;
        if (writer == null) {
            return false;
        }
        try {
            commit(
                    writer,
                    changes.stream()
                            .flatMap(change -> codec.encode(change).stream())
                            .toList());
            return true;
        } catch (KafkaException | IllegalStateException e) {
            if (cause(e, RecordTooLargeException.class).isPresent()) {
                // Aborts the open transaction, for which readers would otherwise wait.
                fenceOtherWriters();
                throw new RegistryException(
                        ErrorCode.SCHEMA_TOO_LARGE,
                        "the schema does not fit into a record of topic " + partition.topic()
                                + "; split it with references",
                        e);
            }
            abandonWrite(e);
            return false;
        }
    }

    private void commit(Producer<byte[], byte[]> writer, List<RecordCodec.Entry> entries) {
        writer.beginTransaction();
        List<Future<RecordMetadata>> sent = entries.stream()
                .map(entry -> writer.send(
                        new ProducerRecord<>(partition.topic(), partition.partition(), entry.key(), entry.value())))
                .toList();
        writer.commitTransaction();
        writtenOffset = await(sent.getLast()).offset() + 1;
    }

    /** Returns if another attempt may succeed. The client reports being fenced with several kinds of exception. */
    private void abandonWrite(RuntimeException e) {
        closeProducer();
        if (e instanceof TimeoutException
                || cause(e, AuthorizationException.class).isPresent()) {
            throw failure("write", e);
        }
        LOG.debug("a write to topic {} failed, probably because another node is writing", partition.topic(), e);
    }

    private void createOrCheckTopic() {
        Optional<TopicDescription> existing = describe();
        if (existing.isEmpty()) {
            try {
                await(admin.createTopics(List.of(new NewTopic(partition.topic(), Optional.of(1), Optional.empty())
                                .configs(
                                        Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT))))
                        .all());
            } catch (TopicExistsException _) {
                LOG.debug("another node has created topic {}", partition.topic());
            } catch (KafkaException e) {
                throw failure("create", e);
            }
            return;
        }
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, partition.topic());
        String policy = await(admin.describeConfigs(List.of(resource)).values().get(resource))
                .get(TopicConfig.CLEANUP_POLICY_CONFIG)
                .value();
        int partitions = existing.get().partitions().size();
        if (partitions != 1 || !TopicConfig.CLEANUP_POLICY_COMPACT.equals(policy)) {
            throw new RegistryException(
                    ErrorCode.STORE_FAILED,
                    "topic " + partition.topic() + " must have 1 partition and cleanup.policy=compact, but has "
                            + partitions + " and " + policy + "; correct that, or set schemas.topic to another name");
        }
    }

    private Optional<TopicDescription> describe() {
        try {
            return Optional.of(await(admin.describeTopics(List.of(partition.topic()))
                    .topicNameValues()
                    .get(partition.topic())));
        } catch (UnknownTopicOrPartitionException _) {
            return Optional.empty();
        }
    }

    private <T> T create(Map<String, Object> overrides, Function<Map<String, Object>, T> factory) {
        if (isClosed) {
            throw new RegistryException(ErrorCode.STORE_FAILED, "the node is stopping");
        }
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(Map.of(
                "client.id",
                "schema-registry",
                "request.timeout.ms",
                TIMEOUT_MS / 2,
                "enable.metrics.push",
                false,
                "metric.reporters",
                ""));
        settings.putAll(overrides);
        // Clients load classes by name, and their threads inherit the context class loader.
        try (var _ = PluginScope.of(Producer.class.getClassLoader())) {
            return factory.apply(settings);
        }
    }

    private static <T> T await(Future<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted", e);
        }
    }

    private RegistryException failure(String action, RuntimeException e) {
        String reason = cause(e, AuthorizationException.class).orElse(e).getMessage();
        return new RegistryException(
                e instanceof TimeoutException ? ErrorCode.STORE_TIMED_OUT : ErrorCode.STORE_FAILED,
                "cannot " + action + " topic " + partition.topic() + ": " + reason,
                e);
    }

    private static Optional<Throwable> cause(Throwable failure, Class<? extends KafkaException> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(type::isInstance)
                .findFirst();
    }

    private void closeProducer() {
        Producer<byte[], byte[]> writer = producer;
        producer = null;
        writtenOffset = 0;
        if (writer != null) {
            writer.close(Duration.ZERO);
        }
    }

    private void closeConsumer() {
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            consumer = null;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        admin.close(Duration.ZERO);
        closeProducer();
        synchronized (reading) {
            closeConsumer();
        }
    }
}
