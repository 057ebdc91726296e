package io.millrace.broker.mirror.control;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Compares the records of one partition as a consumer gets them from both sides. Pure.
 *
 * <p>The sides are compacted at different times, so a record of a compacted topic may be on one side only. That is
 * accepted if the other side has a later record with its key, or if it is a tombstone and the other side has no value
 * for its key.
 */
final class RecordComparison {

    /** Bounds the memory to about 50 MB. */
    static final int MAX_OPEN_KEYS = 400_000;

    private static final int MAX_EXAMPLES = 3;

    /** What to make of a record that only one side has. */
    enum OneSided {
        DIFFERS,
        /** It differs unless compaction explains it. */
        MAY_BE_COMPACTED,
        /** Another comparison judges it. */
        SKIPPED
    }

    /** A record that one side lacks, and that nothing explains so far. */
    private record Open(long offset, boolean isTombstone) {}

    private final Map<UUID, Open> sourceLacks = new HashMap<>();
    private final Map<UUID, Open> targetLacks = new HashMap<>();
    private final List<String> examples = new ArrayList<>();
    private long equal;
    private long missing;
    private long extra;
    private long different;

    /** @throws IllegalStateException if too many keys are open at once */
    void compare(
            Iterator<ConsumerRecord<byte[], byte[]>> source,
            Iterator<ConsumerRecord<byte[], byte[]>> target,
            OneSided oneSided) {
        ConsumerRecord<byte[], byte[]> theirs = next(source);
        ConsumerRecord<byte[], byte[]> ours = next(target);
        while (theirs != null || ours != null) {
            if (ours == null || (theirs != null && theirs.offset() < ours.offset())) {
                onlyOne(theirs, true, oneSided);
                theirs = next(source);
            } else if (theirs == null || ours.offset() < theirs.offset()) {
                onlyOne(ours, false, oneSided);
                ours = next(target);
            } else {
                both(theirs, ours);
                theirs = next(source);
                ours = next(target);
            }
        }
    }

    private static ConsumerRecord<byte[], byte[]> next(Iterator<ConsumerRecord<byte[], byte[]>> records) {
        return records.hasNext() ? records.next() : null;
    }

    private void both(ConsumerRecord<byte[], byte[]> theirs, ConsumerRecord<byte[], byte[]> ours) {
        String field = null;
        if (!Arrays.equals(theirs.key(), ours.key())) {
            field = "key";
        } else if (!Arrays.equals(theirs.value(), ours.value())) {
            field = "value";
        } else if (theirs.timestamp() != ours.timestamp() || theirs.timestampType() != ours.timestampType()) {
            field = "timestamp";
        } else if (!Arrays.equals(theirs.headers().toArray(), ours.headers().toArray())) {
            field = "headers";
        }
        if (field != null) {
            different++;
            example("offset " + ours.offset() + " differs in its " + field);
            return;
        }
        equal++;
        if (ours.key() != null && hasOpenKeys()) {
            UUID key = UUID.nameUUIDFromBytes(ours.key());
            sourceLacks.remove(key);
            targetLacks.remove(key);
        }
    }

    private void onlyOne(ConsumerRecord<byte[], byte[]> record, boolean isAtSource, OneSided oneSided) {
        if (oneSided == OneSided.DIFFERS) {
            count(record.offset(), isAtSource);
        } else if (oneSided == OneSided.MAY_BE_COMPACTED && record.key() != null) {
            // Compaction drops records without a key.
            UUID key = UUID.nameUUIDFromBytes(record.key());
            (isAtSource ? sourceLacks : targetLacks).remove(key);
            (isAtSource ? targetLacks : sourceLacks).put(key, new Open(record.offset(), record.value() == null));
            if (sourceLacks.size() + targetLacks.size() > MAX_OPEN_KEYS) {
                throw new IllegalStateException(
                        "the sides are compacted differently in more than " + MAX_OPEN_KEYS + " keys; try again later");
            }
        }
    }

    boolean hasOpenKeys() {
        return !sourceLacks.isEmpty() || !targetLacks.isEmpty();
    }

    /** Settles the open keys. Takes all committed records that the sides have now, which may be more than before. */
    void settle(Iterable<ConsumerRecord<byte[], byte[]>> source, Iterable<ConsumerRecord<byte[], byte[]>> target) {
        settle(sourceLacks, source, false);
        settle(targetLacks, target, true);
    }

    private void settle(Map<UUID, Open> open, Iterable<ConsumerRecord<byte[], byte[]>> lacking, boolean isAtSource) {
        if (open.isEmpty()) {
            return;
        }
        Map<UUID, Boolean> hasValue = new HashMap<>();
        for (ConsumerRecord<byte[], byte[]> record : lacking) {
            UUID key = record.key() == null ? null : UUID.nameUUIDFromBytes(record.key());
            Open lacked = open.get(key);
            if (lacked != null) {
                hasValue.put(key, record.value() != null);
                if (record.offset() > lacked.offset) {
                    open.remove(key);
                }
            }
        }
        open.forEach((key, lacked) -> {
            if (!lacked.isTombstone || hasValue.getOrDefault(key, false)) {
                count(lacked.offset, isAtSource);
            }
        });
        open.clear();
    }

    private void count(long offset, boolean isAtSource) {
        missing += isAtSource ? 1 : 0;
        extra += isAtSource ? 0 : 1;
        example("offset " + offset + (isAtSource ? " is only at the source" : " is only here"));
    }

    private void example(String text) {
        if (examples.size() < MAX_EXAMPLES) {
            examples.add(text);
        }
    }

    /** Returns some differences, without any of the records' contents; none if the sides are equal. */
    List<String> examples() {
        return examples;
    }

    /** Returns the numbers of records by their outcome. */
    Map<String, Long> counts() {
        return Map.of("records", equal + different, "missing", missing, "extra", extra, "different", different);
    }
}
