package io.millrace.broker.cluster;

import java.util.Optional;

/**
 * Detects clock skew between nodes. Leases do not depend on the wall clock, but record timestamps and retention do, on
 * whichever node leads a partition.
 */
final class ClockSkew {

    private static final long MAX_SKEW_MILLIS = 60_000;

    private ClockSkew() {}

    /** Returns the problem and its fix if the clocks differ too much. */
    static Optional<String> check(long localMillis, long remoteMillis, String remoteName) {
        long ahead = localMillis - remoteMillis;
        return Math.abs(ahead) <= MAX_SKEW_MILLIS
                ? Optional.empty()
                : Optional.of("the clock of this machine is " + Math.abs(ahead) / 1000 + " s "
                        + (ahead > 0 ? "ahead of" : "behind") + " that of " + remoteName
                        + "; synchronize both with a time server (NTP)");
    }
}
