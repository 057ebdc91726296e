package io.millrace.itest.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What has read a mirror topic must not go on as if its records had not been replaced. */
@Tag(Suite.E2E)
class ResyncIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private static final String VIEW = "CREATE MATERIALIZED VIEW tags AS SELECT tag, count(*) FROM tagged GROUP BY 1";

    @TempDir
    private Path directory;

    private final int sqlPort = Millrace.freePort();
    private Millrace node;

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void noReaderSkipsRecordsOrStaysWrongInSilence() throws Exception {
        start();
        try (Millrace source = Millrace.start(directory.resolve("source"));
                Admin there = admin(source)) {
            fill(source, "kept", "any", 10);
            fill(source, "recreated", "old", 10);
            commit(there, 9);
            run(
                    0,
                    "mirror create prod " + source.bootstrap() + " --set topic.remote.storage.enable=true"
                            + " --set topic.segment.ms=100");
            await("the group and the upload", () -> offset() == 9 && remoteBytes() > 0);
            run(0, "group config workers share.auto.offset.reset=earliest");
            assertThat(run(0, "consume recreated --queue workers --count 10")
                            .lines()
                            .filter(it -> it.contains("old")))
                    .hasSize(10);
            try (SqlConnection sql = SqlConnection.to(node, sqlPort)) {
                sql.run("CREATE SOURCE tagged (tag text) FROM TOPIC 'recreated'");
                sql.run(VIEW);
                sql.await("TABLE tags", List.of("old|10"));
                sql.run("FLUSH");
            }
            node.close();

            there.deleteTopics(List.of("recreated")).all().get();
            fill(source, "recreated", "new", 15);
            commit(there, 1);
            start();
            await(
                    "the findings",
                    () -> findings().contains("recreated") && findings().contains("is further"));
            assertThat(run(3, "mirror resync prod")).contains("gave up 10 records", "its results are wrong");
            assertThat(run(0, "consume recreated --queue workers --count 15")
                            .lines()
                            .filter(it -> it.contains("new")))
                    .hasSize(15);
            await("the view's finding", () -> findings().contains("its results are wrong"));
            try (SqlConnection sql = SqlConnection.to(node, sqlPort)) {
                sql.run("DROP MATERIALIZED VIEW tags");
                sql.run(VIEW);
                sql.await("TABLE tags", List.of("new|15"));
            }

            assertThat(run(3, "mirror cutover prod")).contains("group replay is further", "nothing was changed");
            try (Admin here = admin(node)) {
                here.deleteConsumerGroups(List.of("replay")).all().get();
            }
            run(0, "mirror cutover prod");
            assertThat(offset()).isEqualTo(1);
            await("no finding", () -> !findings().contains("DEGRADED") && remoteBytes() > 0);
        }
    }

    @Test
    void theRegistryForgetsTheSchemasThatAFailbackGivesUp() throws Exception {
        start();
        try (Millrace west = Millrace.start(directory.resolve("west"))) {
            register(node, "string");
            west.send(
                    "POST",
                    "/mirrors",
                    "{\"name\": \"east\", \"source\": \"" + node.bootstrap() + "\", \"config\": {\"schemas\": true}}");
            west.await("the first schema", TIMEOUT, () -> west.answers("/schemas/ids/1"));
            LiveCutoverIT.run(west, "mirror cutover east");
            assertThat(register(node, "int")).isEqualTo(register(west, "long"));

            run(0, "mirror create west " + west.bootstrap() + " --schemas --failback");
            run(0, "mirror cutover west");
            assertThat(node.get("/schemas/ids/2")).isEqualTo(west.get("/schemas/ids/2"));
            assertThat(register(node, "int")).isEqualTo(3);
        }
    }

    @Test
    void aTransactionThatARestoredSourceHasNotCommittedIsSetAside() throws Exception {
        start();
        int port = Millrace.freePort();
        Path live = directory.resolve("source");
        Path backup = directory.resolve("backup");
        try (var producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + port,
                        "transactional.id",
                        "payer",
                        "transaction.timeout.ms",
                        "900000"),
                new StringSerializer(),
                new StringSerializer())) {
            try (Millrace source = Millrace.startOn(port, live)) {
                fill(source, "payments", "plain", 2);
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", "paid")).get();
            }
            OperatorActions.copy(live, backup);
            try (Millrace source = Millrace.startOn(port, live)) {
                producer.commitTransaction();
                run(0, "mirror create prod " + source.bootstrap());
                run(0, "mirror verify prod");
                assertThat(values("payments")).contains("paid");
            }
        }

        try (Millrace _ = Millrace.startOn(port, backup)) {
            await("the finding", () -> findings().contains("payments"));
            assertThat(run(0, "mirror resync prod")).contains("gave up 1 record");
            assertThat(values("payments.set-aside")).containsExactly("paid");
        }
    }

    private List<String> values(String topic) {
        return Ledger.readAll(node.bootstrap(), topic).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private static int register(Millrace registry, String type) throws Exception {
        return registry.send("POST", "/subjects/" + type + "/versions", "{\"schema\": \"\\\"" + type + "\\\"\"}")
                .path("id")
                .asInt();
    }

    private void start() {
        node = Millrace.start(
                directory.resolve("target"),
                "--set",
                "sql.listen=127.0.0.1:" + sqlPort,
                "--set",
                "remote.storage.url=" + directory.resolve("store"));
    }

    private static void fill(Millrace source, String topic, String tag, int count) throws Exception {
        try (Admin admin = admin(source);
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", source.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, "{\"tag\": \"" + tag + "\"}"))
                        .get();
            }
        }
    }

    private static void commit(Admin admin, long offset) throws Exception {
        admin.alterConsumerGroupOffsets("replay", Map.of(KEPT, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private long offset() throws Exception {
        try (Admin admin = admin(node)) {
            OffsetAndMetadata offset = admin.listConsumerGroupOffsets("replay")
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(KEPT);
            return offset == null ? -1 : offset.offset();
        }
    }

    private long remoteBytes() throws Exception {
        return node.get("/status/tiers").at("/partitions/1/remote_bytes").asLong();
    }

    private String findings() throws Exception {
        return node.get("/status").path("health").toString();
    }

    private static Admin admin(Millrace node) {
        return Admin.create(Map.of("bootstrap.servers", node.bootstrap()));
    }

    private String run(int exitCode, String line) throws Exception {
        Result result = Millrace.command(TIMEOUT, (line + " --data " + directory.resolve("target")).split(" ", -1));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private void await(String what, Callable<Boolean> condition) {
        node.await(what, TIMEOUT, () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }
}
