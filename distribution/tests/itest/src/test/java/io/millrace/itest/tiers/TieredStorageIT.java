package io.millrace.itest.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.IdempotentWriter;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.TopicTail;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with a directory as its store. */
@Timeout(300)
class TieredStorageIT {

    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    private Path directory;

    private final int port = Millrace.freePort();

    @Test
    void recordsMoveToTheStoreAndSurviveKillNineAndAnOutage() throws Exception {
        Millrace node = start();
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap(), Map.of(), Map.of()))) {
            Map<String, String> config = Map.of(
                    "remote.storage.enable", "true",
                    "local.retention.bytes", "0",
                    "internal.segment.bytes", "50000",
                    "file.delete.delay.ms", "0");
            admin.createTopics(List.of(new NewTopic(EVENTS.topic(), 1, (short) 1).configs(config)))
                    .all()
                    .get();
            try (IdempotentWriter writer = new IdempotentWriter("w", node.bootstrap(), EVENTS.topic(), 1, Map.of())) {
                node.await("local deletions", LIMIT, () -> localStart(admin) > 5_000);
                node.kill();
                Path away = Files.move(directory.resolve("store"), directory.resolve("away"));

                Millrace restarted = start();
                node = restarted;
                int acknowledged = writer.acknowledgedCount();
                node.await("writes", LIMIT, () -> writer.acknowledgedCount() > acknowledged + 3_000);
                writer.stop();
                node.await("a finding", LIMIT, () -> restarted.output().contains("tiered storage failed"));
                assertThat(Millrace.command(LIMIT, "status", "--url", node.url())
                                .output())
                        .contains("events-0 cannot serve its remote records");
                Files.move(away, directory.resolve("store"));
                node.await("uploads", LIMIT, () -> localStart(admin) > acknowledged);

                assertThat(writer.failures()).isEmpty();
                assertThat(TopicTail.committed(node.bootstrap(), EVENTS.topic()))
                        .isEqualTo(IntStream.range(0, writer.sent())
                                .mapToObj(number -> "w:" + number)
                                .toList());
            }
        } finally {
            node.close();
        }
    }

    @Test
    void aStoreIsRejectedOnAnExternalKafka() throws Exception {
        String url = "remote.storage.url=" + directory.resolve("store").toUri();
        try (Millrace node =
                Millrace.fork(directory.resolve("data"), "start", "--kafka", "127.0.0.1:" + port, "--set", url)) {
            assertThat(node.exitCode(LIMIT)).isNotZero();
            assertThat(node.output()).contains("remote.storage.url is not supported: with --kafka");
        }
    }

    private Millrace start() {
        String url = "remote.storage.url=" + directory.resolve("store").toUri();
        return Millrace.startOn(port, directory.resolve("data"), List.of("--set", url));
    }

    private static long localStart(Admin admin) {
        return admin.listOffsets(Map.of(EVENTS, OffsetSpec.earliestLocal()))
                .partitionResult(EVENTS)
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .offset();
    }
}
