package io.millrace.broker.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Hides the latency of many requests to an object store. */
public final class Parallel {

    private static final int REQUESTS = 16;

    @FunctionalInterface
    public interface Request<T> {
        void send(T item) throws IOException;
    }

    private Parallel() {}

    /** Blocks until all have succeeded, or one has failed and no other is running. */
    public static <T> void forEach(Collection<T> items, Request<T> request) throws IOException {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(REQUESTS, Thread.ofVirtual().factory())) {
            List<Future<T>> pending = items.stream()
                    .map(item -> threads.submit(() -> {
                        request.send(item);
                        return item;
                    }))
                    .toList();
            try {
                for (Future<T> result : pending) {
                    result.get();
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            } finally {
                pending.forEach(result -> result.cancel(false));
            }
        }
    }
}
