package io.millrace.hosted.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.internals.WrappedStateStore;

/** Names the type of a state store, by its layers and the options that change its behaviour. */
public final class StoreType {

    private StoreType() {}

    /** Returns the layers from the outside in. The changelog layer is omitted, because it does not affect results. */
    public static String of(StateStore store) {
        List<String> layers = new ArrayList<>();
        boolean duplicates = false;
        for (StateStore layer = store; layer != null; layer = inner(layer).orElse(null)) {
            Class<?> type = layer.getClass();
            if (!type.getName().startsWith("org.apache.kafka.streams.")) {
                return type.getName();
            }
            duplicates |= Fields.find(layer, "retainDuplicates").equals(Optional.of(true));
            if (!type.getSimpleName().startsWith("ChangeLogging")) {
                layers.add(type.getSimpleName());
            }
        }
        return String.join("/", layers) + (duplicates ? " with duplicates" : "");
    }

    /** Adapters and buffers do not extend {@link WrappedStateStore}. */
    private static Optional<StateStore> inner(StateStore layer) {
        if (layer instanceof WrappedStateStore<?, ?, ?> wrapper) {
            return Optional.of(wrapper.wrapped());
        }
        return Stream.of("store", "inner", "wrapped")
                .flatMap(field -> Fields.find(layer, field).stream())
                .filter(StateStore.class::isInstance)
                .map(StateStore.class::cast)
                .findFirst();
    }
}
