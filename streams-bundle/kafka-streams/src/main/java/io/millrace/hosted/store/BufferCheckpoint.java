package io.millrace.hosted.store;

import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.internals.BufferKey;
import org.apache.kafka.streams.state.internals.BufferValue;
import org.apache.kafka.streams.state.internals.RocksDBTimeOrderedKeyValueBuffer;
import org.apache.kafka.streams.state.internals.RocksDBTimeOrderedKeyValueBytesStore;
import org.apache.kafka.streams.state.internals.StoreInternals;
import org.apache.kafka.streams.state.internals.TimeOrderedKeyValueBuffer;

/**
 * The checkpoint of the buffer of {@code suppress} or of a join with a grace period: the changelog records of the
 * waiting entries. Restoring them also rebuilds the buffer's counters.
 */
record BufferCheckpoint(TimeOrderedKeyValueBuffer<?, ?, ?> buffer) implements CheckpointFormat {

    @Override
    public String name() {
        return "buffer";
    }

    @Override
    public long copyBytes() {
        return Math.max(0, buffer.bufferSize()) + (long) buffer.numRecords() * HeapBudget.ENTRY_OVERHEAD;
    }

    @Override
    public Map<String, String> save(Path directory) throws IOException {
        try (EntryFile file = new EntryFile(directory)) {
            if (buffer instanceof RocksDBTimeOrderedKeyValueBuffer<?, ?>) {
                saveJoinBuffer(file);
            } else {
                saveSuppressionBuffer(file);
            }
        }
        return Map.of();
    }

    private void saveJoinBuffer(EntryFile file) throws IOException {
        var store = (RocksDBTimeOrderedKeyValueBytesStore)
                Fields.get(buffer, "store").orElseThrow();
        try (KeyValueIterator<Bytes, byte[]> entries = store.fetchAll(0, Long.MAX_VALUE)) {
            while (entries.hasNext()) {
                KeyValue<Bytes, byte[]> entry = entries.next();
                file.write(entry.key.get(), entry.value);
            }
        }
    }

    private void saveSuppressionBuffer(EntryFile file) throws IOException {
        Map<?, ?> entries = (Map<?, ?>) Fields.get(buffer, "sortedMap").orElseThrow();
        for (Map.Entry<?, ?> entry : entries.entrySet()) {
            BufferKey key = (BufferKey) entry.getKey();
            file.write(StoreInternals.changelogKey(key), StoreInternals.changelogValue(key, (BufferValue)
                    entry.getValue()));
        }
    }

    @Override
    public void load(
            StoreCheckpoint checkpoint, StateStoreContext context, Consumer<ConsumerRecord<byte[], byte[]>> restore)
            throws IOException {
        EntryFile.read(
                checkpoint.directory(),
                (key, value) -> restore.accept(new ConsumerRecord<>(
                        buffer.name(),
                        context.taskId().partition(),
                        0,
                        0,
                        TimestampType.CREATE_TIME,
                        key.length,
                        value.length,
                        key,
                        value,
                        StoreInternals.changelogHeaders(),
                        Optional.empty())));
    }
}
