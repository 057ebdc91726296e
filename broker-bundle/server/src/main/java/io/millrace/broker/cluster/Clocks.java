package io.millrace.broker.cluster;

import java.util.Optional;

/** Leases do not depend on what time it is, but records' times and how long these are kept do, whichever node leads a partition. */
final class Clocks {

    private static final long MOST_APART_MILLIS = 60_000;

    private Clocks() {
    }

    /** @return what is wrong and how it is mended, if the clocks are too far apart */
    static Optional<String> compare(long here, long there, String where) {
        long ahead = here - there;
        return Math.abs(ahead) <= MOST_APART_MILLIS ? Optional.empty() : Optional.of("the clock of this machine is " + Math.abs(ahead) / 1000 + " s "
                + (ahead > 0 ? "ahead of" : "behind") + " that of " + where + "; set both by a time server");
    }
}
