package io.millrace.broker.cluster;

import java.util.Optional;

/**
 * Detects clock skew between nodes. Leases do not depend on the wall clock, but record timestamps and retention do, on
 * whichever node leads a partition.
 */
final class Clocks {

    private static final long MOST_APART_MILLIS = 60_000;

    private Clocks() {
    }

    /** Returns the problem and its fix if the clocks differ too much. */
    static Optional<String> compare(long here, long there, String where) {
        long ahead = here - there;
        return Math.abs(ahead) <= MOST_APART_MILLIS ? Optional.empty() : Optional.of("the clock of this machine is " + Math.abs(ahead) / 1000 + " s "
                + (ahead > 0 ? "ahead of" : "behind") + " that of " + where + "; synchronize both with a time server (NTP)");
    }
}
