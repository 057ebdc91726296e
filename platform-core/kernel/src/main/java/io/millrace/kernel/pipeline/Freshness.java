package io.millrace.kernel.pipeline;

/**
 * How far an object's output is behind.
 *
 * @param atLeast whether it was already behind when it was first seen
 */
record Freshness(long millis, boolean atLeast) {

    Freshness worse(Freshness other) {
        return new Freshness(Math.max(millis, other.millis), atLeast || other.atLeast);
    }

    double seconds() {
        return Math.round(millis / 100.0) / 10.0;
    }
}
