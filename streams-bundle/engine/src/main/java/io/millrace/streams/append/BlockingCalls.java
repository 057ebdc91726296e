package io.millrace.streams.append;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The blocking waits of the producer's methods.
 *
 * @param timeout the limit for one call, including its retries
 */
record BlockingCalls(Duration timeout) {

    private static final long RETRY_BACKOFF_MS = 50;

    /**
     * Sends a request and waits for the response. Retries after retriable errors.
     *
     * @param errorMapper converts the future's failure to the exception to throw
     * @throws TimeoutException if the timeout expires; the outcome of the request is then unknown
     */
    <T> T call(
            String description,
            Supplier<CompletableFuture<T>> request,
            Function<Throwable, RuntimeException> errorMapper) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return request.get().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                RuntimeException error = errorMapper.apply(e.getCause());
                if (!(error instanceof RetriableException) || deadline - System.nanoTime() <= 0) {
                    throw error;
                }
                backOff();
            } catch (java.util.concurrent.TimeoutException _) {
                // Without a cause, like Kafka's: callers report a cause's message, and this one has none.
                throw new TimeoutException(
                        "Timeout expired after " + timeout.toMillis() + "ms while awaiting " + description);
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }

    static void backOff() {
        try {
            Thread.sleep(RETRY_BACKOFF_MS);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Waits without a timeout for a future that never completes exceptionally. */
    static void await(CompletableFuture<Void> future) {
        try {
            future.get();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
