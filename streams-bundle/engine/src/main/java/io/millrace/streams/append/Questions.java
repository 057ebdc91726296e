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
record Questions(Duration atMost) {

    private static final long PAUSE_MILLIS = 50;

    /**
     * Sends a request and waits for the response. Retries after retriable errors.
     *
     * @param errorMapper converts the future's failure to the exception to throw
     * @throws TimeoutException if the timeout expires; the outcome of the request is then unknown
     */
    <T> T ask(String what, Supplier<CompletableFuture<T>> question, Function<Throwable, RuntimeException> refusal) {
        long deadline = System.nanoTime() + atMost.toNanos();
        while (true) {
            try {
                return question.get().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException failed) {
                RuntimeException refused = refusal.apply(failed.getCause());
                if (!(refused instanceof RetriableException) || deadline - System.nanoTime() <= 0) {
                    throw refused;
                }
                pause();
            } catch (java.util.concurrent.TimeoutException late) {
                throw new TimeoutException("Timeout expired after " + atMost.toMillis() + "ms while awaiting " + what, late);
            } catch (InterruptedException stopped) {
                throw new InterruptException(stopped);
            }
        }
    }

    static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException stopped) {
            throw new InterruptException(stopped);
        }
    }

    /** Waits without a timeout for a future that never completes exceptionally. */
    static void await(CompletableFuture<Void> sent) {
        try {
            sent.get();
        } catch (InterruptedException stopped) {
            throw new InterruptException(stopped);
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible.getCause());
        }
    }
}
