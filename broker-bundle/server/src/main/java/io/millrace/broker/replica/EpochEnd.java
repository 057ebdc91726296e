package io.millrace.broker.replica;

import java.util.Optional;

/** Where the records of a leader epoch end in a log. */
public record EpochEnd(int epoch, long offset) {

    /**
     * The leader's side of KIP-101 and KIP-320: whether a log that ends at {@code offset}, in {@code lastEpoch}, has something else than this one.
     *
     * @param epoch the end of {@code lastEpoch} here
     * @return what both may have in common at most; empty if the other log is a beginning of this one
     */
    public static Optional<EpochEnd> diverging(EpochEnd epoch, int lastEpoch, long offset) {
        boolean diverges = epoch.epoch >= 0 && (epoch.epoch < lastEpoch || epoch.offset < offset);
        return diverges ? Optional.of(epoch) : Optional.empty();
    }
}
