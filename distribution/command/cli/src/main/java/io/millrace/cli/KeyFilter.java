package io.millrace.cli;

import io.millrace.cli.record.SerdeType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Implements {@code consume --key}. The key is parsed as the type that {@code --key-as} sets. */
final class KeyFilter {

    private final String keyText;
    private final byte[] bytes;
    private final TopicConverters converters;

    /**
     * @param keyText null to match any key
     * @param converters the key converters; null unless the type is {@code converter}
     * @throws IllegalArgumentException if the key is not valid for the type
     */
    KeyFilter(String keyText, SerdeType type, TopicConverters converters) {
        this.keyText = keyText;
        this.bytes = keyText == null ? null : type.serialize(keyText.getBytes(StandardCharsets.UTF_8));
        this.converters = converters;
    }

    /** @return the indexes of the records that have the key */
    BitSet matches(List<ConsumerRecord<byte[], byte[]>> records) throws IOException {
        BitSet matches = new BitSet();
        List<ConsumerRecord<byte[], byte[]>> converted =
                keyText == null || converters == null || records.isEmpty() ? null : converters.read(records);
        for (int i = 0; i < records.size(); i++) {
            matches.set(
                    i,
                    keyText == null
                            || Arrays.equals(bytes, records.get(i).key())
                            || converted != null && isSameJson(converted.get(i).key()));
        }
        return matches;
    }

    /** Spaces and the order of fields do not matter, and a string needs no quotes. */
    private boolean isSameJson(byte[] key) {
        Object found = key == null ? null : value(new String(key, StandardCharsets.UTF_8));
        return found != null && (found.equals(keyText) || Objects.equals(found, value(keyText)));
    }

    private static Object value(String text) {
        try {
            return Json.read(text);
        } catch (IOException _) {
            return text;
        }
    }
}
