package io.millrace.itest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.CutProxy;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag(Suite.FAULTS)
@Timeout(600)
class TopicRestoreIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Millrace::close);
    }

    @Test
    void noRecordIsLostOrDoubledWhenALeaderDiesAndConnectionsBreak() throws Exception {
        Millrace first = start("a");
        start("b", "--join", first.bootstrap());
        Millrace victim = start("c", "--join", first.bootstrap());
        Map<String, String> config = Map.of("message.timestamp.type", "LogAppendTime", "retention.ms", "3600000");
        try (Admin admin = Admin.create(ClientSettings.of(first.bootstrap(), Map.of()));
                Producer<String, String> bulk = Contents.producer(first.bootstrap(), Map.of());
                Producer<String, String> shop =
                        Contents.producer(first.bootstrap(), Map.of("transactional.id", "shop"));
                CutProxy proxy = CutProxy.to(URI.create(first.url()).getPort())) {
            admin.createTopics(List.of(new NewTopic("orders", 4, (short) 3).configs(config)))
                    .all()
                    .get();
            shop.initTransactions();
            Contents.transact(shop, "orders", 4, 0, 6);
            for (int i = 0; i < 300; i++) {
                var _ = bulk.send(new ProducerRecord<>("orders", i % 3, null, i + "x".repeat(100_000)));
            }
            shop.beginTransaction();
            shop.send(new ProducerRecord<>("orders", 0, null, "open")).get();
            bulk.send(new ProducerRecord<>("orders", 0, null, "behind the open one"))
                    .get();
            bulk.flush();
            admin.deleteRecords(Map.of(
                            new TopicPartition("orders", 1), RecordsToDelete.beforeOffset(2),
                            new TopicPartition("orders", 3), RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
            assertThat(run("backup", path("backup"), "--url", first.url()).exitCode())
                    .isZero();
            shop.abortTransaction();
            List<Contents> expected = new ArrayList<>(Contents.of(first.bootstrap(), "orders"));
            // The abort marker is later than the backup.
            expected.set(
                    0,
                    new Contents(
                            0,
                            expected.getFirst().endOffset() - 1,
                            expected.getFirst().records()));

            FutureTask<Result> restore = new FutureTask<>(() -> run(
                    "restore",
                    path("backup"),
                    "--topic",
                    "orders",
                    "--as",
                    "old",
                    "--url",
                    "127.0.0.1:" + proxy.port()));
            Thread.ofPlatform().daemon().start(restore);
            first.await("the first records", TIMEOUT, () -> restore.isDone() || hasRecords(admin));
            proxy.cut();
            victim.kill();
            proxy.cut();

            assertThat(restore.get().output())
                    .contains("Restored topic orders as old", "retention.ms=-1 (was 3600000)");
            // Too large for a failure message.
            assertThat(Contents.of(first.bootstrap(), "old").equals(expected)).isTrue();
            ConfigResource old = new ConfigResource(ConfigResource.Type.TOPIC, "old");
            assertThat(admin.describeConfigs(List.of(old))
                            .all()
                            .get()
                            .get(old)
                            .get("message.timestamp.type")
                            .value())
                    .isEqualTo("LogAppendTime");
            assertThat(bulk.send(new ProducerRecord<>("old", 0, null, "new"))
                            .get()
                            .offset())
                    .isEqualTo(expected.getFirst().endOffset());
        }
        assertThat(restore(first, "--topic", "orders")).contains("already exists");
        assertThat(restore(first, "--topic", "absent")).contains("no complete topic absent");
        assertThat(restore(first, "--topic", "__consumer_offsets", "--as", "offsets"))
                .contains("is internal");
        assertThat(restore(first, "--as", "old")).contains("--as requires --topic");
        assertThat(restore(start("external", "--kafka", first.bootstrap()), "--topic", "orders", "--as", "other"))
                .contains("--kafka");
    }

    @Test
    void aRestoreNeedsThePermissionsOfAProducerThatCreatesTheTopic() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            node.addUser("ann", "");
            node.succeed("POST", "/topics/orders", "{\"records\": [{\"value\": 1}]}");
            node.admin()
                    .createAcls(List.of(
                            allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALTER),
                            allow(ResourceType.TOPIC, "created", AclOperation.CREATE),
                            allow(ResourceType.TOPIC, "written", AclOperation.WRITE),
                            allow(ResourceType.TOPIC, "mine", AclOperation.ALL)))
                    .all()
                    .get();
            assertThat(run("backup", path("backup"), "--data", path("data")).exitCode())
                    .isZero();
            for (Map.Entry<String, String> outcome : Map.of(
                            "created", "lacks the permission WRITE on topic created",
                            "written", "lacks the permission CREATE on topic written",
                            "mine", "Restored topic orders as mine")
                    .entrySet()) {
                assertThat(run(
                                        "restore",
                                        path("backup"),
                                        "--topic",
                                        "orders",
                                        "--as",
                                        outcome.getKey(),
                                        "--url",
                                        node.url(),
                                        "--user",
                                        "ann:" + node.password("ann"),
                                        "--ca",
                                        path("etc/tls/ca.crt"))
                                .output())
                        .contains(outcome.getValue());
            }
        }
    }

    private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", operation, AclPermissionType.ALLOW));
    }

    private static boolean hasRecords(Admin admin) {
        TopicPartition partition = new TopicPartition("old", 0);
        try {
            return admin.listTopics().names().get().contains("old")
                    && admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                    .partitionResult(partition)
                                    .get()
                                    .offset()
                            > 0;
        } catch (Exception e) {
            return false;
        }
    }

    /** Returns the output of a restore that must fail. */
    private String restore(Millrace node, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("restore", path("backup"), "--url", node.url()));
        command.addAll(List.of(options));
        Result result = run(command.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    private Millrace start(String name, String... options) {
        nodes.add(Millrace.start(directory.resolve(name), options));
        return nodes.getLast();
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private static Result run(String... command) throws Exception {
        return Millrace.command(TIMEOUT, command);
    }
}
