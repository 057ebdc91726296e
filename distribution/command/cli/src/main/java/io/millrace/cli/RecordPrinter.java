package io.millrace.cli;

import io.millrace.cli.record.RecordFormatter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Prints records to standard output until the limit is reached or the output is closed. Not thread-safe. */
final class RecordPrinter {

    private static final int BUFFER_BYTES = 1 << 16;

    private final RecordFormatter formatter;
    private final boolean json;
    private final OutputStream out = new BufferedOutputStream(System.out, BUFFER_BYTES);
    private final TopicConverters converters;
    private final List<ConsumerRecord<byte[], byte[]>> pending = new ArrayList<>();
    private final SchemaDecoding decoding;
    private long remaining;
    private boolean closed;

    /** @param converters null to decode only the records that have a schema id */
    RecordPrinter(
            RecordFormatter formatter, boolean json, long limit, TopicConverters converters, SchemaDecoding decoding) {
        this.decoding = decoding;
        this.formatter = formatter;
        this.json = json;
        this.remaining = limit;
        this.converters = converters;
    }

    /** Prints a record. It may be buffered until the next {@link #flush}. */
    void print(ConsumerRecord<byte[], byte[]> record) throws IOException {
        if (isDone()) {
            return;
        }
        remaining--;
        if (converters == null && pending.isEmpty() && !decoding.appliesTo(record)) {
            out.write(line(record));
        } else {
            pending.add(record);
        }
    }

    /** Returns the line of a record, without printing or counting it. */
    byte[] format(ConsumerRecord<byte[], byte[]> record) throws IOException {
        boolean plain = converters == null && !decoding.appliesTo(record);
        return line(plain ? record : decode(List.of(record)).getFirst());
    }

    private List<ConsumerRecord<byte[], byte[]>> decode(List<ConsumerRecord<byte[], byte[]>> records)
            throws IOException {
        return converters == null ? decoding.decode(records) : converters.read(records);
    }

    private byte[] line(ConsumerRecord<byte[], byte[]> record) throws IOException {
        try {
            return json
                    ? (Json.line(formatter.fields(record)) + "\n").getBytes(StandardCharsets.UTF_8)
                    : formatter.line(record);
        } catch (IllegalArgumentException e) {
            out.flush();
            throw new IOException(
                    "offset " + record.offset() + " of partition " + record.partition() + ": " + e.getMessage(), e);
        }
    }

    /** Flushes the output and checks for errors. {@link StandardOutput} distinguishes broken pipes from full disks. */
    void flush() throws IOException {
        if (!pending.isEmpty()) {
            for (ConsumerRecord<byte[], byte[]> record : decode(pending)) {
                out.write(line(record));
            }
            pending.clear();
        }
        out.flush();
        closed = System.out.checkError();
    }

    /** Returns whether printed records may have been lost. */
    boolean hasWriteError() {
        return closed;
    }

    boolean isDone() {
        return remaining == 0 || closed;
    }
}
