package io.millrace.cli;

import io.millrace.cli.record.RecordText;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Prints records to standard output until the limit is reached or the output is closed. Not thread-safe. */
final class RecordLines {

    private static final int BUFFER = 1 << 16;

    private final RecordText text;
    private final boolean json;
    private final OutputStream out = new BufferedOutputStream(System.out, BUFFER);
    private final TopicConverters converters;
    private final List<ConsumerRecord<byte[], byte[]>> waiting = new ArrayList<>();
    private long missing;
    private boolean closed;

    /** @param converters null to print records without conversion */
    RecordLines(RecordText text, boolean json, long limit, TopicConverters converters) {
        this.text = text;
        this.json = json;
        this.missing = limit;
        this.converters = converters;
    }

    /** Prints a record. It may be buffered until the next {@link #flush}. */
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

    /** Flushes the output and checks for errors. {@link StandardOutput} distinguishes broken pipes from full disks. */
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

    /** Returns whether printed records may have been lost. */
    boolean isBroken() {
        return closed;
    }

    boolean isFull() {
        return missing == 0 || closed;
    }
}
