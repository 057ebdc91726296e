package io.millrace.cli;

import io.millrace.cli.record.Draft;
import io.millrace.cli.record.Form;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Records as somebody typed them, on their way to a writer that takes bytes. Those for converters go to the node together. One thread. */
final class Drafts {

    /** A request is smaller than what a node takes, unless one record is not. */
    private static final int MOST_BYTES = 256 << 10;

    private final Writer writer;
    private final Form keys;
    private final Form values;
    private final TopicConverters converters;
    private final String topic;
    private final List<Draft> waiting = new ArrayList<>();
    private int bytes;

    /** @param converters null if neither keys nor values are for one */
    Drafts(Writer writer, String topic, Form keys, Form values, TopicConverters converters) {
        this.writer = writer;
        this.topic = topic;
        this.keys = keys;
        this.values = values;
        this.converters = converters;
    }

    /**
     * With a converter at the next {@link #flush} at the latest.
     *
     * @throws IllegalArgumentException if the key or the value is not of its form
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
            // The newest record of the topic has the schema, and may be one of those before.
            writer.finish();
            List<Draft> drafts = List.copyOf(waiting);
            waiting.clear();
            bytes = 0;
            converters.write(topic, drafts, writer);
        }
    }
}
