package io.millrace.broker.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * A tiered log needs something from the remote store that it does not have now. This says nothing about which records
 * exist, so the caller must try again. The log notifies its listeners when that is worthwhile.
 */
public final class RemoteReadException extends KafkaStorageException {

    private static final long serialVersionUID = 1L;

    private final boolean loading;
    private final transient CompletableFuture<?> retry;

    /**
     * @param loading whether it is on its way and nothing has gone wrong
     * @param retry completes, before the listeners are notified, when another attempt may have a different outcome
     */
    public RemoteReadException(String message, boolean loading, CompletableFuture<?> retry) {
        super(message);
        this.loading = loading;
        this.retry = retry;
    }

    /** Whether the data is on its way, so that there is no error to report. */
    public boolean isLoading() {
        return loading;
    }

    public boolean isRetryDue() {
        return retry.isDone();
    }

    /** Blocks until another attempt is due or the time is up, and returns whether it is due. */
    public boolean awaitRetry(Duration timeout) throws InterruptedException {
        try {
            retry.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException _) {
            return true;
        } catch (TimeoutException _) {
            return false;
        }
    }
}
