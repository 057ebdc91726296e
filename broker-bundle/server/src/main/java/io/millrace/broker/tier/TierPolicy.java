package io.millrace.broker.tier;

import io.millrace.broker.log.LocalTier.Extent;
import io.millrace.broker.log.TierLimits;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongToIntFunction;
import java.util.stream.Stream;

/**
 * Decides what a tiered partition keeps, and when it uploads. Pure.
 *
 * @param pending the local log after the tiered end, so that every record counts once
 * @param stableEnd nothing at or after it may be deleted
 */
record TierPolicy(TierLimits limits, Manifest manifest, List<Extent> pending, long stableEnd, long now) {

    static final long NEVER = Long.MAX_VALUE;

    /** @param reviewAt when time alone may move the offset; not after now if it waits for the stable end */
    record Start(long offset, long reviewAt) {}

    /** Offsets that neither tier has. */
    record Gap(long startOffset, long endOffset) {}

    /** Applies {@code retention.ms} and {@code retention.bytes}. */
    Start logStart() {
        return expire(manifest.startOffset(), pending, limits.retentionMs(), limits.retentionBytes());
    }

    /** Applies local retention, which removes only whole remote segments. */
    Start localStart(long current) {
        return expire(current, List.of(), limits.localRetentionMs(), limits.localRetentionBytes());
    }

    private Start expire(long start, List<Extent> expirable, long maxAgeMs, long maxBytes) {
        List<RemoteSegment> remote = manifest.from(start);
        long bytes = maxBytes < 0
                ? 0
                : remote.stream().mapToLong(RemoteSegment::bytes).sum() + bytes(pending);
        Iterator<Extent> extents = Stream.concat(remote.stream().map(TierPolicy::extent), expirable.stream())
                .iterator();
        long offset = start;
        while (extents.hasNext()) {
            Extent first = extents.next();
            if (offset > start) {
                // A gap expires with the records before it.
                offset = Math.max(offset, Math.min(first.baseOffset(), stableEnd));
            }
            bytes -= first.bytes();
            if (maxBytes < 0 || bytes < maxBytes) {
                long expiry =
                        maxAgeMs < 0 ? NEVER : plus(plus(first.newestTime().getAsLong(), maxAgeMs), 1);
                if (now < expiry) {
                    return new Start(offset, expiry);
                }
            }
            if (first.endOffset() > stableEnd) {
                return new Start(offset, now);
            }
            offset = first.endOffset();
        }
        return new Start(offset, NEVER);
    }

    /** Returns when the first pending extent may be uploaded, given that it is closed (KIP-1241). */
    long uploadAt() {
        long lagMs = limits.copyLagMs();
        long lagBytes = limits.copyLagBytes();
        Extent first = pending.getFirst();
        if (limits.copyDisabled()) {
            return NEVER;
        }
        if (lagMs == 0 || (lagBytes < 0 ? lagMs < 0 : bytes(pending) - first.bytes() >= lagBytes)) {
            return now;
        }
        if (lagMs < 0) {
            return NEVER;
        }
        long newest = first.newestTime().getAsLong();
        // A timestamp in the future must not hold up all later segments.
        return newest > now ? now : plus(newest, lagMs);
    }

    /**
     * Cuts a manifest back to what agrees with the leader's log. Two logs with the same leader epoch at an offset are
     * equal up to there (KIP-101).
     *
     * @param agreedEnd where the epoch of the manifest's writer ends in the leader's log
     * @param epochAt the leader's epoch at an offset, or -1 if it does not know
     */
    static Manifest cutBack(Manifest manifest, long agreedEnd, LongToIntFunction epochAt) {
        long end = agreedEnd;
        for (RemoteSegment segment : manifest.segments().reversed()) {
            if (segment.endOffset() <= agreedEnd) {
                int local = epochAt.applyAsInt(segment.endOffset() - 1);
                int remote = manifest.epochAt(segment.endOffset() - 1);
                if (local < 0 || remote < 0 || local == remote) {
                    break;
                }
                end = Math.max(segment.baseOffset(), Math.min(end, manifest.startOffset()));
            }
        }
        return end < manifest.endOffset() ? manifest.truncateTo(end) : manifest;
    }

    static Optional<Gap> firstGap(Manifest manifest, long localStart) {
        long end = manifest.startOffset();
        for (RemoteSegment segment : manifest.segments()) {
            if (segment.baseOffset() > end && end < localStart) {
                return Optional.of(new Gap(end, Math.min(segment.baseOffset(), localStart)));
            }
            end = segment.endOffset();
        }
        return end < localStart ? Optional.of(new Gap(end, localStart)) : Optional.empty();
    }

    private static Extent extent(RemoteSegment segment) {
        return new Extent(segment.baseOffset(), segment.endOffset(), segment.bytes(), segment::retentionTime);
    }

    static long bytes(List<Extent> extents) {
        return extents.stream().mapToLong(Extent::bytes).sum();
    }

    /** @param duration not negative */
    static long plus(long time, long duration) {
        return time > NEVER - duration ? NEVER : time + duration;
    }
}
