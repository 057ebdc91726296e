package io.millrace.cli;

import io.millrace.cli.record.InputRecord;
import io.millrace.cli.record.SerdeType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Serializes input records and passes them to a writer. Records that need a converter are sent to the node in batches.
 * Not thread-safe.
 */
final class RecordEncoder {

    /** Keeps a request below the node's size limit, unless a single record exceeds it. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final RecordWriter writer;
    private final SerdeType keyType;
    private final SerdeType valueType;
    private final TopicConverters converters;
    private final String topic;
    private final List<InputRecord> pending = new ArrayList<>();
    private int pendingBytes;

    /** @param converters null if neither keys nor values use a converter */
    RecordEncoder(
            RecordWriter writer, String topic, SerdeType keyType, SerdeType valueType, TopicConverters converters) {
        this.writer = writer;
        this.topic = topic;
        this.keyType = keyType;
        this.valueType = valueType;
        this.converters = converters;
    }

    /**
     * Writes a record. If it needs a converter, it may be buffered until the next {@link #flush}.
     *
     * @throws IllegalArgumentException if the key or the value is not valid for its type
     */
    void write(InputRecord input) throws IOException {
        InputRecord record;
        try {
            record = input.withContent(
                    input.key() == null ? null : keyType.serialize(input.key()),
                    input.value() == null ? null : valueType.serialize(input.value()),
                    List.of());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(input.label() + ": " + e.getMessage(), e);
        }
        if (converters == null) {
            writer.write(record);
            return;
        }
        int size =
                (record.key() == null ? 0 : record.key().length) + (record.value() == null ? 0 : record.value().length);
        if (pendingBytes + size > MAX_BATCH_BYTES) {
            flush();
        }
        pending.add(record);
        pendingBytes += size;
    }

    void flush() throws IOException {
        if (!pending.isEmpty()) {
            // The schema comes from the topic's newest record, which may still be in the producer's buffer.
            writer.finish();
            List<InputRecord> batch = List.copyOf(pending);
            pending.clear();
            pendingBytes = 0;
            converters.write(topic, batch, writer);
        }
    }
}
