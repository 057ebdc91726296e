package io.millrace.kernel.pipeline;

/**
 * How far an object's output is behind.
 *
 * @param atLeast whether it was already behind when it was first seen, or that of an input is unknown
 */
record Freshness(long millis, boolean atLeast) {

    static final Freshness UNKNOWN = new Freshness(0, true);

    Freshness worse(Freshness other) {
        return new Freshness(Math.max(millis, other.millis), atLeast || other.atLeast);
    }

    double seconds() {
        return Math.round(millis / 100.0) / 10.0;
    }
}
