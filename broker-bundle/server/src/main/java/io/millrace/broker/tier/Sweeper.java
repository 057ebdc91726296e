package io.millrace.broker.tier;

import static io.millrace.broker.tier.TierPolicy.NEVER;
import static io.millrace.broker.tier.TierPolicy.plus;

import io.millrace.api.objects.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Deletes the objects of one partition that its manifest no longer names. Used by one thread at a time.
 *
 * <p>An object is {@linkplain #add added} only if it was dropped or listed before a successful write of a manifest that
 * does not name it. A later leader writes the manifest before it uploads, so a former one never deletes its objects.
 */
final class Sweeper {

    /** A request that has timed out, or one of a former leader, is assumed to take effect within this time. */
    static final long LATE_WRITE_MS = TimeUnit.HOURS.toMillis(1);

    private static final long RECHECK_TRUNCATED_MS = TimeUnit.MINUTES.toMillis(1);
    private static final int MAX_DELETES_PER_STEP = 100;

    private record Garbage(String key, long dueAt) {}

    private final PartitionKeys keys;
    private final Deque<Garbage> garbage = new ArrayDeque<>();
    private final List<String> pinned = new ArrayList<>();
    private long pinnedSince;
    private long recheckPinsAt = NEVER;
    private long listAt = NEVER;
    private long listAgainAt;
    private volatile TruncatedSegments truncated;
    private long recheckTruncatedAt;

    Sweeper(PartitionKeys keys) {
        this.keys = keys;
    }

    /** The store may have objects that no manifest names, or may get them soon. */
    void suspectOrphans(long now, long delayMs) {
        listAt = Math.min(listAt, plus(now, delayMs));
        listAgainAt = now + LATE_WRITE_MS;
    }

    long dueAt() {
        long readAt = Math.min(listAt, truncated == null ? NEVER : recheckTruncatedAt);
        return Math.min(Math.min(readAt, recheckPinsAt), garbage.isEmpty() ? NEVER : garbage.getFirst().dueAt);
    }

    void add(List<String> unnamed, long dueAt) {
        unnamed.forEach(key -> garbage.add(new Garbage(key, dueAt)));
    }

    /** Call before the segments are dropped from the manifest. */
    TruncatedSegments keepTruncated(ObjectStore store, Manifest from, List<RemoteSegment> dropped, long now)
            throws IOException {
        if (truncated == null || !truncated.isCutFrom(from)) {
            truncated = TruncatedSegments.write(store, keys, from, dropped, now);
        }
        return truncated;
    }

    /** Returns a cut that the operator has not dismissed. May be called by any thread. */
    Optional<TruncatedSegments> truncated() {
        return Optional.ofNullable(truncated);
    }

    /** Lists the partition if that is due. @param uploading the name of a segment that is not recorded yet, or null */
    List<String> findOrphans(ObjectStore store, Manifest manifest, String uploading, long now) throws IOException {
        if (truncated != null && now >= recheckTruncatedAt) {
            listAt = store.get(truncated.key()).isEmpty() ? now : listAt;
            recheckTruncatedAt = now + RECHECK_TRUNCATED_MS;
        }
        if (now < listAt) {
            return List.of();
        }
        Set<String> known = new HashSet<>(keys.objects(manifest.segments(), manifest.pages()));
        known.addAll(pinned);
        garbage.forEach(one -> known.add(one.key));
        long next = now < listAgainAt ? listAgainAt : NEVER;
        TruncatedSegments cut = null;
        List<String> candidates = new ArrayList<>();
        for (ObjectStore.Entry entry : store.list(keys.prefix())) {
            String key = entry.key();
            long expiry = TruncatedSegments.expiry(key);
            if (now < expiry) {
                next = Math.min(next, expiry);
                Optional<TruncatedSegments> kept = TruncatedSegments.load(store, key);
                if (kept.isPresent() && known.addAll(keys.objects(kept.get().segments(), List.of()))) {
                    cut = kept.get();
                }
            } else if (expiry >= 0 || RemoteSegment.NAME.matcher(key).find()) {
                candidates.add(key);
            }
        }
        listAt = next;
        truncated = cut;
        candidates.removeIf(key -> known.contains(key) || (uploading != null && key.contains(uploading)));
        return candidates;
    }

    /** Deletes some of what is due, and sets aside what is pinned. */
    void delete(ObjectStore store, long now) throws IOException {
        boolean recheck = now >= recheckPinsAt;
        if (!recheck && !hasDue(now)) {
            return;
        }
        Pin pins = Pin.loadAll(store, keys.clusterId());
        if (recheck) {
            pinned.reversed().forEach(key -> garbage.addFirst(new Garbage(key, now)));
            pinned.clear();
        } else if (pinned.isEmpty()) {
            pinnedSince = now;
        }
        recheckPinsAt = recheck || pinned.isEmpty() ? recheckAt(pinnedSince, now) : recheckPinsAt;
        for (int deleted = 0; deleted < MAX_DELETES_PER_STEP && hasDue(now); garbage.removeFirst()) {
            String key = garbage.getFirst().key;
            if (pins.holds(key)) {
                pinned.add(key);
            } else {
                store.delete(key);
                deleted++;
            }
        }
        if (pinned.isEmpty()) {
            recheckPinsAt = NEVER;
        }
    }

    private boolean hasDue(long now) {
        return !garbage.isEmpty() && garbage.getFirst().dueAt <= now;
    }

    /** Doubles the interval, because a backup may be kept for months. */
    static long recheckAt(long since, long now) {
        return now + Math.clamp(now - since, 1_000, LATE_WRITE_MS);
    }
}
