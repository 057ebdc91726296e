package io.millrace.schemas.store;

import static io.millrace.schemas.store.KafkaClients.TIMEOUT_MS;
import static io.millrace.schemas.store.KafkaClients.await;

import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log in a compacted topic with one partition. All nodes write with the same transactional id, so the broker fences
 * the previous writer (KIP-98). Each transaction repeats the highest id in a second topic, which outlives a deletion of
 * the first. Only the first write creates the topics.
 */
public final class SchemaTopic implements SchemaLog {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaTopic.class);
    /** Readers wait this long for a writer that died in a transaction. */
    private static final int TRANSACTION_TIMEOUT_MS = 5_000;

    private final RecordCodec codec = new RecordCodec();
    private final KafkaClients clients;
    private final CompactedTopic schemas;
    private final CompactedTopic highestIds;

    /** Null unless this node is the writer. Replaced by the writing thread, and closed by any. */
    private volatile Producer<byte[], byte[]> producer;
    /** The offset after the current producer's last committed record. */
    private volatile long writtenOffset;
    /** From the second topic. Used only by the writing thread. */
    private int highestId;

    /** @param connection the settings with which a Kafka client reaches the broker */
    public SchemaTopic(String topic, Map<String, String> connection) {
        this.clients = new KafkaClients(connection);
        this.schemas = new CompactedTopic(topic, clients);
        this.highestIds = new CompactedTopic(topic + "-highest-id", clients);
    }

    @Override
    public void readToEnd(Reader reader) {
        Runnable restart = () -> {
            closeProducer();
            codec.forgetUnreadableRecords();
            reader.reset();
        };
        try {
            if (!schemas.readToEnd(writtenOffset, restart, records -> reader.apply(decode(codec, records)))) {
                // The broker may only lag behind, so nothing must be written on the basis of an empty state.
                closeProducer();
            }
        } catch (KafkaException e) {
            throw failure("read", e);
        }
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
    public int fenceOtherWriters() {
        closeProducer();
        try {
            Stream.of(schemas, highestIds).forEach(CompactedTopic::create);
        } catch (KafkaException e) {
            throw failure("create", e);
        }
        try {
            if (!checkSettings()) {
                return 0;
            }
            Producer<byte[], byte[]> writer = clients.create(
                    Map.of(
                            "transactional.id",
                            "millrace-schemas-" + schemas.name(),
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
            commit(writer, List.of(record(schemas, RecordCodec.NOOP)));
            return readHighestId();
        } catch (KafkaException | IllegalStateException e) {
            abandonWrite(e);
            return 0;
        }
    }

    private int readHighestId() {
        boolean exists = highestIds.readToEnd(0, () -> highestId = 0, records -> {
            for (Change change : decode(new RecordCodec(), records)) {
                if (change instanceof Change.PutHighestId(int id)) {
                    highestId = Math.max(highestId, id);
                }
            }
        });
        if (!exists) {
            closeProducer();
        }
        return highestId;
    }

    private boolean checkSettings() {
        return schemas.checkSettings() && highestIds.checkSettings();
    }

    @Override
    public boolean append(List<Change> changes) {
        codec.requireReadable();
        Producer<byte[], byte[]> writer = producer;
        try {
            if (writer == null || !checkSettings()) {
                return false;
            }
            List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
            for (Change change : changes) {
                for (RecordCodec.Entry entry : codec.encode(change)) {
                    if (change instanceof Change.PutHighestId) {
                        records.add(record(highestIds, entry));
                    }
                    records.add(record(schemas, entry));
                }
            }
            commit(writer, records);
            return true;
        } catch (KafkaException | IllegalStateException e) {
            if (cause(e, RecordTooLargeException.class).isPresent()) {
                // Aborts the open transaction, for which readers would otherwise wait.
                fenceOtherWriters();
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

    /** @param records the last one is for the schema topic */
    private void commit(Producer<byte[], byte[]> writer, List<ProducerRecord<byte[], byte[]>> records) {
        writer.beginTransaction();
        List<Future<RecordMetadata>> sent = records.stream().map(writer::send).toList();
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
        LOG.debug("a write to topic {} failed, probably because another node is writing", schemas.name(), e);
    }

    private RegistryException failure(String action, RuntimeException e) {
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

    private void closeProducer() {
        Producer<byte[], byte[]> writer = producer;
        producer = null;
        writtenOffset = 0;
        if (writer != null) {
            writer.close(Duration.ZERO);
        }
    }

    @Override
    public void close() {
        clients.close();
        closeProducer();
        schemas.close();
        highestIds.close();
    }
}
