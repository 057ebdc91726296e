package io.millrace.hosted.store;

import java.lang.reflect.Field;
import java.util.Optional;

/** Reads and writes non-public fields of Kafka Streams objects. */
public final class Fields {

    private Fields() {}

    /** Returns the value of a field that the object's class declares or inherits, or empty if it is null or absent. */
    public static Optional<Object> find(Object owner, String name) {
        return field(owner, name).map(field -> read(field, owner));
    }

    /** As {@link #find}, but throws if the field is absent. */
    public static Optional<Object> get(Object owner, String name) {
        return Optional.ofNullable(read(required(owner, name), owner));
    }

    static void set(Object owner, String name, Object value) {
        try {
            required(owner, name).set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Field required(Object owner, String name) {
        return field(owner, name)
                .orElseThrow(() -> new IllegalStateException(owner.getClass().getName() + " has no field " + name));
    }

    private static Optional<Field> field(Object owner, String name) {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return Optional.of(field);
                }
            }
        }
        return Optional.empty();
    }

    static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
