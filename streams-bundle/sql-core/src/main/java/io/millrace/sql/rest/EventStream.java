package io.millrace.sql.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.type.Jsonb;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A response of JSON lines. HTTP has no other way to notice a client that left, so an empty line is sent every second. */
final class EventStream implements AutoCloseable {

    private final OutputStream out;
    private final Cancellation cancellation;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param cancellation is cancelled once a write fails */
    EventStream(OutputStream out, Cancellation cancellation) {
        this.out = new BufferedOutputStream(out);
        this.cancellation = cancellation;
        Thread.ofVirtual().name("sql-heartbeat").start(() -> {
            try {
                while (!closed.await(1, TimeUnit.SECONDS)) {
                    write("\n", true);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    void send(String kind, Object value) {
        write(Jsonb.of(Map.of(kind, value)) + "\n", false);
    }

    void flush() {
        write("", true);
    }

    private synchronized void write(String text, boolean flush) {
        try {
            if (closed.getCount() > 0) {
                out.write(text.getBytes(UTF_8));
                if (flush) {
                    out.flush();
                }
            }
        } catch (IOException e) {
            cancellation.cancel();
        }
    }

    @Override
    public synchronized void close() {
        flush();
        closed.countDown();
    }
}
