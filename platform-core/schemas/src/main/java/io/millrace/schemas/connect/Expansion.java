package io.millrace.schemas.connect;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.DataException;

/**
 * Bounds the translation of one schema to a Connect schema, which is a tree. Named types can be recursive, or describe
 * exponentially many fields in a short text. Not thread-safe.
 */
final class Expansion {

    private static final int MAX_DEPTH = 200;
    private static final int MAX_TYPES = 100_000;

    private final Set<Object> enclosing = new HashSet<>();
    private int types;

    /** @param name the type's name for an error */
    <T> T of(Object type, String name, Supplier<T> translation) {
        if (!enclosing.add(type)) {
            throw new DataException(name + " is recursive, which Kafka Connect cannot represent");
        }
        try {
            if (enclosing.size() > MAX_DEPTH || ++types > MAX_TYPES) {
                throw new DataException(
                        "the schema expands to more than " + MAX_DEPTH + " levels or " + MAX_TYPES + " types");
            }
            return translation.get();
        } finally {
            enclosing.remove(type);
        }
    }
}
