package io.millrace.broker.config;

import io.millrace.broker.config.ConfigKey.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** The properties of topics: Kafka 4.4's by name, type, default and bounds, {@code write.caching} of ours, and the {@link SchemaValidationKeys}. */
public final class TopicKeys {

    /** Stands in for {@code segment.bytes} without its lower bound, so that tests see many segments without writing much. */
    public static final String INTERNAL_SEGMENT_BYTES = "internal.segment.bytes";

    private static final String FOREVER = Long.toString(Long.MAX_VALUE);
    private static final Map<String, ConfigKey> KEYS = new TreeMap<>();
    private static final Map<String, List<Fallback>> FALLBACKS = new TreeMap<>();

    /** Those of what this node does not do, with the reason: who sets them to something should not believe that it works. */
    private static final Map<String, String> FIXED = new TreeMap<>();

    /**
     * A key of the node that gives a property's default.
     *
     * @param factor from the key's unit to the property's
     */
    public record Fallback(String key, long factor) {
    }

    static {
        key("cleanup.policy", Type.LIST, "delete", Allowed.someOf("compact", "delete"),
                "Retention policy: delete removes segments beyond the retention limits, compact keeps the latest record of each key. Both may be set;"
                        + " with neither, all records are kept", "log.cleanup.policy");
        key("compression.gzip.level", Type.INT, "-1", new Allowed.GzipLevel(), "Compression level if compression.type is gzip; -1 for the codec's default",
                "compression.gzip.level");
        key("compression.lz4.level", Type.INT, "9", Allowed.between(1, 17), "Compression level if compression.type is lz4", "compression.lz4.level");
        key("compression.type", Type.STRING, "producer", Allowed.oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
                "Compression codec of stored batches; producer keeps the codec that the producer used", "compression.type");
        key("compression.zstd.level", Type.INT, "3", Allowed.between(-131_072, 22), "Compression level if compression.type is zstd", "compression.zstd.level");
        key("delete.retention.ms", Type.LONG, "86400000", Allowed.atLeast(0),
                "How long compaction retains a tombstone, in milliseconds, so that a consumer that reads from the start sees it", "log.cleaner.delete.retention.ms");
        key("errors.deadletterqueue.group.enable", Type.BOOLEAN, "false", Allowed.any(),
                "Whether share groups may use the topic as their dead-letter topic");
        key("file.delete.delay.ms", Type.LONG, "60000", Allowed.atLeast(0), "How long a deleted segment stays on disk for reads in progress, in milliseconds",
                "log.segment.delete.delay.ms");
        key("flush.messages", Type.LONG, FOREVER, Allowed.atLeast(1),
                "Number of unflushed records at which an append waits for an fsync, whatever its acks; acks=all always waits",
                "log.flush.interval.messages");
        key("flush.ms", Type.LONG, FOREVER, Allowed.atLeast(0),
                "Maximum time until appended records are flushed to disk, in milliseconds; never more than one second",
                "log.flush.interval.ms");
        key("follower.replication.throttled.replicas", Type.LIST, "", new Allowed.Replicas(), "Replicas whose replication is throttled on the follower side");
        key("index.interval.bytes", Type.INT, "4096", Allowed.atLeast(0), "Bytes of log between two offset index entries", "log.index.interval.bytes");
        KEYS.put(INTERNAL_SEGMENT_BYTES, new ConfigKey(INTERNAL_SEGMENT_BYTES, Type.INT, null, Allowed.atLeast(14),
                "segment.bytes without its lower bound, for tests", true));
        key("leader.replication.throttled.replicas", Type.LIST, "", new Allowed.Replicas(), "Replicas whose replication is throttled on the leader side");
        key("local.retention.bytes", Type.LONG, "-2", Allowed.atLeast(-2), "Bytes that a tiered partition keeps on local disks; -2 for retention.bytes, -1 for no limit",
                "log.local.retention.bytes");
        key("local.retention.ms", Type.LONG, "-2", Allowed.atLeast(-2), "How long a tiered topic keeps records on local disks, in milliseconds; -2 for retention.ms, -1 for no limit",
                "log.local.retention.ms");
        key("max.compaction.lag.ms", Type.LONG, FOREVER, Allowed.atLeast(1), "Maximum time that a record stays uncompacted, in milliseconds",
                "log.cleaner.max.compaction.lag.ms");
        key("max.decompressed.message.bytes", Type.INT, "2147483639", Allowed.between(1, 2_147_483_639),
                "Maximum size of a record in a compressed batch, in bytes after decompression", "max.decompressed.message.bytes");
        key("max.message.bytes", Type.INT, "1048588", Allowed.atLeast(0), "Maximum size of a record batch, in bytes", "message.max.bytes");
        key("message.timestamp.after.max.ms", Type.LONG, "3600000", Allowed.atLeast(0), "How far a record's timestamp may be ahead of the node's clock with CreateTime, in milliseconds",
                "log.message.timestamp.after.max.ms");
        key("message.timestamp.before.max.ms", Type.LONG, FOREVER, Allowed.atLeast(0), "How far a record's timestamp may be behind the node's clock with CreateTime, in milliseconds",
                "log.message.timestamp.before.max.ms");
        key("message.timestamp.type", Type.STRING, "CreateTime", Allowed.oneOf("CreateTime", "LogAppendTime"),
                "CreateTime keeps the producer's timestamp; LogAppendTime uses the node's clock", "log.message.timestamp.type");
        key("min.cleanable.dirty.ratio", Type.DOUBLE, "0.5", new Allowed.Ratio(), "Minimum share of a log that must be uncompacted (dirty) before it is compacted",
                "log.cleaner.min.cleanable.ratio");
        key("min.compaction.lag.ms", Type.LONG, "0", Allowed.atLeast(0), "Minimum time that a record stays uncompacted, in milliseconds",
                "log.cleaner.min.compaction.lag.ms");
        key("min.insync.replicas", Type.INT, "1", Allowed.atLeast(1),
                "Minimum ISR size for a write with acks=all, capped at the replication factor. If it is set neither here nor for the cluster, it is 2 with three or more replicas and 1 otherwise", "min.insync.replicas");
        key("preallocate", Type.BOOLEAN, "false", Allowed.any(), "Can only be false: segments grow as they are written", "log.preallocate");
        key("remote.copy.lag.bytes", Type.LONG, "-1", Allowed.atLeast(-1),
                "A closed segment is uploaded once this many bytes follow it, or after remote.copy.lag.ms; -1 for the local retention size", "log.remote.copy.lag.bytes");
        key("remote.copy.lag.ms", Type.LONG, "0", Allowed.atLeast(-1),
                "A closed segment is uploaded once its newest record is this old, in milliseconds, or after remote.copy.lag.bytes; -1 for the local retention time", "log.remote.copy.lag.ms");
        key("remote.log.copy.disable", Type.BOOLEAN, "false", Allowed.any(), "Stops the uploads of a tiered topic; its remote records stay readable");
        key("remote.log.delete.on.disable", Type.BOOLEAN, "false", Allowed.any(), "Must be true to set remote.storage.enable back to false, which deletes the remote records");
        key("remote.storage.enable", Type.BOOLEAN, "false", Allowed.any(), "Whether closed segments are copied to the object store at remote.storage.url. Not for compacted or internal topics");
        key("retention.bytes", Type.LONG, "-1", Allowed.any(), "Maximum size of a partition with cleanup.policy=delete, in bytes; negative for no limit",
                "log.retention.bytes");
        key("retention.ms", Type.LONG, "604800000", Allowed.atLeast(-1), "How long records are retained with cleanup.policy=delete, in milliseconds; -1 for no limit");
        FALLBACKS.put("retention.ms",
                List.of(new Fallback("log.retention.ms", 1), new Fallback("log.retention.minutes", 60_000), new Fallback("log.retention.hours", 3_600_000)));
        key("segment.bytes", Type.INT, "1073741824", Allowed.atLeast(1_048_576), "Maximum size of a log segment, in bytes", "log.segment.bytes");
        key("segment.index.bytes", Type.INT, "10485760", Allowed.atLeast(4), "Index size at which the log rolls a new segment, in bytes",
                "log.index.size.max.bytes");
        key("segment.jitter.ms", Type.LONG, "0", Allowed.atLeast(0), "Maximum jitter subtracted from segment.ms, so that not all logs roll at once");
        FALLBACKS.put("segment.jitter.ms", List.of(new Fallback("log.roll.jitter.ms", 1), new Fallback("log.roll.jitter.hours", 3_600_000)));
        key("segment.ms", Type.LONG, "604800000", Allowed.atLeast(1), "Time after which the log rolls a new segment even if the active one is not full, in milliseconds");
        FALLBACKS.put("segment.ms", List.of(new Fallback("log.roll.ms", 1), new Fallback("log.roll.hours", 3_600_000)));
        key("unclean.leader.election.enable", Type.BOOLEAN, "false", Allowed.any(),
                "Whether a replica that may lack acknowledged records can be elected leader when no other can", "unclean.leader.election.enable");
        key("write.caching", Type.BOOLEAN, "false", Allowed.any(),
                "Whether acks=all is acknowledged before the fsync. This is faster, but a power failure can lose acknowledged records", "log.write.caching");
        for (SchemaValidationKeys field : SchemaValidationKeys.values()) {
            field.definitions().forEach(key -> KEYS.put(key.name(), key));
        }
    }

    static {
        FIXED.put("preallocate", "segments grow as they are written");
    }

    private TopicKeys() {
    }

    private static void key(String name, Type type, String defaultValue, Allowed allowed, String documentation, String... nodeKeys) {
        KEYS.put(name, ConfigKey.of(name, type, defaultValue, allowed, documentation));
        if (nodeKeys.length > 0) {
            FALLBACKS.put(name, Arrays.stream(nodeKeys).map(key -> new Fallback(key, 1)).toList());
        }
    }

    /** By name. */
    public static Collection<ConfigKey> all() {
        return Collections.unmodifiableCollection(KEYS.values());
    }

    /** @throws InvalidConfigurationException if there is none */
    public static ConfigKey get(String name) {
        ConfigKey key = KEYS.get(name);
        if (key == null) {
            throw new InvalidConfigurationException("Unknown topic config name: " + name + NearestName.hint(name, KEYS.keySet()));
        }
        return key;
    }

    public static boolean exists(String name) {
        return KEYS.containsKey(name);
    }

    /** The node's keys that a property falls back on, the first that has a value wins. */
    public static List<Fallback> fallbacks(String property) {
        return FALLBACKS.getOrDefault(property, List.of());
    }

    /** The property that a key of the node gives the default of; null if none. */
    static ConfigKey ofNodeKey(String key) {
        for (Map.Entry<String, List<Fallback>> property : FALLBACKS.entrySet()) {
            if (property.getValue().getFirst().key().equals(key)) {
                return KEYS.get(property.getKey());
            }
        }
        return null;
    }

    /**
     * Rules between properties.
     *
     * @param values by property, what is in force
     * @throws InvalidConfigurationException naming the properties and the mend
     */
    public static void checkTogether(Map<String, String> values) {
        long least = Long.parseLong(values.get("min.compaction.lag.ms"));
        long most = Long.parseLong(values.get("max.compaction.lag.ms"));
        if (least > most) {
            throw new InvalidConfigurationException("min.compaction.lag.ms (" + least + ") is greater than max.compaction.lag.ms (" + most
                    + "); lower the first or raise the second");
        }
        TierKeys.checkTopic(values);
        for (Map.Entry<String, String> fixed : FIXED.entrySet()) {
            ConfigKey key = KEYS.get(fixed.getKey());
            String value = values.get(key.name());
            if (!value.equals(key.defaultValue())) {
                throw new InvalidConfigurationException(key.name() + "=" + value + ": " + fixed.getValue() + "; leave it at " + key.defaultValue());
            }
        }
    }
}
