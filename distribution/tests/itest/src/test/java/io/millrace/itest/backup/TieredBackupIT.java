package io.millrace.itest.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.LiveFiles;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag(Suite.FAULTS)
@Timeout(600)
class TieredBackupIT {

    /** Segments are uploaded, and leave the disk, after a few batches. */
    static final Map<String, String> TIERED = Map.of(
            "remote.storage.enable", "true",
            "internal.segment.bytes", "1000",
            "local.retention.bytes", "0",
            "file.delete.delay.ms", "0");

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
    }

    @Test
    void aGenerationKeepsItsRemoteHistoryUntilItExpires() throws Exception {
        Millrace node = start("data");
        List<Contents> expected;
        List<Long> producers;
        try (Admin admin = admin(node)) {
            fill(node, admin);
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            expected = Contents.of(node.bootstrap(), "orders");
            producers = producers(admin);
            assertThatThrownBy(() -> node.send("POST", "/backups", null))
                    .as("the request of an earlier release")
                    .hasMessageContaining("would leave out");
            assertThat(succeed("backup", path("backup"), "--keep", "1d", "--url", node.url()))
                    .contains("needs that store");
            admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(30)))
                    .all()
                    .get();
            admin.deleteTopics(List.of("orders")).all().get();
        }
        await(node, "the manifest to be deleted", () -> objects("manifest").isEmpty());
        List<Path> pinned = objects(".log");
        assertThat(succeed("cluster", "backup-pins", "--url", node.url())).contains(path("backup"));
        succeed("backup", "--verify", path("backup"));

        succeed("restore", path("backup"), "--topic", "orders", "--url", node.url());
        assertThat(Contents.of(node.bootstrap(), "orders")).isEqualTo(expected);
        succeed(
                "restore",
                path("backup"),
                "--topic",
                "orders",
                "--as",
                "local",
                "--url",
                node.url(),
                "--config",
                "remote.storage.enable=false");
        assertThat(Contents.of(node.bootstrap(), "local")).isEqualTo(expected);
        succeed("restore", path("backup"), "--data", path("restored"));

        Path hidden = Files.move(pinned.getLast(), directory.resolve("hidden"));
        String name = pinned.getLast().getFileName().toString();
        assertThat(fail("backup", "--verify", path("backup"))).contains(name, "is missing");
        assertThat(fail("restore", path("backup"), "--data", path("failed"))).contains(name, "is missing");
        assertThat(directory.resolve("failed")).isEmptyDirectory();
        succeed("restore", path("backup"), "--data", path("failed"), "--allow-missing-segments");
        assertThat(fail("restore", path("backup"), "--topic", "orders", "--as", "partial", "--url", node.url()))
                .contains(name, "topic partial is incomplete");
        assertThat(Millrace.command(TIMEOUT, "status", "--url", node.url()).output())
                .contains("incomplete copy of topic orders");
        Files.move(hidden, pinned.getLast());
        succeed(
                "restore",
                path("backup"),
                "--topic",
                "orders",
                "--as",
                "partial",
                "--config",
                "segment.ms=1h",
                "--url",
                node.url());
        assertThat(Contents.of(node.bootstrap(), "partial")).isEqualTo(expected);

        succeed("backup", path("backup"), "--keep", "0", "--url", node.url());
        await(node, "the released objects to be deleted", () -> pinned.stream().noneMatch(Files::exists));
        String repository = node.get("/backup-pins").get(0).path("repository").asText();
        succeed("cluster", "backup-pins", "--release", repository, "--url", node.url());
        assertThat(node.get("/backup-pins")).isEmpty();
        node.close();

        try (Millrace without = Millrace.start(directory.resolve("restored"))) {
            await(
                    without,
                    "a finding",
                    () -> Millrace.command(TIMEOUT, "status", "--url", without.url())
                            .output()
                            .contains("remote.storage.url"));
        }
        Millrace restored = start("restored");
        assertThat(Contents.of(restored.bootstrap(), "orders")).isEqualTo(expected);
        try (Admin admin = admin(restored)) {
            assertThat(producers(admin)).hasSize(2).isEqualTo(producers);
            assertThat(offset(admin, OffsetSpec.earliest()).leaderEpoch()).contains(0);
            assertThat(offset(admin, OffsetSpec.latest()).leaderEpoch().orElseThrow())
                    .isPositive();
        }
    }

    @Test
    void aBackupFailsWhileTheStoreIsAwayAndARaisedCheckIntervalDefersRetention() throws Exception {
        Millrace node = start("data", "--set", "log.retention.check.interval.ms=86400000");
        try (Admin admin = admin(node)) {
            fill(node, admin);
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                            List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
        Files.move(directory.resolve("tiers"), directory.resolve("moved"));
        assertThat(fail("backup", path("backup"), "--url", node.url())).contains("the backup failed", path("tiers"));
        Files.move(directory.resolve("moved"), directory.resolve("tiers"));
        succeed("backup", path("backup"), "--url", node.url());
        List<Contents> expected = Contents.of(node.bootstrap(), "orders");
        assertThat(expected.getFirst().startOffset()).isZero();
        node.close();

        Files.move(directory.resolve("tiers"), directory.resolve("moved"));
        succeed("backup", "--verify", path("backup"), "--remote-storage", path("moved"));
        succeed("restore", path("backup"), "--data", path("restored"), "--remote-storage", path("moved"));
        Files.move(directory.resolve("moved"), directory.resolve("tiers"));
        Millrace restored = start("restored", "--set", "log.retention.check.interval.ms=86400000");
        assertThat(Contents.of(restored.bootstrap(), "orders")).isEqualTo(expected);
    }

    /** The first producer writes only to remote segments, and an aborted transaction spans the two tiers. */
    private void fill(Millrace node, Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1).configs(TIERED)))
                .all()
                .get();
        try (Producer<String, String> early = Contents.producer(node.bootstrap(), Map.of());
                Producer<String, String> shop =
                        Contents.producer(node.bootstrap(), Map.of("transactional.id", "shop"))) {
            early.send(new ProducerRecord<>("orders", "first")).get();
            shop.initTransactions();
            Contents.transact(shop, "orders", 1, 0, 12);
            shop.beginTransaction();
            for (int i = 0; i < 3; i++) {
                shop.send(new ProducerRecord<>("orders", "x".repeat(600))).get();
            }
            shop.abortTransaction();
        }
        await(
                node,
                "all closed segments to leave the disk",
                () -> offset(admin, OffsetSpec.earliestLocal()).offset() == 51);
    }

    private static ListOffsetsResultInfo offset(Admin admin, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(ORDERS, spec)).partitionResult(ORDERS).get();
    }

    private static List<Long> producers(Admin admin) throws Exception {
        return admin.describeProducers(List.of(ORDERS)).partitionResult(ORDERS).get().activeProducers().stream()
                .map(ProducerState::producerId)
                .sorted()
                .toList();
    }

    private List<Path> objects(String suffix) {
        try {
            return LiveFiles.under(directory.resolve("tiers")).stream()
                    .filter(file ->
                            file.toString().endsWith(suffix) && !file.toString().contains(".millrace"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Millrace start(String name, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--set", "remote.storage.url=file://" + path("tiers")));
        all.addAll(List.of("--set", "log.segment.delete.delay.ms=0"));
        nodes.add(Millrace.start(directory.resolve(name), all.toArray(String[]::new)));
        return nodes.getLast();
    }

    private static Admin admin(Millrace node) {
        return Admin.create(ClientSettings.of(node.bootstrap(), Map.of()));
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private static String succeed(String... command) throws Exception {
        Result result = Millrace.command(TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static String fail(String... command) throws Exception {
        Result result = Millrace.command(TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    private static void await(Millrace node, String what, Callable<Boolean> condition) {
        node.await(what, TIMEOUT, () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                return false;
            }
        });
    }
}
