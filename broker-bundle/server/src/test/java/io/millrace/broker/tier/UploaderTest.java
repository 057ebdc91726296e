package io.millrace.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.SteppedStore;
import io.millrace.broker.metadata.TieredTopics.State;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real logs and a directory as the store, with a stepped clock. By default each record has a segment of its own. */
class UploaderTest implements Uploader.Host {

    private static final PartitionKeys KEYS = new PartitionKeys("cluster", new Uuid(1, 1), 0);
    private static final long DELETE_DELAY_MS = 60_000;
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path directory;

    private final List<SteppedStore> disks = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();
    private final List<Runnable> uploads = new ArrayList<>();
    private Predicate<String> refused = _ -> false;
    private Predicate<String> unanswered = _ -> false;
    private boolean holdsUploads;
    private ObjectStore bucket;
    private State state = new State(true, 0, false);
    /** Before every segment's creation, so that none is closed for its age. */
    private long now = 1_000_000;

    private long unique;

    @BeforeEach
    void openStore() throws IOException {
        bucket = ObjectStores.open(directory.resolve("store").toString(), Map.of());
        ObjectStores.check(bucket);
    }

    @AfterEach
    void closeLogs() {
        disks.forEach(disk -> disk.store().close());
    }

    @Test
    void aLargeSegmentIsIndexedInChunksOfWholeBatches() throws IOException {
        PartitionLog log = log("internal.segment.bytes", "12000000", "max.message.bytes", "9000000");
        for (int bytes : new int[] {1_500_000, 1_500_000, 1_500_000, 5_000_000, 10, 9_000_000 - 100}) {
            append(log, 1, bytes);
        }

        settle(lead(log, 1));

        RemoteSegment segment = stored().segments().getFirst();
        List<RemoteIndex.Chunk> chunks = RemoteIndex.load(bucket, KEYS, segment).chunks();
        assertThat(chunks).extracting(RemoteIndex.Chunk::endOffset).containsExactly(2L, 3L, 4L, 5L);
        assertThat(chunks.getLast().position() + chunks.getLast().bytes()).isEqualTo(segment.bytes());
        for (RemoteIndex.Chunk chunk : chunks) {
            try (InputStream in = bucket.read(KEYS.log(segment), chunk.position(), chunk.bytes())) {
                byte[] bytes = in.readAllBytes();
                CRC32C crc = new CRC32C();
                crc.update(bytes);
                assertThat((int) crc.getValue()).isEqualTo(chunk.crc32c());
                assertThat(ByteBuffer.wrap(bytes).getLong()).isEqualTo(chunk.baseOffset());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 10, 70})
    void aDamagedSegmentIsNeitherUploadedNorDeleted(int position) throws IOException {
        PartitionLog log = append(log(), 1, 3, 10);
        Path file = directory.resolve("logs-0/events-0/00000000000000000001.log");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {99}), position);
        }
        Uploader uploader = lead(log, 1);

        run(uploader, 1_000);

        assertThat(uploader.problem())
                .hasValueSatisfying(text -> assertThat(text).contains("damaged at or after offset 1"));
        assertThat(log.startOffset()).isEqualTo(stored().endOffset()).isEqualTo(1);
    }

    @Test
    void aNewLeaderUploadsTheRestOfItsOwnSegment() throws IOException {
        settle(lead(append(log(), 1, 3, 10), 1));
        PartitionLog other = append(log("internal.segment.bytes", "320"), 1, 5, 10);

        settle(lead(other, 2));

        assertThat(stored().segments()).extracting(RemoteSegment::endOffset).containsExactly(1L, 2L, 4L);
        assertThat(stored().bytes()).isEqualTo(4 * 78);
    }

    @Test
    void aFormerLeaderChangesNothingAndItsUploadIsSwept() throws IOException {
        PartitionLog former = append(log(), 1, 4, 10);
        holdsUploads = true;
        Uploader zombie = lead(former, 1);
        settle(zombie);
        holdsUploads = false;
        Uploader leader = lead(append(log(), 1, 3, 10), 2);
        run(leader, 3 * DELETE_DELAY_MS);
        Manifest before = stored();

        uploads.getFirst().run();
        CompletableFuture<Long> deletion = zombie.deleteBefore(3);
        run(zombie, 2 * HOUR_MS);

        assertThat(deletion).isCompletedExceptionally();
        assertThat(stored()).isEqualTo(before);
        assertThat(former.startOffset()).isZero();
        assertThat(objects()).hasSize(6);
        run(leader, 2 * DELETE_DELAY_MS);
        assertThat(objects()).containsExactlyInAnyOrderElementsOf(named());
    }

    @Test
    void aSweepSparesAnUploadThatIsNotRecordedYet() throws IOException {
        PartitionLog log = append(log(), 1, 2, 10);
        refused = request -> request.endsWith(".index");
        Uploader uploader = lead(log, 1);
        settle(uploader);
        // The listing takes place between the two objects of the next attempt.
        holdsUploads = true;
        run(uploader, 1_000);
        refused = request -> {
            if (request.startsWith("put") && request.endsWith(".index")) {
                run(uploader, 3 * DELETE_DELAY_MS);
            }
            return false;
        };

        uploads.getFirst().run();
        settle(uploader);

        assertThat(objects()).hasSize(2).containsExactlyInAnyOrderElementsOf(named());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void failedAndUnansweredRequestsLoseNothingAndLeaveNoOrphans(int seed) throws IOException {
        Random random = new Random(seed);
        PartitionLog log = log("retention.bytes", "700");
        refused = _ -> random.nextInt(6) == 0;
        unanswered = _ -> random.nextInt(6) == 0;
        int epoch = 1;
        Uploader uploader = lead(log, epoch);
        for (int round = 0; round < 25; round++) {
            append(log, epoch, 10);
            if (random.nextInt(8) == 0) {
                uploader.close();
                uploader = lead(log, ++epoch);
            }
            run(uploader, random.nextInt(40_000));
            Manifest manifest = stored();
            assertThat(TierPolicy.firstGap(manifest, log.startOffset())).isEmpty();
            assertThat(manifest.startOffset()).isLessThanOrEqualTo(Math.max(0, log.endOffset() - 9));
            assertThat(objects()).containsAll(named());
            assertThat(state.hasManifest() || log.startOffset() <= manifest.startOffset())
                    .isTrue();
        }
        refused = _ -> false;
        unanswered = _ -> false;

        run(uploader, 2 * HOUR_MS);

        assertThat(stored()).returns(16L, Manifest::startOffset).returns(24L, Manifest::endOffset);
        assertThat(objects()).containsExactlyInAnyOrderElementsOf(named());
        assertThat(uploader.problem()).isEmpty();
        requests.clear();
        run(uploader, 100 * HOUR_MS);
        assertThat(requests).as("of an idle partition").isEmpty();
    }

    @Test
    void anUncleanLeaderCutsTheManifestBackAndKeepsTheObjectsForAWeek() throws IOException {
        settle(lead(append(log(), 1, 5, 10), 1));
        List<String> ofFormerLeader = named();
        PartitionLog unclean = append(append(log(), 1, 2, 10), 2, 4, 20);
        Uploader uploader = lead(unclean, 2);

        run(uploader, 6 * 24 * HOUR_MS);

        assertThat(stored().segments()).extracting(RemoteSegment::bytes).containsExactly(78L, 78L, 88L, 88L, 88L);
        assertThat(objects()).containsAll(ofFormerLeader);
        assertThat(uploader.truncated().orElseThrow().describe()).startsWith("lost the offsets 2 to 3");
        run(uploader, 30 * HOUR_MS);
        assertThat(objects()).containsExactlyInAnyOrderElementsOf(named());
        assertThat(uploader.truncated()).isEmpty();
    }

    @Test
    void laterLeadersReportACutUntilItsListIsDeleted() throws IOException {
        settle(lead(append(log(), 1, 4, 10), 1));
        PartitionLog unclean = append(log(), 1, 2, 10);
        settle(lead(unclean, 2));
        Uploader next = lead(unclean, 3);
        run(next, 2 * HOUR_MS);

        bucket.delete(next.truncated().orElseThrow().key());
        run(next, 3 * DELETE_DELAY_MS);

        assertThat(next.truncated()).isEmpty();
        assertThat(objects()).hasSize(4).containsExactlyInAnyOrderElementsOf(named());
    }

    @Test
    void droppedSegmentsStayForRunningReadsAndWhileTheyArePinned() throws IOException {
        Uploader uploader = lead(append(log(), 1, 4, 10), 1);
        settle(uploader);
        List<String> all = named();
        pin(1, 2);

        assertThat(delete(uploader, 3)).isCompletedWithValue(3L);
        run(uploader, DELETE_DELAY_MS - 1_000);
        assertThat(objects()).isEqualTo(all.stream().sorted().toList());
        run(uploader, 5 * HOUR_MS);
        assertThat(objects()).containsExactlyInAnyOrderElementsOf(all.subList(2, 4));

        bucket.put(Pin.key("cluster", "backups"), new byte[] {1});
        run(uploader, 2 * HOUR_MS);
        assertThat(objects()).hasSize(2);
        assertThat(uploader.problem())
                .hasValueSatisfying(text -> assertThat(text).contains("pins/backups is damaged"));

        bucket.delete(Pin.key("cluster", "backups"));
        run(uploader, HOUR_MS);
        assertThat(objects()).isEmpty();
    }

    @Test
    void aDeletedTopicIsForgottenOnlyWhenNoPinAndNoLateWriteKeepsAnObject() throws IOException {
        settle(lead(append(log(), 1, 4, 10), 1));
        List<String> all = named();
        pin(0, 1);
        List<Uuid> deleted = new ArrayList<>(List.of(KEYS.topicId()));
        DeletedTopics topics = new DeletedTopics("cluster");

        topics.sweep(bucket, deleted, DELETE_DELAY_MS, 0, deleted::remove);
        assertThat(objects()).hasSize(6);
        topics.sweep(bucket, deleted, DELETE_DELAY_MS, DELETE_DELAY_MS, deleted::remove);
        assertThat(bucket.get(KEYS.manifest())).isEmpty();
        assertThat(objects()).containsExactlyInAnyOrderElementsOf(all.subList(0, 2));

        bucket.delete(Pin.key("cluster", "backups"));
        topics.sweep(bucket, deleted, DELETE_DELAY_MS, HOUR_MS / 4, deleted::remove);
        topics.sweep(bucket, deleted, DELETE_DELAY_MS, HOUR_MS / 2, deleted::remove);
        assertThat(objects()).isEmpty();
        assertThat(deleted).hasSize(1);
        topics.sweep(bucket, List.copyOf(deleted), DELETE_DELAY_MS, HOUR_MS, deleted::remove);
        assertThat(deleted).isEmpty();
    }

    @Test
    void anIdleLeaderReportsObjectsThatHaveVanished() throws IOException {
        Uploader uploader = lead(append(log(), 1, 3, 10), 1);
        settle(uploader);
        String segment = KEYS.log(stored().segments().getFirst());
        bucket.delete(segment);
        uploader.verify();
        run(uploader, 1_000);
        assertThat(uploader.problem()).isEmpty();
        assertThat(uploader.missingObject()).contains(segment);

        bucket.put(segment, new byte[1]);
        uploader.verify();
        run(uploader, 1_000);
        assertThat(uploader.missingObject()).isEmpty();

        bucket.delete(KEYS.manifest());
        uploader.verify();
        run(uploader, 1_000);

        assertThat(uploader.problem())
                .hasValueSatisfying(text -> assertThat(text).contains("manifest is missing"));
        assertThat(bucket.get(KEYS.manifest())).isEmpty();
    }

    @Test
    void aDamagedManifestIsReportedAndLeftAsItIs() throws IOException {
        PartitionLog log = append(log(), 1, 3, 10);
        settle(lead(log, 1));
        bucket.put(KEYS.manifest(), new byte[] {1});
        Uploader uploader = lead(log, 2);

        run(uploader, 1_000);

        assertThat(uploader.manifest()).isEmpty();
        assertThat(uploader.problem())
                .hasValueSatisfying(text -> assertThat(text).contains("manifest is damaged"));
        assertThat(bucket.get(KEYS.manifest()).orElseThrow().bytes()).hasSize(1);
    }

    @Test
    void aManifestOfThePastIsAGapUntilTheRecordsBeforeItAreDeleted() throws IOException {
        PartitionLog log = append(log(), 1, 2, 10);
        Uploader first = lead(log, 1);
        settle(first);
        byte[] old = stored().encode();
        append(log, 1, 2, 10);
        settle(first);
        bucket.put(KEYS.manifest(), old);
        Uploader uploader = lead(append(log, 2, 1, 10), 2);

        settle(uploader);

        assertThat(uploader.gap()).contains(new TierPolicy.Gap(1, 3));
        assertThat(stored().endOffset()).isEqualTo(4);
        assertThat(delete(uploader, 3)).isCompleted();
        assertThat(uploader.gap()).isEmpty();
    }

    @Test
    void anUploadThatDoesNotEndIsABacklogAndDoesNotDelayDeleteRecords() {
        holdsUploads = true;
        Uploader uploader = lead(append(log(), 1, 4, 10), 1);
        settle(uploader);

        assertThat(delete(uploader, 1)).isCompletedWithValue(1L);
        assertThat(uploader.usage().pendingBytes()).isEqualTo(2 * 78);
        assertThat(uploader.isBehind(now + 600_000)).isFalse();
        assertThat(uploader.isBehind(now + 600_001)).isTrue();
    }

    @Test
    void oldEntriesMoveToPagesThatGoWithTheirLastSegment() throws IOException {
        PartitionLog log = log("internal.segment.bytes", "1000000");
        append(log, 1, 600, 1);
        Manifest full = Manifest.empty(0);
        for (int base = 0; base < 255; base++) {
            full = full.append(segment(base), List.of());
        }
        bucket.put(KEYS.manifest(), full.encode());
        Sweeper sweeper = new Sweeper(KEYS);
        ManifestWriter writer = new ManifestWriter(KEYS, new Leadership(log, 1), this, sweeper, _ -> {});
        writer.takeOver(state, 0);

        writer.append(segment(255), List.of());
        writer.append(segment(256), List.of());
        writer.startAt(100, 0);

        assertThat(bucket.get(KEYS.manifest()).orElseThrow().bytes()).hasSizeLessThan(500);
        assertThat(stored()).isEqualTo(writer.manifest());
        assertThat(stored().segments()).hasSize(157);
        assertThat(stored().truncateTo(200).unpaged()).hasSize(100);
        writer.startAt(256, 0);
        for (int step = 0; step < 6; step++) {
            sweeper.delete(bucket, now);
        }
        assertThat(objects()).isEmpty();
    }

    private static RemoteSegment segment(long base) {
        return new RemoteSegment(RemoteSegment.name(base, base + 1, 1, 0), base, base + 1, 1, 0, 0);
    }

    private PartitionLog log(String... settings) {
        Map<String, String> config = new HashMap<>(Map.of(
                "remote.storage.enable", "true",
                "internal.segment.bytes", "100",
                "local.retention.bytes", "0",
                "retention.ms", "-1"));
        for (int i = 0; i < settings.length; i += 2) {
            config.put(settings[i], settings[i + 1]);
        }
        Duration never = Duration.ofDays(1);
        SteppedStore disk = new SteppedStore(
                directory.resolve("logs-" + disks.size()),
                new LogStoreConfig(Map.of(), never, never, never, 0, 0),
                Clock.systemUTC(),
                (_, _) -> {},
                () -> 0);
        disks.add(disk);
        return disk.store()
                .create(List.of(new TopicPartition("events", 0)), KEYS.topicId(), LogConfig.of(config))
                .getFirst();
    }

    private void append(PartitionLog log, int epoch, int valueBytes) {
        append(log, epoch, 1, valueBytes);
    }

    /** A batch has 68 bytes more than a short value. */
    private PartitionLog append(PartitionLog log, int epoch, int records, int valueBytes) {
        for (int i = 0; i < records; i++) {
            SimpleRecord record = new SimpleRecord(1, new byte[valueBytes]);
            log.append(MemoryRecords.withRecords(Compression.NONE, record), Origin.CLIENT, epoch, true);
        }
        log.requestDurable();
        disks.forEach(SteppedStore::write);
        return log;
    }

    private Uploader lead(PartitionLog log, int epoch) {
        log.lead(epoch);
        return new Uploader(log, epoch, KEYS, () -> state, this);
    }

    private void settle(Uploader uploader) {
        for (int steps = 0; uploader.isDue(now); steps++) {
            assertThat(steps).as("steps without a pause").isLessThan(100);
            uploader.step();
        }
    }

    private void run(Uploader uploader, long durationMs) {
        for (int tick = 0; tick < 100; tick++) {
            now += durationMs / 100;
            settle(uploader);
        }
    }

    private CompletableFuture<Long> delete(Uploader uploader, long offset) {
        CompletableFuture<Long> start = uploader.deleteBefore(offset);
        settle(uploader);
        return start;
    }

    private void pin(long start, long end) throws IOException {
        bucket.put(
                Pin.key("cluster", "backups"), new Pin(List.of(new Pin.Range(KEYS.topicId(), 0, start, end))).encode());
    }

    private Manifest stored() throws IOException {
        return Manifest.load(bucket, KEYS).map(Manifest.Stored::manifest).orElse(Manifest.empty(0));
    }

    private List<String> named() throws IOException {
        return KEYS.objects(stored().segments(), stored().pages());
    }

    private List<String> objects() throws IOException {
        return bucket.list(KEYS.prefix()).stream()
                .map(ObjectStore.Entry::key)
                .filter(key -> !key.equals(KEYS.manifest()))
                .toList();
    }

    @Override
    public ObjectStore store() {
        return (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (_, method, arguments) -> {
                    if (arguments == null) {
                        return method.invoke(bucket);
                    }
                    String request = method.getName() + " " + arguments[0];
                    requests.add(request);
                    if (refused.test(request)) {
                        throw new IOException("refused");
                    }
                    try {
                        Object result = method.invoke(bucket, arguments);
                        if (unanswered.test(request)) {
                            throw new IOException("unanswered");
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long unique() {
        return unique++;
    }

    @Override
    public void recordManifest(PartitionKeys keys, int generation) {
        state = new State(true, generation, true);
    }

    @Override
    public void execute(Runnable upload) {
        if (holdsUploads) {
            uploads.add(upload);
        } else {
            upload.run();
        }
    }
}
