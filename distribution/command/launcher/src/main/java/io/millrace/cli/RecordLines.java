package io.millrace.cli;

import io.millrace.cli.record.RecordText;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Records on the standard output, until there are enough or nobody reads any more. One thread. */
final class RecordLines {

    private static final int BUFFER = 1 << 16;

    private final RecordText text;
    private final boolean json;
    private final OutputStream out = new BufferedOutputStream(System.out, BUFFER);
    private final TopicConverters converters;
    private final List<ConsumerRecord<byte[], byte[]>> waiting = new ArrayList<>();
    private long missing;
    private boolean closed;

    /** @param converters null if records are shown as they are */
    RecordLines(RecordText text, boolean json, long limit, TopicConverters converters) {
        this.text = text;
        this.json = json;
        this.missing = limit;
        this.converters = converters;
    }

    /** At the next {@link #flush} at the latest. */
    void print(ConsumerRecord<byte[], byte[]> record) throws IOException {
        if (isFull()) {
            return;
        }
        missing--;
        if (converters == null) {
            write(record);
        } else {
            waiting.add(record);
        }
    }

    private void write(ConsumerRecord<byte[], byte[]> record) throws IOException {
        try {
            out.write(json ? (Json.line(text.fields(record)) + "\n").getBytes(StandardCharsets.UTF_8) : text.line(record));
        } catch (IllegalArgumentException other) {
            out.flush();
            throw new IOException("offset " + record.offset() + " of partition " + record.partition() + ": " + other.getMessage(), other);
        }
    }

    /** Shows what was printed, and checks that it was written. {@link StandardOutput} tells a closed pipe from a full disk. */
    void flush() throws IOException {
        if (!waiting.isEmpty()) {
            for (ConsumerRecord<byte[], byte[]> record : converters.read(waiting)) {
                write(record);
            }
            waiting.clear();
        }
        out.flush();
        closed = System.out.checkError();
    }

    /** Whether something that was printed may not have arrived. */
    boolean isBroken() {
        return closed;
    }

    boolean isFull() {
        return missing == 0 || closed;
    }
}
