package io.millrace.broker.replica;

import java.util.Optional;

/** The end offset of a leader epoch in a log. */
public record EpochEnd(int epoch, long offset) {

    /**
     * The leader's side of log divergence detection (KIP-101, KIP-320), for a follower whose log ends at {@code offset}
     * in {@code lastEpoch}.
     *
     * @param epoch the end of {@code lastEpoch} in the leader's log
     * @return the diverging epoch, an upper bound of the common prefix; empty if the follower's log is a prefix of the
     *     leader's
     */
    public static Optional<EpochEnd> diverging(EpochEnd epoch, int lastEpoch, long offset) {
        boolean diverges = epoch.epoch >= 0 && (epoch.epoch < lastEpoch || epoch.offset < offset);
        return diverges ? Optional.of(epoch) : Optional.empty();
    }
}
