package io.millrace.hosted.task;

import io.millrace.hosted.store.Fields;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.StateSerdes;

/** Serializes keys and values with the serdes that the program gave a store. Results are empty for a custom store. */
final class StoreSerializers {

    private final Optional<StateSerdes<?, ?>> serdes;

    StoreSerializers(StateStore store) {
        // A versioned store delegates to an inner metered store.
        serdes = Fields.find(Fields.find(store, "internal").orElse(store), "serdes")
                .map(found -> found instanceof StateSerdes<?, ?> known ? known : null);
    }

    Optional<byte[]> key(Object key) {
        return serialize(StateSerdes::keySerializer, key);
    }

    /** @param value a value without the timestamp or headers that the store adds */
    Optional<byte[]> value(Object value) {
        return serialize(known -> unwrap(known.valueSerializer()), value);
    }

    private static Serializer<?> unwrap(Serializer<?> serializer) {
        if (!serializer.getClass().getPackageName().equals("org.apache.kafka.streams.state.internals")) {
            return serializer;
        }
        return (Serializer<?>) Fields.find(serializer, "valueSerializer")
                .or(() -> Fields.find(serializer, "aggregationSerializer"))
                .orElse(serializer);
    }

    @SuppressWarnings("unchecked")
    private Optional<byte[]> serialize(Function<StateSerdes<?, ?>, Serializer<?>> serializer, Object object) {
        return serdes.map(known ->
                ((Serializer<Object>) serializer.apply(known)).serialize(known.topic(), new RecordHeaders(), object));
    }
}
