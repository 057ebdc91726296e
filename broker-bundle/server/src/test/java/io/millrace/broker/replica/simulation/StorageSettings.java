package io.millrace.broker.replica.simulation;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.clean.CleanerConfig;
import io.millrace.broker.log.journal.Journal;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * The settings of one run with real logs. They are small, so that every buffer and limit is crossed many times.
 *
 * @param retentionMs negative if the topic keeps its records
 * @param hasTimestamps false if no record has one, so that retention goes by the files
 * @param tierOverrides the topic's settings once it is tiered; empty if it never is
 */
record StorageSettings(
        LogConfig topic,
        LogStoreConfig store,
        CleanerConfig cleaner,
        long retentionMs,
        boolean hasTimestamps,
        int maxFetchBytes,
        Map<String, String> tierOverrides) {

    static StorageSettings draw(Random random, boolean hasTier) {
        String policy = hasTier ? "delete" : oneOf(random, "compact", "compact", "compact,delete", "delete");
        long retentionMs = policy.contains("delete") ? oneOf(random, -1L, hasTier ? -1L : 1_500L, 5_000L) : -1;
        LogConfig topic = LogConfig.of(Map.of(
                "cleanup.policy", policy,
                "retention.ms", Long.toString(retentionMs),
                "segment.bytes", oneOf(random, "2500", "4000", "8000"),
                "segment.ms", oneOf(random, "300", "2000", "604800000"),
                "index.interval.bytes", oneOf(random, "0", "300", "4096"),
                "min.cleanable.dirty.ratio", oneOf(random, "0", "0.5"),
                "delete.retention.ms", oneOf(random, "0", "1000", "5000", "86400000"),
                "message.timestamp.after.max.ms", "0",
                "file.delete.delay.ms", oneOf(random, "0", "200", "3000")));
        LogStoreConfig store = new LogStoreConfig(
                // The topic overrides this default, so it must never apply.
                Map.of("retention.ms", "1000"),
                Duration.ofMillis(oneOf(random, 100, 700)),
                Duration.ofMillis(oneOf(random, 300, 1_000, 4_000)),
                Duration.ofDays(1),
                0,
                random.nextInt(4) == 0 ? 0 : Journal.MIN_BYTES);
        // With the low load factor the offset map is full after four keys.
        CleanerConfig cleaner = new CleanerConfig(
                1,
                Duration.ofDays(1),
                1 << 20,
                random.nextInt(8) == 0 ? 0.0001 : 0.9,
                oneOf(random, 600, 2_000, 20_000),
                Double.MAX_VALUE,
                Duration.ofSeconds(1));
        return new StorageSettings(
                topic,
                store,
                cleaner,
                retentionMs,
                random.nextInt(6) > 0,
                oneOf(random, 100, 1_000, 100_000),
                hasTier ? drawTier(random) : Map.of());
    }

    private static Map<String, String> drawTier(Random random) {
        return Map.of(
                "remote.storage.enable", "true",
                "local.retention.ms", oneOf(random, "0", "0", "1000", "-2"),
                "local.retention.bytes", oneOf(random, "0", "3000"));
    }

    boolean hasTier() {
        return !tierOverrides.isEmpty();
    }

    LogConfig topic(boolean isTiered) {
        if (!isTiered) {
            return topic;
        }
        Map<String, String> all = new TreeMap<>(topic.overrides());
        all.putAll(tierOverrides);
        return LogConfig.of(all);
    }

    @SafeVarargs
    private static <T> T oneOf(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Override
    public String toString() {
        return new TreeMap<>(topic(hasTier()).overrides()) + " " + store + " " + cleaner + ", timestamps: "
                + hasTimestamps + ", fetches of " + maxFetchBytes;
    }
}
