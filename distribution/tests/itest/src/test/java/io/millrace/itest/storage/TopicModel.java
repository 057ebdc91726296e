package io.millrace.itest.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/** A topic of the differential test, and every record that was acknowledged in it. */
final class TopicModel {

    enum Timestamps {
        RECENT,
        MISSING,
        EXTREME,
        LOG_APPEND_TIME
    }

    enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    /** @param digest of the key, the value and the headers */
    record Written(int id, ByteBuffer key, boolean isTombstone, long digest, long timestamp, Transaction transaction) {}

    static final class Transaction {

        State state;

        Transaction(State state) {
            this.state = state;
        }
    }

    final TopicPartition partition;
    final String policy;
    final Timestamps timestamps;
    final boolean hasTinySegments;
    /** Without transactions the offsets are the same on every broker. Markers race with other records. */
    final boolean hasTransactions;

    final NavigableMap<Long, Written> records = new TreeMap<>();
    long startOffset;

    TopicModel(String name, String policy, Random random) {
        this.partition = new TopicPartition(name, 0);
        this.policy = policy;
        this.timestamps = RecordGenerator.oneOf(random, List.of(Timestamps.values()));
        this.hasTinySegments = random.nextBoolean();
        this.hasTransactions = random.nextBoolean();
    }

    boolean isCompacted() {
        return policy.contains("compact");
    }

    NewTopic toNewTopic() {
        Map<String, String> config = new HashMap<>(Map.of(
                "cleanup.policy",
                policy,
                // No record may expire, whether it has a timestamp or not.
                "retention.ms",
                timestamps == Timestamps.EXTREME ? "-1" : "604800000",
                "internal.segment.bytes",
                hasTinySegments ? "20000" : "1500000",
                "max.message.bytes",
                "1400000",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "500",
                "file.delete.delay.ms",
                "5000",
                "message.timestamp.after.max.ms",
                Long.toString(Long.MAX_VALUE)));
        if (timestamps == Timestamps.LOG_APPEND_TIME) {
            config.put("message.timestamp.type", "LogAppendTime");
        }
        return new NewTopic(partition.topic(), Optional.of(1), Optional.empty()).configs(config);
    }

    /** Returns the offset of the first record of an open transaction; {@link Long#MAX_VALUE} if there is none. */
    long firstOpenOffset() {
        return records.entrySet().stream()
                .filter(record -> record.getValue().transaction.state == State.OPEN)
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns what a {@code read_committed} consumer gets if nothing is compacted. */
    List<Written> committed() {
        return records.subMap(startOffset, Math.max(startOffset, firstOpenOffset())).values().stream()
                .filter(record -> record.transaction.state == State.COMMITTED)
                .toList();
    }

    /** Returns the ids of the records, or for a compacted topic those of the table that a consumer ends up with. */
    List<Integer> essence(Collection<Written> read) {
        if (!isCompacted()) {
            return read.stream().map(Written::id).toList();
        }
        Map<ByteBuffer, Integer> table = new HashMap<>();
        read.forEach(record -> table.compute(record.key, (_, _) -> record.isTombstone ? null : record.id));
        return table.values().stream().sorted().toList();
    }

    static long digest(byte[] key, byte[] value, Iterable<Header> headers) {
        CRC32C crc = new CRC32C();
        update(crc, key);
        update(crc, value);
        for (Header header : headers) {
            update(crc, header.key().getBytes(StandardCharsets.UTF_8));
            update(crc, header.value());
        }
        return crc.getValue();
    }

    private static void update(CRC32C crc, byte[] field) {
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, field == null ? -1 : field.length));
        crc.update(field == null ? new byte[0] : field);
    }

    @Override
    public String toString() {
        return partition.topic() + " (" + policy + ", " + timestamps + (hasTinySegments ? ", tiny segments" : "")
                + (hasTransactions ? ", transactions)" : ")");
    }
}
