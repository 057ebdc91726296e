package io.millrace.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GenerationsTest {

    private final MemoryStore store = new MemoryStore();
    private final Repository repository = new Repository(store, Optional.empty());
    private final ModelCluster cluster = new ModelCluster();

    private Generation manual(String keep) throws Exception {
        return cluster.backUp(repository, keep, false).generation();
    }

    private Generation scheduled(String keep) throws Exception {
        return cluster.backUp(repository, keep, true).generation();
    }

    private List<Generation> generations() throws IOException {
        return repository.catalog().generations();
    }

    private Collection<String> restoredAt(Instant time) throws IOException {
        Generation generation = repository.catalog().select(Optional.ofNullable(time), Optional.empty());
        return ModelCluster.restored(repository, generation).values();
    }

    private void assertNoOrphans() throws IOException {
        assertThat(store.objects.keySet()).isEqualTo(ModelCluster.needed(repository));
    }

    @Test
    void aRepositoryKeepsOneGenerationUntilItIsGivenAPolicyWhichItRemembers() throws Exception {
        manual(null);
        manual(null);
        assertThat(generations()).hasSize(1);
        manual("30d");
        cluster.pass(Duration.ofDays(29));
        Generation second = manual(null);
        assertThat(generations()).hasSize(3);
        cluster.pass(Duration.ofDays(2));
        Generation third = manual(null);
        assertThat(generations()).containsExactly(second, third);
        cluster.pass(Duration.ofDays(99));
        Generation last = manual("0");
        assertThat(generations()).containsExactly(last);
        assertNoOrphans();
    }

    @Test
    void theLastGenerationBeforeAnAccidentHasTheRecords() throws Exception {
        cluster.append("salary");
        Instant first = manual("30d").time();
        cluster.pass(Duration.ofMillis(100));
        cluster.deleteBefore(1);
        Instant second = manual(null).time();
        assertThat(restoredAt(first)).containsExactly("salary");
        assertThat(restoredAt(second.minusMillis(1))).containsExactly("salary");
        assertThat(restoredAt(second)).isEmpty();
        assertThatThrownBy(() -> restoredAt(first.minusMillis(1)))
                .hasMessage("the backup has no generation at or before 2026-01-01T00:00:00.249Z; its first is of"
                        + " 2026-01-01T00:00:00.250Z");
    }

    @Test
    void theCostOfARunDoesNotGrowWithTheNumberOfRuns() throws Exception {
        List<Long> requests = new ArrayList<>();
        for (int period = 0; period < 3; period++) {
            long before = store.requests;
            for (int run = 0; run < 230; run++) {
                cluster.append("record " + cluster.end);
                cluster.pass(Duration.ofSeconds(5));
                scheduled("30d");
            }
            requests.add(store.requests - before);
        }
        assertThat(requests).allSatisfy(count -> assertThat(count).isLessThan(230 * 12));
        assertThat(generations()).hasSizeBetween(145, 155);
        assertThat(repository
                        .manifest(generations().getLast())
                        .logs()
                        .getFirst()
                        .chunks())
                .hasSizeLessThan(30);
        assertThat(restoredAt(null)).containsExactlyElementsOf(cluster.records.values());
        new Repository(store, Optional.empty()).verify();
        assertNoOrphans();
    }

    @Test
    void aRunWritesOnlyTheChangedPagesOfALongManifest() throws Exception {
        cluster.emptyPartitions = 10_000;
        scheduled("30d");
        long first = store.writtenBytes;
        cluster.append("one");
        Generation second = scheduled("30d");
        assertThat(store.writtenBytes - first).isLessThan(first / 3);
        assertThat(new Repository(store, Optional.empty()).manifest(second).logs())
                .hasSize(10_001);
    }

    @Test
    void anIdleClusterOnlyConfirmsItsGenerationWhichSoOutlivesThePolicy() throws Exception {
        cluster.append("salary");
        Instant time = scheduled("20m").time();
        long before = store.writtenBytes;
        for (int run = 0; run < 720; run++) {
            cluster.pass(Duration.ofSeconds(5));
            assertThat(scheduled("20m").time()).isEqualTo(time);
        }
        assertThat(store.writtenBytes - before).as("bytes in an hour").isLessThan(60 * 500);
        cluster.deleteBefore(1);
        scheduled("20m");
        assertThat(restoredAt(cluster.now.minusSeconds(1))).containsExactly("salary");
    }

    @Test
    void thirtyDaysOfRunsEveryFiveSecondsKeepFewGenerationsAtTheDocumentedDistances() {
        Instant now = Instant.parse("2026-02-01T12:30:02Z");
        Blob manifest = new Blob("objects/1-a", 0, "");
        List<Generation> all = new ArrayList<>();
        for (Instant time = now.minus(Duration.ofDays(31)); !time.isAfter(now); time = time.plusSeconds(5)) {
            all.add(new Generation("first", time, time, 0, 0, manifest));
        }
        Catalog catalog = new Catalog("id", 1, Duration.ofDays(30), now, Map.of("first", Instant.EPOCH), all);
        List<Generation> kept = Retention.kept(catalog, "first", now);
        assertThat(kept).hasSizeBetween(395, 405).containsAll(all.subList(all.size() - 100, all.size()));
        assertThat(kept.stream().map(generation -> generation.time().toString()))
                .startsWith("2026-01-02T23:59:57Z", "2026-01-03T23:59:57Z")
                .containsSequence("2026-01-30T07:59:57Z", "2026-01-30T08:59:57Z")
                .containsSequence("2026-02-01T11:00:57Z", "2026-02-01T11:01:57Z");
    }

    @Test
    void aRestoredClusterContinuesTheRepositoryAndLeavesItsOriginAloneForAWeek() throws Exception {
        cluster.append("old");
        Generation origin = scheduled("1h");
        cluster.pass(Duration.ofDays(40));
        cluster.clusterId = "restored";
        cluster.append("new");
        scheduled("1h");
        cluster.pass(Duration.ofDays(6));
        scheduled("0");
        assertThat(restoredAt(origin.time())).containsExactly("old");
        assertThat(restoredAt(null)).containsExactly("old", "new");
        cluster.pass(Duration.ofDays(2));
        scheduled("1h");
        assertThat(generations()).extracting(Generation::clusterId).containsExactly("restored");
        assertNoOrphans();
    }

    @Test
    void aClusterThatStartedEmptyWithTheOldSettingsIsRejected() throws Exception {
        scheduled("30d");
        Map<String, byte[]> before = new TreeMap<>(store.objects);
        cluster.clusterId = "empty";
        cluster.topicId = "other";
        assertThatThrownBy(() -> scheduled("30d")).hasMessageContaining("cluster first, but this is cluster empty");
        assertThat(store.objects).isEqualTo(before);
    }

    @Test
    void aRestoreMustChooseBetweenAClusterAndACopyThatWritesBesideIt() throws Exception {
        for (String writer : List.of("first", "copy", "first", "copy")) {
            cluster.clusterId = writer;
            cluster.append(writer);
            cluster.pass(Duration.ofSeconds(5));
            scheduled("30d");
        }
        assertThatThrownBy(() -> restoredAt(null)).hasMessageContaining("choose one with --cluster");
        assertThat(repository.catalog().select(Optional.empty(), Optional.of("first")))
                .isEqualTo(generations().get(2));
    }

    @Test
    void aRunThatAScheduleOvertakesEveryTimeStillSucceedsAndSetsItsPolicy() throws Exception {
        scheduled(null);
        MemoryStore slow = new MemoryStore(store.objects) {
            @Override
            public void put(String key, byte[] bytes) throws IOException {
                cluster.pass(Duration.ofSeconds(1));
                cluster.append("later");
                assertThatCode(() -> scheduled(null)).doesNotThrowAnyException();
                super.put(key, bytes);
            }
        };
        cluster.append("acknowledged");
        Generation result = cluster.backUp(new Repository(slow, Optional.empty()), "30d", false)
                .generation();
        assertThat(ModelCluster.restored(repository, result).values()).startsWith("acknowledged");
        assertThat(repository.catalog().keep()).hasDays(30);
    }

    @Test
    void objectsWithoutACatalogAreNeitherABackupNorOrphans() throws Exception {
        manual("30d");
        store.objects.remove(Keys.CATALOG);
        Map<String, byte[]> before = new TreeMap<>(store.objects);
        assertThatThrownBy(() -> manual("30d")).hasMessageContaining("is not empty");
        assertThat(store.objects).isEqualTo(before);
    }

    @Test
    void aScheduleCopiesLostRecordsAgainWithinFiveMinutes() throws Exception {
        cluster.append("salary");
        scheduled("30d");
        assertThat(store.objects.values().removeIf(bytes -> bytes.length == ModelCluster.batch(0, "salary").length))
                .isTrue();
        cluster.pass(Duration.ofMinutes(5));
        scheduled("30d");
        assertThat(restoredAt(null)).containsExactly("salary");
    }

    @Test
    void verifyNamesTheNewestIntactGeneration() throws Exception {
        List<Generation> all = new ArrayList<>();
        for (String value : List.of("first", "second", "third")) {
            cluster.append(value);
            cluster.pass(Duration.ofMinutes(1));
            all.add(manual("30d"));
        }
        store.objects.remove(all.get(0).manifest().key());
        store.objects.remove(all.get(2).manifest().key());
        assertThatThrownBy(new Repository(store, Optional.empty())::verify)
                .hasMessageStartingWith("generation " + all.get(2).time())
                .hasMessageEndingWith("Damaged: 2 of 3 generations; the newest intact one is of "
                        + all.get(1).time());
    }

    @Test
    void theNextRunReplacesAnyObjectThatIsLost() throws Exception {
        cluster.append("salary");
        manual(null);
        for (int index = 0; index < 3; index++) {
            int size = List.of(8, ModelCluster.batch(0, "salary").length, -1).get(index);
            String key = size < 0
                    ? generations().getLast().manifest().key()
                    : store.objects.keySet().stream()
                            .filter(name -> store.objects.get(name).length == size)
                            .findFirst()
                            .orElseThrow();
            store.objects.remove(key);
            Repository fresh = new Repository(store, Optional.empty());
            assertThatThrownBy(fresh::verify).hasMessageContaining(key);
            cluster.backUp(fresh, null, false);
            new Repository(store, Optional.empty()).verify();
            assertNoOrphans();
        }
    }

    @Test
    void aBackupOfTheFirstFormatIsUpdatedInPlace() throws Exception {
        cluster.append("old");
        byte[] batch = ModelCluster.batch(0, "old");
        Batch parsed = new Batch(ByteBuffer.wrap(batch));
        String metadata = Blob.sha256(new byte[] {1});
        String text = """
                millrace-backup 1
                cluster first 2025-12-31T00:00:00Z false %s
                log payroll topic 0 0 1 %d
                chunk ttopic_0_0_a.log 0 1 %d %d
                """.formatted(metadata, parsed.crc(), batch.length, parsed.extend(0));
        text += "sha256 " + Blob.sha256(text.getBytes(StandardCharsets.UTF_8)) + "\n";
        store.put("manifest", text.getBytes(StandardCharsets.UTF_8));
        store.put("files/" + metadata, new byte[] {1});
        // An interrupted update has appended to the chunk, and left another.
        store.put("logs/ttopic_0_0_a.log", Arrays.copyOf(batch, batch.length + 9));
        store.put("logs/ttopic_1_0_b.log", batch);
        repository.verify();

        cluster.append("new");
        assertThat(cluster.backUp(repository, "30d", false).copiedBytes()).isEqualTo(batch.length);
        assertThat(restoredAt(Instant.parse("2025-12-31T00:00:00Z"))).containsExactly("old");
        assertThat(restoredAt(null)).containsExactly("old", "new");
        assertThat(store.objects.get("manifest"))
                .asString(StandardCharsets.ISO_8859_1)
                .startsWith("millrace-backup 2\n");
        new Repository(store, Optional.empty()).verify();
        assertNoOrphans();
    }
}
