package io.millrace.broker.tier;

import java.util.Objects;
import java.util.Optional;

/** The failures of one recurring action, and its exponential backoff. One thread writes at a time. */
final class Retry {

    private static final long FIRST_BACKOFF_MS = 200;
    private static final long MAX_BACKOFF_MS = 10_000;

    private volatile int failures;
    private volatile long retryAt;
    private volatile String error;

    /** Returns whether this is the failure from which on it is reported. A single one is routine. */
    boolean failed(Throwable cause, long now) {
        int count = failures + 1;
        error = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        retryAt = now + Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS << Math.min(count - 1, 16));
        failures = count;
        return count == 2;
    }

    void succeeded() {
        failures = 0;
        retryAt = 0;
    }

    long retryAt() {
        return retryAt;
    }

    /** Returns the last error, if the action has failed repeatedly. */
    Optional<String> problem() {
        return failures < 2 ? Optional.empty() : Optional.of(error);
    }
}
