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
 * What a producer's methods wait for.
 *
 * @param atMost for how long one waits, tries after errors that pass included
 */
record Questions(Duration atMost) {

    private static final long PAUSE_MILLIS = 50;

    /**
     * Asks until there is an answer.
     *
     * @param refusal of a future's failure
     * @throws TimeoutException if it takes too long; then it is not known whether it was done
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

    /** For as long as it takes. It does not fail. */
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
