package io.millrace.itest.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CountingJob;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job resumes from its local checkpoints where they are valid, and counts every record once in any case. */
@Tag(Suite.FAULTS)
class LocalCheckpointIT {

    private static final String RESTORED = "restored " + CountingJob.CHANGELOG + "-0 from its checkpoint";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private Millrace node;
    private String heap = "1g";

    private void start() {
        node = Millrace.startWith(
                Map.of("MILLRACE_OPTS", "-XX:TieredStopAtLevel=1 -Xmx" + heap), directory.resolve("data"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** With the smaller heap, the state moves to RocksDB. */
    @ParameterizedTest
    @CsvSource({"1g, 20000, entries", "96m, 180000, .sst"})
    void itResumesAfterAStopAndAKillAndFallsBackToTheChangelogAfterDamage(String heapSize, int keys, String file)
            throws Exception {
        heap = heapSize;
        CountingJob job = new CountingJob(keys);
        start();
        CountingJob.install(node, directory, 1);
        job.produce(node, keys);
        CountingJob.create(node, "millrace");
        job.assertExact(node);
        node.terminate(CountingJob.LIMIT);

        start();
        job.produce(node, 30_000);
        CountingJob.awaitRecords(node, 5_000);
        node.kill();

        start();
        job.produce(node, 10_000);
        job.assertExact(node);
        assertThat(count(log("data"), RESTORED)).isEqualTo(2);
        assertThat(log("data")).doesNotContain("discarding");
        node.terminate(CountingJob.LIMIT);

        Path damaged = largestCheckpointFile(file);
        byte[] bytes = Files.readAllBytes(damaged);
        bytes[bytes.length / 2] ^= 1;
        Files.write(damaged, bytes);
        start();
        job.produce(node, 10_000);
        job.assertExact(node);
        assertThat(log("data")).contains(damaged.getFileName() + " has a wrong checksum");
        assertThat(CountingJob.status(node).path("detail").asText()).contains("checkpoint was damaged");
    }

    @Test
    void aCheckpointIsNotUsedAfterAResetOrWithALogFromAnOlderBackup() throws Exception {
        CountingJob job = new CountingJob(10_000);
        start();
        CountingJob.install(node, directory, 1);
        CountingJob.create(node, "millrace");
        job.produce(node, 10_000);
        job.assertExact(node);
        node.send("DELETE", "/jobs/" + CountingJob.NAME, null);

        CountingJob.reset(node, 1);
        job = new CountingJob(10_000);
        job.produce(node, 10_000);
        CountingJob.create(node, "millrace");
        job.assertExact(node);
        assertThat(log("data")).contains("the topic was deleted and recreated");
        node.terminate(CountingJob.LIMIT);

        Path data = directory.resolve("data");
        Path backup = directory.resolve("backup");
        assertThat(Result.of(CountingJob.LIMIT, List.of("cp", "-a", data.toString(), backup.toString()), Map.of())
                        .exitCode())
                .isZero();
        start();
        new CountingJob(10_000).produce(node, 10_000);
        CountingJob.awaitRecords(node, 10_000);
        node.terminate(CountingJob.LIMIT);
        Files.move(backup.resolve("streams/checkpoints"), directory.resolve("older-checkpoints"));
        Files.move(data.resolve("streams/checkpoints"), backup.resolve("streams/checkpoints"));
        Files.move(data, directory.resolve("lost"));
        Files.move(backup, data);

        start();
        job.produce(node, 10_000);
        job.assertExact(node);
        assertThat(log("data")).contains("but the committed state ends at offset");
    }

    @Test
    void aNodeWarmsUpShardsBeforeItTakesThemOverAfterAJoinAndForMaintenance() throws Exception {
        CountingJob job = new CountingJob(24_000);
        start();
        CountingJob.install(node, directory, 6);
        CountingJob.create(node, "millrace");
        job.produce(node, 24_000);
        job.assertExact(node);

        try (Millrace second = Millrace.start(directory.resolve("second"), "--join", node.bootstrap())) {
            second.await("three shards to move", CountingJob.LIMIT, () -> {
                job.produce(node, 100);
                return count(log("second"), "is running: 1 tasks") == 3;
            });
            job.produce(node, 24_000);
            job.assertExact(node);
            assertThat(count(log("second"), "from its checkpoint")).isGreaterThanOrEqualTo(3);

            String first =
                    node.get("/cluster/nodes").path("nodes").path(0).path("id").asText();
            assertThat(Millrace.command(CountingJob.LIMIT, "cluster", "maintenance", first, "--url", node.url())
                            .exitCode())
                    .isZero();
            second.await("the other shards to move", CountingJob.LIMIT, () -> {
                job.produce(node, 100);
                return count(log("second"), "is running: 1 tasks") >= 6;
            });
            job.assertExact(node);
            for (int partition = 0; partition < 6; partition++) {
                assertThat(log("second"))
                        .containsSubsequence(
                                "warming up the state of shard " + (partition + 1),
                                CountingJob.CHANGELOG + "-" + partition + " from its checkpoint",
                                "shard " + (partition + 1) + " of 6, is running");
            }
            assertThat(log("second")).doesNotContain("discarding", "cannot warm up");
        }
    }

    /** Returns the log of all runs of the node with that data directory. */
    private String log(String data) {
        try {
            return Files.readString(directory.resolve(data).resolve("logs/millrace.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long count(String text, String phrase) {
        return text.lines().filter(line -> line.contains(phrase)).count();
    }

    private Path largestCheckpointFile(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("data/streams/checkpoints"))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }
}
