package io.millrace.broker.replica.simulation;

/** An invariant does not hold. */
final class Violation extends RuntimeException {

    Violation(String message) {
        super(message);
    }

    Violation(String message, Throwable cause) {
        super(message, cause);
    }
}
