package io.millrace.broker.log;

/**
 * The settings of a tiered topic, with those that refer to others resolved. A negative limit means none.
 *
 * @param retentionMs over both tiers, like {@code retentionBytes}
 * @param rollMs the age at which the active segment is closed, even if nothing is appended
 */
public record TierLimits(
        long retentionMs,
        long retentionBytes,
        long localRetentionMs,
        long localRetentionBytes,
        boolean copyDisabled,
        long copyLagMs,
        long copyLagBytes,
        long rollMs,
        int segmentBytes,
        long deleteDelayMs) {

    /** Only whole segments leave the disk, so local retention is exceeded by up to one of this many parts. */
    private static final int SEGMENTS_PER_RETENTION = 4;
    /** A tiny local retention must not turn every batch into an object. */
    private static final long MIN_ROLL_MS = 5_000;

    private static final int MIN_SEGMENT_BYTES = 16 << 20;

    public static TierLimits of(LogConfig config) {
        long localMs = resolve(config, "local.retention.ms", -2, config.getLong("retention.ms"));
        long localBytes = resolve(config, "local.retention.bytes", -2, config.getLong("retention.bytes"));
        int minBytes = Math.max(MIN_SEGMENT_BYTES, config.getInt("max.message.bytes"));
        return new TierLimits(
                config.deleted() ? config.getLong("retention.ms") : -1,
                config.deleted() ? config.getLong("retention.bytes") : -1,
                localMs,
                localBytes,
                Boolean.parseBoolean(config.get("remote.log.copy.disable")),
                resolve(config, "remote.copy.lag.ms", -1, localMs),
                resolve(config, "remote.copy.lag.bytes", -1, localBytes),
                share(localMs, MIN_ROLL_MS, config.getLong("segment.ms")),
                (int) share(localBytes, minBytes, config.segmentBytes()),
                config.getLong("file.delete.delay.ms"));
    }

    private static long resolve(LogConfig config, String name, long inherits, long inherited) {
        long value = config.getLong(name);
        return value == inherits ? inherited : value;
    }

    private static long share(long retention, long min, long max) {
        return retention < 0 ? max : Math.min(max, Math.max(min, retention / SEGMENTS_PER_RETENTION));
    }
}
