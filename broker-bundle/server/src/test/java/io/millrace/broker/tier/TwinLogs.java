package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.log.SteppedStore;
import io.millrace.broker.metadata.TieredTopics;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** A plain log and a tiered one that get the same batches. The uploader and the cache's loads run on the caller's thread. */
final class TwinLogs implements TieredStorage, Uploader.Host, AutoCloseable {

    final SteppedLoads loads = new SteppedLoads();
    final Path bucket;
    final RemoteReads reads;
    final PartitionLog plain;
    final PartitionLog local;
    PartitionLog tiered;
    Uploader uploader;

    private final SimulatedDisk disk = new SimulatedDisk(() -> 0);
    private final SteppedStore logs;
    private final ObjectStore store;
    private TieredTopics.State state = new TieredTopics.State(true, 0, false);
    private long uploads;

    TwinLogs(Path directory, int segmentBytes, long cacheBytes, long firstOffset) throws IOException {
        bucket = Files.createDirectories(directory.resolve("bucket"));
        store = ObjectStores.open(bucket.toString(), Map.of());
        reads = new RemoteReads(
                this, directory.resolve("cache"), cacheBytes, 0, () -> loads.now, loads.running::add, loads.ticks::add);
        Duration never = Duration.ofDays(1);
        logs = new SteppedStore(
                disk.mount("twin-logs"),
                new LogStoreConfig(Map.of(), never, never, never, 0, 0),
                Clock.systemUTC(),
                (_, _) -> {},
                () -> 0);
        String size = Integer.toString(segmentBytes);
        plain = create("plain", Map.of("segment.bytes", size, "retention.ms", "-1"));
        local = create(
                "tiered",
                Map.of(
                        "segment.bytes", size,
                        "retention.ms", "-1",
                        "local.retention.bytes", "1",
                        "remote.storage.enable", "true"));
        plain.restartAt(firstOffset);
        local.restartAt(firstOffset);
        elect(0);
    }

    private PartitionLog create(String topic, Map<String, String> config) {
        return logs.store()
                .reopen(List.of(new TopicPartition(topic, 0)), new Uuid(1, topic.length()), LogConfig.of(config))
                .getFirst();
    }

    /** The new leader has not loaded the manifest until {@link #upload}. */
    void elect(int epoch) {
        if (uploader != null) {
            uploader.close();
        }
        plain.lead(epoch);
        local.lead(epoch);
        uploader = new Uploader(local, epoch, keys(local.topicId(), 0), () -> state, this);
        tiered = reads.lead(local, epoch);
    }

    void append(MemoryRecords batch) {
        plain.appendAsReplica(batch, false);
        local.appendAsReplica(batch, false);
    }

    /** Uploads all that is closed and stable, and deletes it locally. */
    void upload() {
        local.requestDurable();
        logs.write();
        long before;
        do {
            before = uploads;
            uploader.step();
        } while (uploads > before);
    }

    void deleteBefore(long offset) {
        plain.deleteBefore(offset);
        var deleted = uploader.deleteBefore(offset);
        upload();
        deleted.resultNow();
    }

    Manifest manifest() {
        return uploader.manifest().orElseThrow();
    }

    /** Repeats a query of the tiered log while it waits for loads. */
    <T> T await(Supplier<T> query) {
        while (true) {
            try {
                return query.get();
            } catch (RemoteReadException e) {
                if (!e.isLoading()) {
                    throw e;
                }
                loads.finishAll();
                for (int ticks = 0; !e.isRetryDue(); ticks++) {
                    if (ticks * ReadCache.TICK_MS > ReadCache.PROTECTED_MS) {
                        throw new AssertionError("the load does not start", e);
                    }
                    loads.advance(ReadCache.TICK_MS);
                    loads.finishAll();
                }
            }
        }
    }

    @Override
    public ObjectStore store() {
        return store;
    }

    @Override
    public PartitionKeys keys(Uuid topicId, int partition) {
        return new PartitionKeys("cluster", topicId, partition);
    }

    @Override
    public TieredPartition lead(PartitionLog log, int leaderEpoch) {
        return uploader;
    }

    @Override
    public Optional<TieredPartition> partition(TopicPartition partition) {
        return Optional.of(uploader);
    }

    @Override
    public long now() {
        return 0;
    }

    @Override
    public long unique() {
        return ++uploads;
    }

    @Override
    public void recordManifest(PartitionKeys keys, int generation) {
        state = new TieredTopics.State(true, generation, true);
    }

    @Override
    public void close() {
        reads.close();
        disk.unmount();
        logs.abandon();
    }
}
