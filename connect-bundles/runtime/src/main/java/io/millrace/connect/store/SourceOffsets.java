package io.millrace.connect.store;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.connect.client.KafkaClients;
import io.millrace.connect.store.InternalTopicReader.Until;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far source connectors are, in Kafka Connect's topic and format: key {@code ["connector", {partition}]}, value the offset. Tasks write through
 * their own producer, in the transaction of the records; a null value forgets a partition. Thread-safe.
 *
 * <p>All connectors share the topic, and a consumer of committed records only gets up to the first transaction that is open, whosever it is. What is
 * committed behind that is read from the log itself, so nobody waits for anybody: a task that has ended its own former transaction finds all that it
 * ever committed.
 */
public final class SourceOffsets implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SourceOffsets.class);

    private static final int SLICE_BYTES = 1 << 20;

    private final OffsetTable table = new OffsetTable();
    private final LocalLogs logs;
    private final InternalTopicReader log;
    private final ReentrantLock reading = new ReentrantLock();
    /** By partition, guarded by the lock; it goes on from reading to reading as long as the same transaction may be open. */
    private final Map<Integer, UnstableTail> tails = new HashMap<>();
    private final InternalTopic topic;

    /** @throws UnsuitableTopicException if the topic that is there cannot serve */
    public SourceOffsets(KafkaClients clients, Admin admin, LocalLogs logs, InternalTopic topic) throws InterruptedException {
        this.logs = logs;
        this.topic = topic;
        this.log = new InternalTopicReader(clients, admin, topic, this::apply);
        if (topic.isExternal()) {
            log.load(Until.OPEN_TRANSACTION);
        }
    }

    /** All committed offsets of a connector; reads what has come to the topic first. */
    public Map<Map<String, Object>, Map<String, Object>> of(String connector) throws InterruptedException {
        Map<Integer, Long> stable = log.read(Until.OPEN_TRANSACTION);
        reading.lockInterruptibly();
        try {
            stable.forEach(this::readBehind);
        } finally {
            reading.unlock();
        }
        return table.of(connector);
    }

    private void readBehind(int partition, long stable) {
        LogReader reader = logs.reader(topic.name(), partition).orElseThrow(() -> new ConnectException(topic + " no longer exists"));
        UnstableTail tail = tails.compute(partition, (_, known) -> known == null || known.position() < stable ? new UnstableTail(stable) : known);
        long end = reader.endOffset(LogReader.Isolation.READ_UNCOMMITTED);
        while (tail.position() < end
                && tail.read(reader.read(tail.position(), SLICE_BYTES, LogReader.Isolation.READ_UNCOMMITTED).batches(), this::apply)) {
            // Slice by slice.
        }
    }

    private void apply(Record stored) {
        apply(bytes(stored.key()), bytes(stored.value()), stored.offset());
    }

    private static byte[] bytes(ByteBuffer buffer) {
        return buffer == null ? null : Utils.toArray(buffer);
    }

    private boolean apply(ConsumerRecord<byte[], byte[]> stored) {
        return apply(stored.key(), stored.value(), stored.offset());
    }

    private boolean apply(byte[] stored, byte[] value, long place) {
        try {
            if (stored == null || !(PlainJson.read(stored) instanceof List<?> key) || key.size() != 2
                    || !(key.get(0) instanceof String connector) || !(key.get(1) instanceof Map<?, ?> partition)) {
                throw new ConnectException("the key does not have the form [connector, partition]");
            }
            table.tell(connector, partition, value == null ? null : (Map<?, ?>) PlainJson.read(value), place);
            return true;
        } catch (ConnectException | ClassCastException e) {
            LOG.warn("{} offset {}: ignoring a record that is not a valid source offset: {}", topic.name(), place, e.getMessage());
            return false;
        }
    }

    /** Partitions of a map of the plugin's compared as stored ones are. */
    public static List<Map<String, Object>> normal(Iterable<? extends Map<String, ?>> partitions) {
        List<Map<String, Object>> normal = new ArrayList<>();
        partitions.forEach(partition -> normal.add(PlainJson.normalMap(partition)));
        return normal;
    }

    @Override
    public void close() {
        log.close();
    }
}
