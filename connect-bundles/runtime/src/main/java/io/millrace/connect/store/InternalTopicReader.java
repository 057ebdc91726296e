package io.millrace.connect.store;

import io.millrace.api.broker.Broker;
import io.millrace.connect.client.KafkaClients;
import io.millrace.table.CompactedTopic;
import io.millrace.table.ConsumerFactory;
import io.millrace.table.TableReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates an internal topic if necessary, and reads it with a {@link TableReader}. It never starts over, because an
 * empty table would stop connectors and lose their offsets. Thread-safe.
 */
final class InternalTopicReader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(InternalTopicReader.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(70);

    enum Until {
        END,
        OPEN_TRANSACTION
    }

    private final InternalTopic topic;
    private final Predicate<ConsumerRecord<byte[], byte[]>> table;
    private final TableReader log;
    private volatile ConsumerRecord<byte[], byte[]> firstUnrelated;
    private volatile boolean hasRelated;

    /**
     * @param table applies a record, and returns whether it is of the kind that the topic is for
     * @throws UnsuitableTopicException if the existing topic cannot be used
     */
    InternalTopicReader(
            KafkaClients clients, Admin admin, InternalTopic topic, Predicate<ConsumerRecord<byte[], byte[]>> table) {
        this.topic = topic;
        ConsumerFactory consumers = settings -> {
            settings.put("fetch.max.wait.ms", Broker.EXTENSIBLE_FETCH_WAIT_MS);
            return clients.consumer("connect-reads-" + topic.name(), settings);
        };
        int partitions = InternalTopicCreator.ensureExists(admin, topic);
        this.table = table;
        this.log = new TableReader(
                new CompactedTopic(topic.name(), admin, TIMEOUT),
                partitions,
                consumers,
                records -> records.forEach(this::apply),
                null);
    }

    private void apply(ConsumerRecord<byte[], byte[]> record) {
        if (table.test(record)) {
            hasRelated = true;
        } else if (firstUnrelated == null) {
            firstUnrelated = record;
        }
    }

    /** The first read. Closes the reader if it fails, or if all records are of another kind. */
    InternalTopicReader load(Until end) throws InterruptedException {
        try {
            read(end);
            ConsumerRecord<byte[], byte[]> record = firstUnrelated;
            if (topic.isExternal() && record != null && !hasRelated) {
                String key =
                        record.key() == null ? "no key" : "key " + new String(record.key(), StandardCharsets.UTF_8);
                throw new UnsuitableTopicException(topic + " contains unrelated records, such as " + key + " at offset "
                        + record.offset() + "; nothing was written to it; configure another topic");
            }
            return this;
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the offsets of the open transactions at which it stopped, by partition. */
    Map<Integer, Long> read(Until end) throws InterruptedException {
        try {
            // The built-in broker refuses to delete these topics.
            if (topic.isExternal()) {
                log.checkIdentity();
            }
            if (end == Until.OPEN_TRANSACTION) {
                return log.readToStableOffset();
            }
            log.readToEnd(0);
            return Map.of();
        } catch (InterruptException | WakeupException _) {
            throw new InterruptedException();
        } catch (KafkaException e) {
            throw new ConnectException(topic + ": " + e.getMessage(), e);
        }
    }

    boolean follow() throws InterruptedException {
        return log.follow(
                e -> LOG.error("cannot read {}, so this node misses changes; will retry: {}", topic, e.getMessage()));
    }

    @Override
    public void close() {
        log.close();
    }
}
