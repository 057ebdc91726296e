package io.millrace.benchmarks;

import java.io.IOException;
import java.util.function.Consumer;

/** One durable queue of a broker under measurement, with its members. */
interface MeasuredQueue extends AutoCloseable {

    /** Opens a queue whose members pass each value to {@code receiver} before they acknowledge it. */
    @FunctionalInterface
    interface Broker {
        MeasuredQueue open(String name, int members, Consumer<byte[]> receiver) throws Exception;
    }

    /** Does not wait for the broker. */
    void send(byte[] value) throws Exception;

    /** Blocks until the broker has confirmed everything that was sent. */
    void flush() throws Exception;

    @Override
    void close() throws IOException, InterruptedException;
}
