package io.millrace.schemas.store;

import io.millrace.api.plugin.PluginScope;
import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.table.CompactedTopic;
import io.millrace.table.ConsumerFactory;
import io.millrace.table.FencedWriter;
import io.millrace.table.TableReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log in a compacted topic with one partition. Each transaction repeats the highest id in a second topic, which
 * outlives a deletion of the first. Only the first write creates the topics.
 */
public final class SchemaTopic implements SchemaLog {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaTopic.class);
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(5);
    /** Exceeds the transaction timeout plus the 10 s between a Kafka broker's checks for it. */
    private static final int TIMEOUT_MS = 20_000;
    /** An import has up to tens of megabytes. */
    private static final Map<String, Object> BULK_WRITE =
            Map.of("transaction.timeout.ms", 60_000, "max.block.ms", 60_000, "batch.size", 256 << 10);
    /** An unclean election could lose an id that is in use. */
    private static final Map<String, String> CONFIG = Map.ofEntries(
            Map.entry("delete.retention.ms", Long.toString(Duration.ofDays(1).toMillis())),
            Map.entry("unclean.leader.election.enable", "false"));

    private final RecordCodec codec = new RecordCodec();
    private final Map<String, Object> connection = new HashMap<>();
    private final Admin admin;
    private final CompactedTopic schemas;
    private final CompactedTopic highestIds;
    private final TableReader schemaReader;
    private final TableReader highestIdReader;
    private final FencedWriter writer;
    private final Supplier<Optional<String>> topicId;

    /** The topic's id before the last complete read; null if unknown. */
    private volatile String readTopicId;

    /** Used only by the reading thread. */
    private Reader reader;
    /** From the second topic. Used only by the writing thread. */
    private final Map<String, Integer> assignedIds = new HashMap<>();
    /** Used only by the writing thread. */
    private boolean isForBulkWrite;

    /**
     * @param broker the settings with which a Kafka client reaches the broker
     * @param topicId returns the topic's current id without blocking; empty if unknown
     */
    public SchemaTopic(String topic, Map<String, String> broker, Supplier<Optional<String>> topicId) {
        this.topicId = topicId;
        connection.putAll(broker);
        connection.putAll(Map.of("client.id", "schema-registry", "enable.metrics.push", false, "metric.reporters", ""));
        connection.putAll(Map.of("default.api.timeout.ms", TIMEOUT_MS, "request.timeout.ms", TIMEOUT_MS / 2));
        try (var _ = PluginScope.of(Admin.class.getClassLoader())) {
            admin = Admin.create(connection);
        }
        schemas = new CompactedTopic(topic, admin, Duration.ofMillis(TIMEOUT_MS));
        highestIds = new CompactedTopic(topic + "-highest-id", admin, schemas.timeout());
        ConsumerFactory consumers = ConsumerFactory.of(connection);
        writer = new FencedWriter("millrace-schemas-" + topic, TRANSACTION_TIMEOUT, this::producer, consumers);
        schemaReader = new TableReader(schemas, 1, consumers, records -> reader.apply(decode(codec, records)), () -> {
            writer.close();
            codec.forgetUnreadableRecords();
            reader.reset();
        });
        highestIdReader = new TableReader(highestIds, 1, consumers, this::applyHighestIds, assignedIds::clear);
    }

    private Producer<byte[], byte[]> producer(Map<String, Object> transactional) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(Map.of("enable.idempotence", true, "acks", "all", "linger.ms", 0));
        settings.putAll(Map.of("retry.backoff.ms", 10, "max.block.ms", TIMEOUT_MS));
        settings.putAll(transactional);
        settings.putAll(isForBulkWrite ? BULK_WRITE : Map.of());
        try (var _ = PluginScope.of(Admin.class.getClassLoader())) {
            return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        }
    }

    @Override
    public void readToEnd(Reader reader) {
        this.reader = reader;
        String current = topicId.get().orElse(null);
        try {
            if (schemaReader.checkIdentity()) {
                schemaReader.readToEnd(writer.endOffset());
            } else {
                // The broker may only lag behind, so nothing must be written on the basis of an empty state.
                writer.close();
            }
        } catch (KafkaException e) {
            throw failure("read", e);
        }
        readTopicId = current;
    }

    @Override
    public boolean isReplaced() {
        return topicId.get().filter(id -> !id.equals(readTopicId)).isPresent();
    }

    private static List<Change> decode(RecordCodec codec, ConsumerRecords<byte[], byte[]> records) {
        List<Change> changes = new ArrayList<>(records.count());
        records.forEach(record -> {
            try {
                codec.decode(record.key(), record.value()).ifPresent(changes::add);
            } catch (IllegalArgumentException e) {
                LOG.warn(
                        "skipping the record at offset {} of topic {}: {}",
                        record.offset(),
                        record.topic(),
                        e.getMessage());
            }
        });
        return changes;
    }

    @Override
    public Map<String, Integer> fenceOtherWriters(boolean isForBulkWrite) {
        this.isForBulkWrite = isForBulkWrite;
        writer.close();
        try {
            // Look first: a user without the CREATE permission may still use existing topics.
            Stream.of(schemas, highestIds)
                    .filter(topic -> topic.describe().isEmpty())
                    .forEach(topic -> topic.create(1, -1, CONFIG));
        } catch (KafkaException e) {
            throw failure("create", e);
        }
        try {
            if (checkSettings(schemas) && checkSettings(highestIds)) {
                writer.fence();
                if (writer.commit(List.of(record(schemas, RecordCodec.NOOP)), null)
                        && highestIdReader.checkIdentity()) {
                    highestIdReader.readToEnd(0);
                    return Map.copyOf(assignedIds);
                }
            }
            writer.close();
        } catch (KafkaException | IllegalStateException e) {
            abandonWrite(e);
        }
        return Map.of();
    }

    private void applyHighestIds(ConsumerRecords<byte[], byte[]> records) {
        for (Change change : decode(new RecordCodec(), records)) {
            if (change instanceof Change.PutHighestId(String context, int id)) {
                assignedIds.merge(context, id, Math::max);
            }
        }
    }

    /**
     * @return false if the topic does not exist
     * @throws RegistryException if it would not keep its records, or their order
     */
    private static boolean checkSettings(CompactedTopic topic) {
        Optional<TopicDescription> existing = topic.describe();
        if (existing.isEmpty()) {
            return false;
        }
        String policy = topic.policy();
        int partitions = existing.get().partitions().size();
        if (partitions != 1 || !policy.equals(CompactedTopic.COMPACT)) {
            throw new RegistryException(
                    ErrorCode.STORE_FAILED,
                    "topic " + topic.name() + " must have 1 partition and cleanup.policy=compact, but has " + partitions
                            + " and " + policy + "; correct that, or set schemas.topic to another name");
        }
        return true;
    }

    @Override
    public boolean append(List<Change> changes) {
        codec.requireReadable();
        try {
            if (!writer.isOpen() || !checkSettings(schemas) || !checkSettings(highestIds)) {
                return false;
            }
            List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
            for (Change change : changes) {
                for (RecordCodec.Entry entry : codec.encode(change)) {
                    if (change instanceof Change.PutHighestId) {
                        records.add(record(highestIds, entry));
                    }
                    // The last record gives the writer's end offset, so it must be for this topic.
                    records.add(record(schemas, entry));
                }
            }
            return writer.commit(records, null);
        } catch (KafkaException | IllegalStateException e) {
            if (cause(e, RecordTooLargeException.class).isPresent()) {
                throw new RegistryException(
                        ErrorCode.SCHEMA_TOO_LARGE,
                        "the schema does not fit into a record of topic " + schemas.name()
                                + "; split it with references",
                        e);
            }
            abandonWrite(e);
            return false;
        }
    }

    private static ProducerRecord<byte[], byte[]> record(CompactedTopic topic, RecordCodec.Entry entry) {
        return new ProducerRecord<>(topic.name(), 0, entry.key(), entry.value());
    }

    /** Returns if another attempt may succeed. That one reads first, so it may follow an unknown outcome. */
    private void abandonWrite(RuntimeException failure) {
        writer.close();
        Throwable e = failure instanceof FencedWriter.UnknownOutcomeException ? failure.getCause() : failure;
        if (e instanceof TimeoutException
                || cause(e, AuthorizationException.class).isPresent()) {
            throw failure("write", e);
        }
        LOG.debug("a write to topic {} failed, probably because another node is writing", schemas.name(), e);
    }

    private RegistryException failure(String action, Throwable e) {
        String topics = action.equals("read") ? schemas.name() : schemas.name() + " or " + highestIds.name();
        String reason = cause(e, AuthorizationException.class).orElse(e).getMessage();
        return new RegistryException(
                e instanceof TimeoutException ? ErrorCode.STORE_TIMED_OUT : ErrorCode.STORE_FAILED,
                "cannot " + action + " topic " + topics + ": " + reason,
                e);
    }

    private static Optional<Throwable> cause(Throwable failure, Class<? extends KafkaException> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(type::isInstance)
                .findFirst();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        writer.close();
        schemaReader.close();
        highestIdReader.close();
    }
}
