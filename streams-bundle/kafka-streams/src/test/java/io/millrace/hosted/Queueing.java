package io.millrace.hosted;

import java.util.Set;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

/** Holds each value in a store until its time is due, and then once more, by reinserting it while iterating. */
final class Queueing extends ContextualProcessor<String, String, String, String> {

    private static final long DELAY_MS = 5;

    private final String store;

    private Queueing(String store) {
        this.store = store;
    }

    static ProcessorSupplier<String, String, String, String> supplier(String store, boolean persistent) {
        StoreBuilder<?> builder = Stores.keyValueStoreBuilder(
                persistent ? Stores.persistentKeyValueStore(store) : Stores.inMemoryKeyValueStore(store),
                Serdes.Long(),
                Serdes.String());
        return new ProcessorSupplier<>() {
            @Override
            public Processor<String, String, String, String> get() {
                return new Queueing(store);
            }

            @Override
            public Set<StoreBuilder<?>> stores() {
                return Set.of(builder);
            }
        };
    }

    @Override
    public void process(Record<String, String> record) {
        KeyValueStore<Long, String> due = context().getStateStore(store);
        due.put(record.timestamp() + DELAY_MS, record.value());
        try (KeyValueIterator<Long, String> entries = due.range(0L, record.timestamp())) {
            while (entries.hasNext()) {
                KeyValue<Long, String> entry = entries.next();
                due.delete(entry.key);
                if (entry.value.endsWith("?")) {
                    context().forward(record.withValue(entry.value));
                } else {
                    due.put(entry.key + 1, entry.value + "?");
                }
            }
        }
    }
}
