package io.millrace.hosted.task;

import io.millrace.api.http.HttpError;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.serialization.BooleanDeserializer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.BytesDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.DoubleDeserializer;
import org.apache.kafka.common.serialization.FloatDeserializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.ShortDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.UUIDDeserializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.StateSerdes;

/** A key as people write it, made one of a store. */
public final class TextKey {

    private TextKey() {}

    /** @throws HttpError if the store has keys of a kind that the text is none of */
    public static Object of(StateStore store, String text) {
        Deserializer<?> keys = deserializer(store);
        try {
            return switch (keys) {
                case StringDeserializer _ -> text;
                case LongDeserializer _ -> Long.valueOf(text);
                case IntegerDeserializer _ -> Integer.valueOf(text);
                case ShortDeserializer _ -> Short.valueOf(text);
                case DoubleDeserializer _ -> Double.valueOf(text);
                case FloatDeserializer _ -> Float.valueOf(text);
                case BooleanDeserializer _ -> Boolean.valueOf(text);
                case UUIDDeserializer _ -> UUID.fromString(text);
                case ByteArrayDeserializer _ -> text.getBytes(StandardCharsets.UTF_8);
                case BytesDeserializer _ -> Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
                // Such as JSON, which is a text.
                default -> keys.deserialize("", text.getBytes(StandardCharsets.UTF_8));
            };
        } catch (RuntimeException e) {
            throw new HttpError(400, "\"" + text + "\" is not a valid key for store " + store.name() + ", whose key deserializer is " + keys.getClass().getSimpleName()
                    + ": " + Failure.line(e));
        }
    }

    /** Texts if the store does not say. */
    private static Deserializer<?> deserializer(StateStore store) {
        for (Class<?> type = store.getClass(); type != null; type = type.getSuperclass()) {
            try {
                Field serdes = type.getDeclaredField("serdes");
                serdes.setAccessible(true);
                if (serdes.get(store) instanceof StateSerdes<?, ?> known) {
                    return known.keyDeserializer();
                }
            } catch (NoSuchFieldException _) {
                // Perhaps what it extends has it.
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return new StringDeserializer();
    }
}
