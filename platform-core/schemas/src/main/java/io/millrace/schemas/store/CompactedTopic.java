package io.millrace.schemas.store;

import static io.millrace.schemas.store.KafkaClients.TIMEOUT_MS;
import static io.millrace.schemas.store.KafkaClients.await;

import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and reads a compacted topic with one partition. Methods block, and throw a {@link KafkaException} if the
 * broker fails. Thread-safe.
 */
final class CompactedTopic implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CompactedTopic.class);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration TOMBSTONE_RETENTION = Duration.ofDays(1);
    /** A reader that paused for longer starts over, because compaction may have removed tombstones that it missed. */
    private static final Duration MAX_PAUSE = TOMBSTONE_RETENTION.dividedBy(2);

    private final TopicPartition partition;
    private final KafkaClients clients;

    /** Guarded by the monitor, as are the id of the topic that it reads and the time of its last read. */
    private KafkaConsumer<byte[], byte[]> consumer;

    private Uuid topicId;
    private long readAt;

    CompactedTopic(String name, KafkaClients clients) {
        this.partition = new TopicPartition(name, 0);
        this.clients = clients;
    }

    String name() {
        return partition.topic();
    }

    /**
     * Passes on the committed records since the last call. The high watermark counts, not the last stable offset,
     * because a commit returns before its marker is written.
     *
     * @param minimumOffset read at least this far, because a deposed leader may report a high watermark that is too low
     * @param restart called if the records so far are void, and the topic will be read from its start
     * @return false if the topic does not exist
     */
    synchronized boolean readToEnd(
            long minimumOffset, Runnable restart, Consumer<ConsumerRecords<byte[], byte[]>> reader) {
        Uuid currentId = describe().map(TopicDescription::topicId).orElse(null);
        boolean isReplaced = topicId != null && !topicId.equals(currentId);
        long endOffset = currentId == null ? 0 : Math.max(highWatermark(), isReplaced ? 0 : minimumOffset);
        if (isReplaced || mayHaveMissedTombstones(endOffset)) {
            close();
            restart.run();
        }
        topicId = currentId;
        if (currentId != null) {
            readTo(endOffset, reader);
        }
        return currentId != null;
    }

    private boolean mayHaveMissedTombstones(long endOffset) {
        return consumer != null
                && System.nanoTime() - readAt > MAX_PAUSE.toNanos()
                && consumer.position(partition) < endOffset;
    }

    private long highWatermark() {
        return await(clients.admin()
                        .listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition))
                .offset();
    }

    private void readTo(long endOffset, Consumer<ConsumerRecords<byte[], byte[]>> reader) {
        if (consumer == null) {
            consumer = clients.create(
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
            readAt = System.nanoTime();
        }
        long progressAt = System.nanoTime();
        while (consumer.position(partition) < endOffset) {
            if (clients.isClosed() || System.nanoTime() - progressAt > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
                throw new TimeoutException(
                        "no record before offset " + endOffset + " arrived in " + TIMEOUT_MS + " ms");
            }
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
            reader.accept(records);
            progressAt = records.isEmpty() ? progressAt : System.nanoTime();
        }
        readAt = System.nanoTime();
    }

    /** Does nothing if the topic exists. An unclean election could lose an id that is in use. */
    void create() {
        if (describe().isPresent()) {
            return;
        }
        Map<String, String> config = Map.of(
                TopicConfig.CLEANUP_POLICY_CONFIG,
                TopicConfig.CLEANUP_POLICY_COMPACT,
                TopicConfig.DELETE_RETENTION_MS_CONFIG,
                Long.toString(TOMBSTONE_RETENTION.toMillis()),
                TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG,
                "false");
        try {
            await(clients.admin()
                    .createTopics(List.of(new NewTopic(name(), Optional.of(1), Optional.empty()).configs(config)))
                    .all());
        } catch (TopicExistsException _) {
            LOG.debug("another node has created topic {}", name());
        }
    }

    /**
     * @return false if the topic does not exist
     * @throws RegistryException if it would not keep its records, or their order
     */
    boolean checkSettings() {
        Optional<TopicDescription> existing = describe();
        if (existing.isEmpty()) {
            return false;
        }
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name());
        String policy = await(clients.admin()
                        .describeConfigs(List.of(resource))
                        .values()
                        .get(resource))
                .get(TopicConfig.CLEANUP_POLICY_CONFIG)
                .value();
        int partitions = existing.get().partitions().size();
        if (partitions != 1 || !TopicConfig.CLEANUP_POLICY_COMPACT.equals(policy)) {
            throw new RegistryException(
                    ErrorCode.STORE_FAILED,
                    "topic " + name() + " must have 1 partition and cleanup.policy=compact, but has " + partitions
                            + " and " + policy + "; correct that, or set schemas.topic to another name");
        }
        return true;
    }

    private Optional<TopicDescription> describe() {
        try {
            return Optional.of(await(clients.admin()
                    .describeTopics(List.of(name()))
                    .topicNameValues()
                    .get(name())));
        } catch (UnknownTopicOrPartitionException _) {
            return Optional.empty();
        }
    }

    /** A later read starts at the beginning. */
    @Override
    public synchronized void close() {
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            consumer = null;
        }
    }
}
