package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Segments that were cut out of a manifest, because a leader's log lacked their records. They may be the only copy, so
 * an object in the format of a manifest lists them, and keeps them until it expires or an operator deletes it.
 *
 * @param key ends with the time of the cut, and the manifest's sequence number before it
 */
record TruncatedSegments(String key, List<RemoteSegment> segments) {

    private static final long RETENTION_MS = TimeUnit.DAYS.toMillis(7);
    private static final Pattern KEY = Pattern.compile(".*/truncated/(\\d{1,18})-\\d+");

    /** Call before the segments are dropped from the manifest. */
    static TruncatedSegments write(
            ObjectStore store, PartitionKeys keys, Manifest from, List<RemoteSegment> dropped, long now)
            throws IOException {
        String key = keys.prefix() + "truncated/" + now + "-" + from.sequence();
        long start = Math.max(from.startOffset(), dropped.getFirst().baseOffset());
        store.put(
                key,
                new Manifest(
                                from.sequence(),
                                from.leaderEpoch(),
                                from.generation(),
                                start,
                                dropped,
                                from.epochs(),
                                List.of())
                        .encode());
        return new TruncatedSegments(key, dropped);
    }

    static Optional<TruncatedSegments> load(ObjectStore store, String key) throws IOException {
        Optional<ObjectStore.Versioned> object = store.get(key);
        return object.isEmpty()
                ? Optional.empty()
                : Optional.of(new TruncatedSegments(
                        key, Manifest.decode(key, object.get().bytes()).segments()));
    }

    /** Returns -1 for an object of another kind. */
    static long expiry(String key) {
        Matcher name = KEY.matcher(key);
        return name.matches() ? Long.parseLong(name.group(1)) + RETENTION_MS : -1;
    }

    boolean isCutFrom(Manifest manifest) {
        return key.endsWith("-" + manifest.sequence());
    }

    String describe() {
        return "lost the offsets " + segments.getFirst().baseOffset() + " to "
                + (segments.getLast().endOffset() - 1)
                + " from the store, because a new leader's log differed; the object " + key
                + " keeps their segments for 7 days. Copy what you need, and delete that object to dismiss this";
    }
}
