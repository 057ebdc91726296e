package io.millrace.hosted.store;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.internals.AbstractSegments;

/** The objects that a Kafka Streams store consists of: its wrappers, adapters, bytes store and segment list. */
final class StoreGraph {

    private static final String PACKAGE = "org.apache.kafka.streams.state.internals.";

    private final List<Object> parts = new ArrayList<>();

    StoreGraph(StateStore store) {
        add(store);
    }

    private void add(Object part) {
        if (parts.stream().anyMatch(known -> known == part)) {
            return;
        }
        parts.add(part);
        for (Class<?> type = part.getClass(); type.getName().startsWith(PACKAGE); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    Object value = Fields.read(field, part);
                    if (value instanceof StateStore || value instanceof AbstractSegments<?>) {
                        add(value);
                    }
                }
            }
        }
    }

    <T> List<T> parts(Class<T> type) {
        return parts.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the values of a field in all parts that have it. */
    List<Object> values(String field) {
        return parts.stream().flatMap(part -> Fields.find(part, field).stream()).toList();
    }

    /** Returns the highest value of a numeric field, or empty if no part has it. */
    OptionalLong max(String field) {
        return values(field).stream()
                .mapToLong(value -> ((Number) value).longValue())
                .max();
    }

    /** Sets a field in all parts that have it. */
    void set(String field, Object value) {
        parts.stream()
                .filter(part -> Fields.find(part, field).isPresent())
                .forEach(part -> Fields.set(part, field, value));
    }
}
