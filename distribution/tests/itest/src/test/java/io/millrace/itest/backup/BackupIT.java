package io.millrace.itest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.objects.ObjectStore;
import io.millrace.itest.programs.WordCount;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.S3Server;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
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

    private S3Server s3;

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
        if (s3 != null) {
            s3.close();
        }
    }

    @Test
    @Tag(Suite.E2E)
    @Tag(Suite.FAULTS)
    void aRestoredNodeHasTheRecordsOffsetsAndSettingsOfTheBackup() throws Exception {
        s3 = S3Server.minio(directory);
        String url = S3Server.url("backups");
        String key =
                Files.writeString(directory.resolve("key"), "correct horse\n").toString();
        List<String> settings = new ArrayList<>(
                List.of("backup.url=" + url, "backup.interval.ms=1000", "backup.keep=30d", "backup.key.file=" + key));
        settings.add("backup.s3.endpoint=http://127.0.0.1:" + s3.port());
        settings.add("backup.s3.region=us-east-1");
        settings.add("backup.s3.path.style=true");
        settings.add("backup.s3.access.key=" + S3Server.ACCESS_KEY);
        settings.add("backup.s3.secret.key=" + S3Server.SECRET_KEY);
        String[] schedule =
                settings.stream().flatMap(each -> Stream.of("--set", each)).toArray(String[]::new);
        Millrace original = start("original", schedule);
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
        awaitBackup(original);
        String beforeAccident = Instant.now().toString();
        try (Admin admin = admin(original)) {
            admin.deleteTopics(List.of(BATCHED.topic())).all().get();
        }
        assertThat(succeed("backup", url, "--key-file", key, "--data", path("original")))
                .contains("kept for 30d");
        original.kill();
        assertThat(succeed("restore", url, "--key-file", key, "--at", beforeAccident, "--data", path("restored")))
                .containsPattern("Restored cluster \\S+ as of 2");

        Millrace restored = start("restored", schedule);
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
        awaitBackup(restored);
        try (ObjectStore store = s3.open("backups")) {
            assertThat(store.get("manifest").orElseThrow().bytes()).asString().contains("AES-256-GCM");
        }
        assertThat(succeed("backup", "--list", url, "--key-file", key).lines().skip(1))
                .map(line -> line.split(" +", -1)[2])
                .as("the clusters of the generations")
                .satisfies(clusters -> assertThat(clusters.getFirst()).isNotEqualTo(clusters.getLast()));
    }

    /** Waits for a scheduled run that began after this call. */
    private void awaitBackup(Millrace node) {
        long start = System.nanoTime();
        await("a scheduled backup", () -> {
            // A generation's time is taken when its snapshot is complete, which takes less than two seconds.
            double elapsedSeconds = (System.nanoTime() - start) / 1e9 - 2;
            return node.meter("millrace_backup_generations") > 0
                    && node.meter("millrace_backup_age_seconds") < elapsedSeconds;
        });
    }

    /** Returns the name of the one of the nodes b and c that runs the schedule. */
    private static String runner(Millrace node) throws Exception {
        return node.get("/status")
                        .path("nodes")
                        .path(2)
                        .path("duties")
                        .toString()
                        .contains("backup")
                ? "c"
                : "b";
    }

    @Test
    @Tag(Suite.FAULTS)
    void aBackupOfThreeNodesUnderLoadIsOneInstantAndItsPipelinesResumeExactlyOnce() throws Exception {
        Millrace first = start("a");
        String url = "backup.url=" + path("backup");
        for (String name : List.of("b", "c")) {
            start(name, "--join", first.bootstrap(), "--set", url, "--set", "backup.interval.ms=2000");
        }
        await(
                "the node without a schedule to report that",
                () -> first.get("/status").toString().contains("on node 2 and unset on node 1"));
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
            await(
                    "all replicas to be in sync",
                    () -> nodes.stream().allMatch(node -> node.answers("/health/safe-to-stop")));
            String runner = runner(first);
            nodes.get(runner.equals("b") ? 1 : 2).kill();
            acknowledged = ledger.written();
            awaitBackup(first);
            backUp("a");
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
        try (SecuredNode node =
                SecuredNode.start(directory.resolve("secured"), Map.of(), "--set", "backup.url=" + path("backup"))) {
            node.await(
                    "a scheduled backup",
                    () -> node.succeed("GET", "/status", "").contains("1 kept"));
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

    @Test
    @Tag(Suite.FAULTS)
    void aScheduleThatCannotWorkIsRejectedByName() throws Exception {
        String url = "--set backup.url=" + path("backup");
        Map<String, String> errors = Map.of(
                url + " --kafka 127.0.0.1:" + Millrace.freePort(),
                "backup.url is not supported with --kafka",
                url + " --set backup.key.file=missing",
                "backup.key.file: cannot read the key file",
                "--set backup.keep=30d",
                "backup.keep has no effect without backup.url");
        for (Map.Entry<String, String> error : errors.entrySet()) {
            Path data = Files.createTempDirectory(directory, "data");
            try (Millrace node = Millrace.fork(data, ("start " + error.getKey()).split(" "))) {
                assertThat(node.exitCode(TIMEOUT)).isNotZero();
                assertThat(node.output()).contains(error.getValue());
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

    private String succeed(String... command) throws Exception {
        Result result = Millrace.commandWith(s3 == null ? Map.of() : S3Server.environment(s3.port()), TIMEOUT, command);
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
