package io.millrace.itest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.S3Server;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.support.SqlConnection;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag(Suite.E2E)
@SeveralNodes
@Timeout(900)
class LostClusterIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final String BACKUPS = S3Server.url("backups");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String SCHEMA = "{\"schema\": \"\\\"string\\\"\"}";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();
    private final int sqlPort = Millrace.freePort();
    private S3Server s3;

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
        if (s3 != null) {
            s3.close();
        }
    }

    @Test
    void aClusterComesBackFromTheBucketAlone() throws Exception {
        s3 = S3Server.minio(directory.resolve("minio"));
        Millrace first = startCluster("a", "b", "c");
        DiaryConnectors connectors = new DiaryConnectors(directory);
        connectors.install(directory.resolve("a"), "diary");
        connectors.source(first, "lines", "\"pause.ms\": \"200\",");
        int schemaId = first.send("POST", "/subjects/orders-value/versions", SCHEMA)
                .path("id")
                .asInt();
        List<Contents> orders;
        try (Admin admin = admin(first);
                Producer<String, String> shop =
                        Contents.producer(first.bootstrap(), Map.of("transactional.id", "shop"));
                SqlConnection sql = SqlConnection.to(first, sqlPort)) {
            admin.createTopics(List.of(new NewTopic("orders", 3, (short) 3).configs(TieredBackupIT.TIERED)))
                    .all()
                    .get();
            sql.run("CREATE SOURCE sales (n int) FROM TOPIC 'orders'");
            sql.run("CREATE MATERIALIZED VIEW total AS SELECT count(*) AS records FROM sales");
            shop.initTransactions();
            Contents.transact(shop, "orders", 3, 0, 12);
            await("records to leave the disks", () -> localStart(admin) > 0);
            assertThat(succeed("backup", BACKUPS, "--keep", "30d")).contains("refers to the remote segments");

            assertThat(succeed("restore", BACKUPS, "--topic", "orders", "--as", "orders-old"))
                    .contains("Restored topic orders as orders-old");
            assertThat(Contents.of(first.bootstrap(), "orders-old"))
                    .isEqualTo(Contents.of(first.bootstrap(), "orders"));

            // Only the schedule saves what follows.
            Contents.transact(shop, "orders", 3, 12, 18);
            admin.alterConsumerGroupOffsets("readers", Map.of(ORDERS, new OffsetAndMetadata(7)))
                    .all()
                    .get();
            orders = Contents.of(first.bootstrap(), "orders");
        }
        assertThat(orders)
                .allSatisfy(partition -> assertThat(partition.records()).hasSize(12 * 3));
        int lines = TopicTail.committed(first.bootstrap(), "lines").size();
        // A generation's time is taken after its snapshot, so only the second one is sure to have everything.
        awaitNewGeneration(first);
        awaitNewGeneration(first);

        for (Millrace node : nodes) {
            node.kill();
        }
        nodes.clear();
        for (String name : List.of("a", "b", "c")) {
            deleteTree(directory.resolve(name));
        }
        String at = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm'Z'")
                .format(Instant.now().plusSeconds(60).atZone(ZoneOffset.UTC));
        String data = directory.resolve("restored").toString();
        assertThat(succeed("restore", BACKUPS, "--at", at, "--data", data))
                .contains("--set remote.storage.url=" + S3Server.url("tiers"));

        Millrace restored = startCluster("restored", "d", "e");
        assertThat(Contents.of(restored.bootstrap(), "orders")).isEqualTo(orders);
        assertThat(restored.get("/subjects/orders-value/versions/1").path("id").asInt())
                .isEqualTo(schemaId);
        try (Admin admin = admin(restored);
                Producer<String, String> shop =
                        Contents.producer(restored.bootstrap(), Map.of("transactional.id", "shop"));
                SqlConnection sql = SqlConnection.to(restored, sqlPort)) {
            assertThat(localStart(admin)).isPositive();
            assertThat(admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(ORDERS)
                            .offset())
                    .isEqualTo(7);
            shop.initTransactions();
            Contents.transact(shop, "orders", 3, 18, 19);
            sql.await("SELECT records FROM total", List.of(Integer.toString(13 * 9)));
            await(
                    "three replicas of each partition",
                    () ->
                            admin
                                    .describeTopics(List.of("orders"))
                                    .allTopicNames()
                                    .get()
                                    .get("orders")
                                    .partitions()
                                    .stream()
                                    .allMatch(partition -> partition.isr().size() == 3));
        }
        await(
                "the connector to resume",
                () -> restored.get("/connectors/lines/metrics").path("records").asLong() > 2);
        List<String> written = TopicTail.committed(restored.bootstrap(), "lines");
        assertThat(written)
                .hasSizeGreaterThanOrEqualTo(lines)
                .isEqualTo(IntStream.range(0, written.size())
                        .mapToObj(number -> "0:" + number)
                        .toList());
    }

    private void awaitNewGeneration(Millrace node) {
        long since = System.nanoTime();
        await(
                "a scheduled backup",
                () -> node.meter("millrace_backup_age_seconds") + 1 < (System.nanoTime() - since) / 1e9);
    }

    private Millrace startCluster(String first, String... others) {
        Millrace seed = start(first, "--set", "sql.listen=127.0.0.1:" + sqlPort);
        for (String other : others) {
            start(other, "--join", seed.bootstrap());
        }
        await("three nodes", () -> seed.get("/cluster/nodes").path("nodes").size() == 3);
        return seed;
    }

    private Millrace start(String name, String... options) {
        List<String> all = new ArrayList<>(S3Server.nodeOptions(s3.port(), "tiers"));
        all.addAll(List.of("--set", "backup.url=" + BACKUPS, "--set", "backup.interval.ms=3000"));
        all.addAll(List.of(options));
        nodes.add(Millrace.startWith(
                S3Server.environment(s3.port()), directory.resolve(name), all.toArray(String[]::new)));
        return nodes.getLast();
    }

    private static long localStart(Admin admin) throws Exception {
        return admin.listOffsets(Map.of(ORDERS, OffsetSpec.earliestLocal()))
                .partitionResult(ORDERS)
                .get()
                .offset();
    }

    private static Admin admin(Millrace node) {
        return Admin.create(ClientSettings.of(node.bootstrap(), Map.of()));
    }

    private String succeed(String... command) throws Exception {
        Map<String, String> environment = new HashMap<>(S3Server.environment(s3.port()));
        if (!nodes.isEmpty()) {
            environment.put("MILLRACE_URL", nodes.getLast().url());
        }
        Result result = Millrace.commandWith(environment, TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static void deleteTree(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void await(String what, Callable<Boolean> condition) {
        nodes.getLast().await(what, TIMEOUT, () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                return false;
            }
        });
    }
}
