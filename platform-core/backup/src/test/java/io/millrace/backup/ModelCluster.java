package io.millrace.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** A cluster with a clock, one partition that has a batch per record, and any number of empty ones. */
final class ModelCluster implements Source {

    static final String TOPIC = "payroll";

    final NavigableMap<Long, String> records = new TreeMap<>();
    Instant now = Instant.parse("2026-01-01T00:00:00.250Z");
    String clusterId = "first";
    String topicId = "topic";
    String metadata = "settings";
    int emptyPartitions;
    int leaderEpoch;
    long start;
    long end;

    private final Map<String, NavigableMap<Long, String>> snapshots = new HashMap<>();
    private int snapshotCount;

    void append(String value) {
        records.put(end++, value);
    }

    /** Applies retention. */
    void deleteBefore(long offset) {
        start = offset;
        records.headMap(offset).clear();
    }

    void pass(Duration time) {
        now = now.plus(time);
    }

    /** @param keep null for the repository's policy */
    BackupRun.Result backUp(Repository repository, String keep, boolean isScheduled)
            throws IOException, InterruptedException {
        BackupRun.Options options = new BackupRun.Options(
                Optional.ofNullable(keep).map(Retention::parse), isScheduled, 1, Duration.ZERO, () -> now, _ -> {});
        return new BackupRun(repository, this, options).run();
    }

    /** Decodes with Kafka's classes. */
    static NavigableMap<Long, String> restored(Repository repository, Generation generation) throws IOException {
        Manifest.Log log = repository.manifest(generation).logs().getFirst();
        NavigableMap<Long, String> restored = new TreeMap<>();
        for (Manifest.Chunk chunk : log.chunks()) {
            MemoryRecords.readableRecords(ByteBuffer.wrap(repository.read(log, chunk)))
                    .records()
                    .forEach(record -> restored.merge(record.offset(), Utils.utf8(record.value()), (_, _) -> "twice"));
        }
        return restored.tailMap(log.startOffset(), true);
    }

    /** The keys of all objects that the catalog needs. */
    static Set<String> needed(Repository repository) throws IOException {
        Set<String> keys = new HashSet<>(Set.of(Keys.CATALOG));
        for (Generation generation : repository.catalog().generations()) {
            keys.addAll(repository.contents(generation).keys());
        }
        return keys;
    }

    static byte[] batch(long offset, String value) {
        SimpleRecord record = new SimpleRecord(0, value.getBytes(StandardCharsets.UTF_8));
        return Utils.toArray(
                MemoryRecords.withRecords(offset, Compression.NONE, record).buffer());
    }

    @Override
    public Snapshot snapshot() {
        String id = Integer.toString(snapshotCount++);
        snapshots.put(id, new TreeMap<>(records));
        List<Partition> partitions = new ArrayList<>();
        partitions.add(new Partition(1, TOPIC, topicId, 0, leaderEpoch, start, end, 1 << 30, Optional.empty()));
        IntStream.rangeClosed(1, emptyPartitions)
                .forEach(
                        index -> partitions.add(new Partition(1, TOPIC, topicId, index, 0, 0, 0, 0, Optional.empty())));
        return new Snapshot(id, clusterId, false, metadata.getBytes(StandardCharsets.UTF_8), partitions, List.of());
    }

    @Override
    public byte[] records(Snapshot snapshot, Partition partition, long offset) {
        Map.Entry<Long, String> next = snapshots.get(snapshot.id()).ceilingEntry(offset);
        return next == null ? new byte[0] : batch(next.getKey(), next.getValue());
    }

    @Override
    public byte[] file(Snapshot snapshot, String path, long from) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void renew(Snapshot snapshot) {}

    @Override
    public void release(Snapshot snapshot) {
        snapshots.remove(snapshot.id());
    }
}
