package io.millrace.hosted.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.state.internals.RocksDBTimeOrderedKeyValueBuffer;

/**
 * Restores the buffer of a stream-table join with a grace period. Kafka Streams 4.3 loses its records: it writes
 * changelog keys as prefix, time, key and sequence number, but reads them as key, time and sequence number. It also
 * restores neither the record count nor the sequence number.
 */
public final class JoinBufferRestorer implements RecordBatchingStateRestoreCallback {

    private static final int PREFIX_BYTES = 1;

    private final RocksDBTimeOrderedKeyValueBuffer<?, ?> buffer;
    private final RecordBatchingStateRestoreCallback callback;
    private final Set<Bytes> bufferedKeys = new HashSet<>();
    private int sequence;

    /** @param callback the callback that the buffer registered */
    public JoinBufferRestorer(
            RocksDBTimeOrderedKeyValueBuffer<?, ?> buffer, RecordBatchingStateRestoreCallback callback) {
        this.buffer = buffer;
        this.callback = callback;
    }

    @Override
    public void restoreBatch(Collection<ConsumerRecord<byte[], byte[]>> records) {
        List<ConsumerRecord<byte[], byte[]>> converted = new ArrayList<>(records.size());
        for (ConsumerRecord<byte[], byte[]> record : records) {
            byte[] key = record.key();
            if (record.value() == null) {
                bufferedKeys.remove(Bytes.wrap(key));
            } else {
                bufferedKeys.add(Bytes.wrap(key));
            }
            sequence = Math.max(sequence, ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES));
            converted.add(new ConsumerRecord<>(
                    record.topic(), record.partition(), record.offset(), keyFirst(key), record.value()));
        }
        callback.restoreBatch(converted);
        Fields.set(buffer, "numRecords", bufferedKeys.size());
        Fields.set(buffer, "seqnum", sequence);
    }

    private static byte[] keyFirst(byte[] timeFirst) {
        int keyStart = PREFIX_BYTES + Long.BYTES;
        int keyEnd = timeFirst.length - Integer.BYTES;
        return ByteBuffer.allocate(timeFirst.length - PREFIX_BYTES)
                .put(timeFirst, keyStart, keyEnd - keyStart)
                .put(timeFirst, PREFIX_BYTES, Long.BYTES)
                .put(timeFirst, keyEnd, Integer.BYTES)
                .array();
    }
}
