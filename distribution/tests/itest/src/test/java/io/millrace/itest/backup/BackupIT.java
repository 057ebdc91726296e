package io.millrace.itest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.programs.WordCount;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Timeout(480)
class BackupIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final TopicPartition BATCHED = new TopicPartition("batched", 0);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
    }

    @Test
    @Tag(Suite.E2E)
    @Tag(Suite.FAULTS)
    void aRestoredNodeHasTheRecordsOffsetsAndSettingsOfTheBackup() throws Exception {
        Millrace original = start("original");
        TopicPartition steps = new TopicPartition(BackupLedger.FIRST_STEPS, 0);
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, steps.topic());
        ClientQuotaEntity client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "slow"));
        try (Admin admin = admin(original)) {
            admin.createTopics(BackupLedger.TOPICS.stream()
                            .map(name -> new NewTopic(name, 1, (short) -1).configs(Map.of("retention.ms", "-1")))
                            .toList())
                    .all()
                    .get();
            try (BackupLedger ledger = new BackupLedger(original.bootstrap())) {
                ledger.write(10);
            }
            writeOneBatch(original, BATCHED, 5);
            admin.deleteRecords(
                            Map.of(steps, RecordsToDelete.beforeOffset(3), BATCHED, RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets("readers", Map.of(steps, new OffsetAndMetadata(7)))
                    .all()
                    .get();
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            client, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0)))))
                    .all()
                    .get();
        }
        backUp("original");
        succeed("restore", path("backup"), "--data", path("restored"));

        Millrace restored = start("restored");
        assertThat(TopicTail.committed(restored.bootstrap(), BATCHED.topic()))
                .as("a log that starts inside a batch")
                .containsExactly("2", "3", "4");
        // Every fifth transaction was aborted.
        assertThat(TopicTail.committed(restored.bootstrap(), BackupLedger.DEBITS))
                .containsExactly("0", "1", "2", "3", "5", "6", "7", "8");
        try (Admin admin = admin(restored)) {
            assertThat(admin.listOffsets(Map.of(steps, OffsetSpec.earliest()))
                            .partitionResult(steps)
                            .get()
                            .offset())
                    .isEqualTo(3);
            assertThat(admin.listOffsets(Map.of(steps, OffsetSpec.latest()))
                            .partitionResult(steps)
                            .get()
                            .offset())
                    .isEqualTo(10);
            assertThat(admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(steps)
                            .offset())
                    .isEqualTo(7);
            assertThat(admin.describeConfigs(List.of(topic))
                            .all()
                            .get()
                            .get(topic)
                            .get("retention.ms")
                            .value())
                    .isEqualTo("-1");
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .isEqualTo(Map.of(client, Map.of("producer_byte_rate", 1024.0)));
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aBackupOfThreeNodesUnderLoadIsOneInstantAndItsPipelinesResumeExactlyOnce() throws Exception {
        Millrace first = start("a");
        start("b", "--join", first.bootstrap());
        start("c", "--join", first.bootstrap());
        DiaryConnectors connectors = new DiaryConnectors(directory);
        connectors.install(directory.resolve("a"), "diary");
        Path job = PluginFile.of(WordCount.class).writeTo(directory.resolve("words-1.0.0.jar"));
        succeed("plugin", "install", job.toString(), "--data", path("a"));
        try (Admin admin = admin(first)) {
            admin.createTopics(Stream.concat(BackupLedger.TOPICS.stream(), Stream.of("lines", "word-counts"))
                            .map(name -> new NewTopic(name, 1, (short) -1))
                            .toList())
                    .all()
                    .get();
        }
        connectors.source(first, "lines", "\"pause.ms\": \"40\",");
        first.send("POST", "/jobs", "{\"name\": \"words\", \"job\": \"WordCount\"}");
        long acknowledged;
        try (BackupLedger ledger = new BackupLedger(first.bootstrap());
                TopicTail counts = new TopicTail(first.bootstrap(), "word-counts")) {
            ledger.startWriting();
            await("the job to count", () -> !counts.last().isEmpty() && ledger.written() > 10);
            backUp("b");
            await("all replicas to be in sync", () -> nodes.get(2).answers("/health/safe-to-stop"));
            nodes.get(2).kill();
            acknowledged = ledger.written();
            backUp("b");
        }
        stop();
        succeed("restore", path("backup"), "--data", path("restored"));

        Millrace restored = start("restored");
        start("joined", "--join", restored.bootstrap());
        BackupLedger.assertConsistent(restored.bootstrap(), acknowledged);
        await(
                "the source to resume",
                () -> restored.get("/connectors/lines/metrics").path("records").asLong() > 20);
        restored.send("PUT", "/connectors/lines/stop", null);
        connectors.awaitStates(restored, "lines", "STOPPED");
        List<String> lines = TopicTail.committed(restored.bootstrap(), "lines");
        assertThat(lines)
                .isEqualTo(IntStream.range(0, lines.size())
                        .mapToObj(number -> "0:" + number)
                        .toList());
        // Every line has the word 0, and the first has it twice.
        await("the job to catch up", () -> repeatedCounts(restored).contains(lines.size() + 1L));
        assertThat(repeatedCounts(restored)).isSorted().doesNotHaveDuplicates().endsWith(lines.size() + 1L);
    }

    private static List<Long> repeatedCounts(Millrace node) {
        return TopicTail.committed(node.bootstrap(), "word-counts").stream()
                .map(Long::valueOf)
                .filter(count -> count > 1)
                .toList();
    }

    @Test
    @Tag(Suite.FAULTS)
    void aBackupOfASecuredNodeIsPrivateAndItsRestoreStaysSecured() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory.resolve("secured"), Map.of())) {
            node.addUser("ann", "");
            succeed("backup", path("backup"), "--data", node.file("data").toString());
        }
        assertThat(directory.resolve("secured/data/logs/audit.log")).content().contains("POST /backups");
        try (Stream<Path> files = Files.walk(directory.resolve("backup"))) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .endsWith("------");
            }
        }
        succeed("restore", path("backup"), "--data", path("again/data"));

        try (Millrace open = Millrace.fork(directory.resolve("again/data"), "start")) {
            assertThat(open.exitCode(TIMEOUT)).isNotZero();
            assertThat(open.output()).contains("was secured");
        }
        try (SecuredNode restored = SecuredNode.start(directory.resolve("again"), Map.of())) {
            assertThat(restored.succeed("GET", "/users", "")).contains("ann");
        }
    }

    private static void writeOneBatch(Millrace node, TopicPartition partition, int records) {
        Map<String, Object> settings = ClientSettings.of(node.bootstrap(), Map.of("linger.ms", "60000"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(
                        new ProducerRecord<>(partition.topic(), partition.partition(), null, Integer.toString(i)));
            }
        }
    }

    private Millrace start(String name, String... options) {
        nodes.add(Millrace.start(directory.resolve(name), options));
        return nodes.getLast();
    }

    private static Admin admin(Millrace node) {
        return Admin.create(ClientSettings.of(node.bootstrap(), Map.of()));
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private void backUp(String node) throws Exception {
        System.out.print(succeed("backup", path("backup"), "--data", path(node)));
    }

    private static String succeed(String... command) throws Exception {
        Result result = Millrace.command(TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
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
