package io.millrace.hosted.store;

import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.processor.StateStoreContext;

/** The checkpoint of a heap store: a copy of its entries. */
record HeapCheckpoint(HeapStore store) implements CheckpointFormat {

    @Override
    public String name() {
        return "heap";
    }

    @Override
    public long copyBytes() {
        return store.bytes();
    }

    @Override
    public Map<String, String> save(Path directory) throws IOException {
        try (EntryFile file = new EntryFile(directory)) {
            store.save(file);
        }
        return Map.of();
    }

    /** Bypasses the restore callback, because the entries already have the store's format. */
    @Override
    public void load(
            StoreCheckpoint checkpoint, StateStoreContext context, Consumer<ConsumerRecord<byte[], byte[]>> restore)
            throws IOException {
        EntryFile.read(checkpoint.directory(), store::load);
    }
}
