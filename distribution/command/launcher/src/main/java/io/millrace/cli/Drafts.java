package io.millrace.cli;

import io.millrace.cli.record.Draft;
import io.millrace.cli.record.Form;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Serializes input records and passes them to a writer. Records that need a converter are sent to the node in batches.
 * Not thread-safe.
 */
final class Drafts {

    /** Keeps a request below the node's size limit, unless a single record exceeds it. */
    private static final int MOST_BYTES = 256 << 10;

    private final Writer writer;
    private final Form keys;
    private final Form values;
    private final TopicConverters converters;
    private final String topic;
    private final List<Draft> waiting = new ArrayList<>();
    private int bytes;

    /** @param converters null if neither keys nor values use a converter */
    Drafts(Writer writer, String topic, Form keys, Form values, TopicConverters converters) {
        this.writer = writer;
        this.topic = topic;
        this.keys = keys;
        this.values = values;
        this.converters = converters;
    }

    /**
     * Writes a record. If it needs a converter, it may be buffered until the next {@link #flush}.
     *
     * @throws IllegalArgumentException if the key or the value is not valid for its type
     */
    void write(Draft typed) throws IOException {
        Draft draft;
        try {
            draft = typed.converted(typed.key() == null ? null : keys.write(typed.key()), typed.value() == null ? null : values.write(typed.value()), List.of());
        } catch (IllegalArgumentException other) {
            throw new IllegalArgumentException(typed.what() + ": " + other.getMessage(), other);
        }
        if (converters == null) {
            writer.write(draft);
            return;
        }
        int size = (draft.key() == null ? 0 : draft.key().length) + (draft.value() == null ? 0 : draft.value().length);
        if (bytes + size > MOST_BYTES) {
            flush();
        }
        waiting.add(draft);
        bytes += size;
    }

    void flush() throws IOException {
        if (!waiting.isEmpty()) {
            // The schema comes from the topic's newest record, which may still be in the producer's buffer.
            writer.finish();
            List<Draft> drafts = List.copyOf(waiting);
            waiting.clear();
            bytes = 0;
            converters.write(topic, drafts, writer);
        }
    }
}
