package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.LoopDisk;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code millrace status} reports about the disk of a secured node. */
@Timeout(900)
@Tag(Suite.E2E)
class DiskFindingsIT {

    private static final int DEGRADED = 3;

    @TempDir
    private Path directory;

    /** No record is produced, so no commit notices the disk. */
    @Test
    void aHangingDiskIsReportedUntilItResponds() throws Exception {
        try (LoopDisk backing = LoopDisk.create(directory, "a hanging disk");
                LoopDisk disk = LoopDisk.create(backing.path(), "a hanging disk", 256 << 20);
                SecuredNode node = SecuredNode.start(
                        directory, Map.of(), "--set", "log.dirs=" + disk.path().resolve("logs"));
                Admin admin = node.admin()) {
            backing.freeze();
            try {
                admin.createTopics(List.of(new NewTopic("payments", Optional.of(1), Optional.empty())));
                node.await(
                        "the finding", () -> node.succeed("GET", "/status", "").contains("has not completed a sync"));
                assertDegraded(node, disk.path().resolve("logs") + ": the disk has not completed a sync for");
            } finally {
                backing.thaw();
            }

            succeed(node, "produce", "payments", "after the stall");
            node.await("a healthy node", () -> run(node, "status").exitCode() == 0);
        }
    }

    @Test
    void lostRecordsOfTheOnlyReplicaAreReported() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            succeed(node, "topic", "create", "payments", "--partitions", "1");
            succeed(node, "produce", "payments", "acknowledged");
            succeed(node, "stop");
            Files.write(node.data().resolve("broker/logs/payments-0/00000000000000000000.log"), new byte[0]);

            node.restart(Millrace.home());
            // The log now has its former length, so the next start finds nothing missing.
            succeed(node, "produce", "payments", "later");
            node.kill();
            node.restart(Millrace.home());

            assertDegraded(node, "with lost records: payments-0");
            assertGauge(node, "millrace_log_incomplete_partitions", 1);
        }
    }

    @Test
    void producingToAPartitionWhoseSegmentWasRemovedPointsToTheStatus() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            succeed(node, "topic", "create", "payments", "--partitions", "1");
            succeed(node, "produce", "payments", "acknowledged");
            Files.delete(node.data().resolve("broker/logs/payments-0/00000000000000000000.log"));
            // This write fails only if a checkpoint has already noticed the removal.
            run(node, "produce", "payments", "lost");
            node.await("the finding", () -> run(node, "status").output().contains("has lost its active segment"));

            assertThat(run(node, "produce", "payments", "rejected").output())
                    .contains("was not acknowledged", "millrace status")
                    .doesNotContain("TLS");

            succeed(node, "stop");
            node.restart(Millrace.home());
            assertDegraded(node, "with lost records: payments-0");
        }
    }

    /** The topic's partitions must not collide with the journal's files. */
    @Test
    void aJournalThatWasDeletedAfterACrashIsReported() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            Path logs = node.data().resolve("broker/logs");
            succeed(node, "topic", "create", "journal", "--partitions", "3");
            succeed(node, "produce", "journal", "acknowledged");
            node.await(
                    "a journal file",
                    () -> Stream.of(logs.toFile().list()).anyMatch(name -> name.endsWith(".expected")));
            node.kill();
            try (DirectoryStream<Path> files = Files.newDirectoryStream(logs, "journal-???????????")) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }

            node.restart(Millrace.home());

            assertDegraded(node, "is missing after an unclean shutdown");
            assertGauge(node, "millrace_log_incomplete_journals", 1);
            assertGauge(node, "millrace_log_incomplete_partitions", 0);
            assertThat(run(node, "consume", "journal").output()).contains("acknowledged");
            Files.delete(logs.resolve("journal.incomplete"));
            node.await("a healthy node", () -> run(node, "status").exitCode() == 0);
            assertGauge(node, "millrace_log_incomplete_journals", 0);
        }
    }

    @Test
    void aJournalThatIsRemovedWhileInUseIsReported() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            Path journal = node.data().resolve("broker/logs/journal-10000000001");
            succeed(node, "topic", "create", "payments", "--partitions", "1");
            succeed(node, "produce", "payments", "first");
            node.await("a journal file", () -> Files.exists(journal.resolveSibling(".journal-10000000001.expected")));
            succeed(node, "produce", "payments", "journaled");
            assertGauge(node, "millrace_log_failed_journals", 0);

            Files.delete(journal);

            // A file that is still being prepared becomes active only with a later write.
            node.await("the finding", () -> {
                succeed(node, "produce", "payments", "more");
                return node.succeed("GET", "/status", "").contains("was removed while in use");
            });
            assertDegraded(node, "each partition's segment is synced instead");
            assertGauge(node, "millrace_log_failed_journals", 1);
            succeed(node, "produce", "payments", "synced");
            succeed(node, "stop");
            node.restart(Millrace.home());
            assertThat(run(node, "consume", "payments").output()).contains("first", "journaled", "synced");
            assertGauge(node, "millrace_log_failed_journals", 0);
        }
    }

    @Test
    void aLostMetadataChangeIsReportedUntilTheOperatorClearsIt() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            succeed(node, "topic", "create", "payments", "--partitions", "1");
            succeed(node, "stop");
            Path journal = node.data().resolve("broker/metadata.journal");
            byte[] complete = Files.readAllBytes(journal);
            Files.write(journal, Arrays.copyOf(complete, complete.length - 1));

            node.restart(Millrace.home());
            assertDegraded(node, "was damaged after a clean shutdown");
            succeed(node, "stop");
            node.restart(Millrace.home());
            assertDegraded(node, "was damaged after a clean shutdown");
            assertGauge(node, "millrace_metadata_journal_incomplete", 1);

            Files.delete(node.data().resolve("broker/metadata.journal.incomplete"));
            assertThat(run(node, "status").output()).doesNotContain("was damaged after a clean shutdown");
            assertGauge(node, "millrace_metadata_journal_incomplete", 0);
        }
    }

    private static void assertGauge(SecuredNode node, String name, double value) throws Exception {
        assertThat(node.succeed("GET", "/metrics", "").lines()).contains(name + " " + value);
    }

    private static void assertDegraded(SecuredNode node, String finding) throws Exception {
        Result status = run(node, "status");
        assertThat(status.output()).contains("state: DEGRADED", finding);
        assertThat(status.exitCode()).isEqualTo(DEGRADED);
    }

    private static void succeed(SecuredNode node, String... arguments) throws Exception {
        Result result = run(node, arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static Result run(SecuredNode node, String... arguments) throws Exception {
        Stream<String> data = Stream.of("--data", node.data().toString());
        return Millrace.command(
                Duration.ofSeconds(120),
                Stream.concat(Stream.of(arguments), data).toArray(String[]::new));
    }
}
