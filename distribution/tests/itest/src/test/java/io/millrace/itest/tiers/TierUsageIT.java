package io.millrace.itest.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.itest.support.Browser;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.S3Server;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sizes that users see are those of the files and objects. */
@SeveralNodes
class TierUsageIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int SEGMENT_BYTES = 1 << 20;
    /** Two do not fit into one segment. */
    private static final int RECORD_BYTES = 600_000;

    @TempDir
    private Path directory;

    @Test
    void statusDescribeMetricsAndTheConsoleShowLocalRemoteAndPendingBytes() throws Exception {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        Path archive = directory.resolve("archive");
        try (Millrace node =
                        Millrace.start(directory.resolve("data"), "--set", "remote.storage.url=file://" + archive);
                ObjectStore store = ObjectStores.open(archive.toString(), Map.of())) {
            assertThat(node.get("/status").has("tiered_storage")).isFalse();
            run(
                    node,
                    "topic create events --config remote.storage.enable=true --config local.retention.ms=1h --config retention.ms=-1");
            run(node, "topic alter events --config segment.bytes=1MiB");
            produce(node, 0, 4);
            long batch = awaitTotals(node, totals -> totals.path("remote_bytes").asLong() > 3 * RECORD_BYTES)
                            .path("local_bytes")
                            .asLong()
                    / 4;
            assertThat(segmentBytes(store)).isEqualTo(3 * batch);

            Files.move(archive, directory.resolve("unmounted"));
            produce(node, 0, 2);

            assertThat(command(node, "status").output())
                    .contains("tiered storage: 3.4 MiB local, 1.7 MiB remote, 1.1 MiB pending\n");
            assertThat(run(node, "topic describe events"))
                    .containsPattern("LOCAL +REMOTE +PENDING\n.* 3.4 MiB +1.7 MiB +1.1 MiB");
            JsonNode described = new ObjectMapper()
                    .readTree(run(node, "topic describe events --json"))
                    .at("/partitions/0");
            assertThat(List.of("local_bytes", "remote_bytes", "pending_bytes"))
                    .map(size -> described.path(size).asLong())
                    .containsExactly(6 * batch, 3 * batch, 2 * batch);
            assertThat(node.meter("millrace_tiered_local_bytes{topic=\"events\"}"))
                    .isEqualTo(6.0 * batch);
            assertThat(topicMeter(node, "remotelogsizebytes{topic=\"events\"}")).isEqualTo(3 * batch);
            assertThat(topicMeter(node, "remotecopylagbytes{topic=\"events\"}")).isEqualTo(2 * batch);
            assertThat(topicMeter(node, "remotecopylagsegments")).isEqualTo(2);
            assertThat(topicMeter(node, "remotecopybytes_total")).isEqualTo(3 * batch);
            try (Browser browser =
                    Browser.open(Browser.executable().orElseThrow(), directory, node.url() + "/#/topics")) {
                browser.awaitTexts("tbody td:nth-last-child(-n+3)", "3.6 MB", "1.8 MB", "1.2 MB");
                browser.click("events");
                browser.click("Partitions");
                browser.awaitText("In-sync replicas");
                browser.awaitTexts("tbody td:nth-last-child(-n+3)", "3.6 MB", "1.8 MB", "1.2 MB");
                assertThat(browser.errors()).isEmpty();
            }
        }
    }

    @Test
    @Tag(Suite.E2E)
    void everyNodeReportsTheWholeClusterAndNoKeyOfTheBucket() throws Exception {
        try (S3Server s3 = S3Server.minio(directory);
                ObjectStore store = s3.open("tiers");
                Millrace first = start(s3, "first");
                Millrace second = start(s3, "second", "--join", first.bootstrap());
                Admin admin = Admin.create(Map.of("bootstrap.servers", first.bootstrap()))) {
            awaitStatus(
                    first,
                    status -> status.findValues("live").stream()
                                    .filter(JsonNode::asBoolean)
                                    .count()
                            == 2);
            List<JsonNode> ids = first.get("/status").path("nodes").findValues("id");
            admin.createTopics(List.of(new NewTopic(
                                    "events",
                                    Map.of(
                                            0,
                                            List.of(ids.get(0).asInt()),
                                            1,
                                            List.of(ids.get(1).asInt())))
                            .configs(Map.of("remote.storage.enable", "true", "segment.bytes", "" + SEGMENT_BYTES))))
                    .all()
                    .get();
            produce(first, 0, 2);
            produce(first, 1, 3);

            for (Millrace node : List.of(first, second)) {
                JsonNode totals =
                        awaitTotals(node, sums -> sums.path("remote_bytes").asLong() > 3 * RECORD_BYTES);
                assertThat(totals.path("remote_bytes").asLong()).isEqualTo(segmentBytes(store));
                assertThat(totals.path("unknown_partitions").asInt(-1)).isZero();
            }
            assertThat(run(second, "topic describe events"))
                    .containsPattern("1.1 MiB +586.0 KiB +0 B\n.*1.7 MiB +1.1 MiB +0 B");

            // The first node may also resign, for lack of a quorum.
            second.kill();

            assertThat(command(first, "status").output()).containsPattern("pending; [12] of 2 partitions unknown");
            assertThat(first.output()
                            + first.get("/status")
                            + Files.readString(directory.resolve("first/logs/millrace.log")))
                    .doesNotContain(S3Server.SECRET_KEY, S3Server.ACCESS_KEY);
        }
    }

    private Millrace start(S3Server s3, String name, String... more) {
        List<String> options = new ArrayList<>(S3Server.nodeOptions(s3.port(), "tiers"));
        options.addAll(List.of(more));
        return Millrace.startOn(Millrace.freePort(), directory.resolve(name), options);
    }

    private static void produce(Millrace node, int partition, int records) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>("events", partition, null, new byte[RECORD_BYTES]))
                        .get();
            }
        }
    }

    private static long segmentBytes(ObjectStore store) throws IOException {
        return store.list("").stream()
                .filter(object -> object.key().endsWith(".log"))
                .mapToLong(ObjectStore.Entry::size)
                .sum();
    }

    private static long topicMeter(Millrace node, String name) {
        return (long) node.meter("kafka_server_brokertopicmetrics_" + name);
    }

    private static JsonNode awaitTotals(Millrace node, Predicate<JsonNode> condition) throws Exception {
        awaitStatus(node, status -> condition.test(status.path("tiered_storage")));
        return node.get("/status").path("tiered_storage");
    }

    private static void awaitStatus(Millrace node, Predicate<JsonNode> condition) {
        node.await("the expected status", TIMEOUT, () -> {
            try {
                return condition.test(node.get("/status"));
            } catch (IOException | InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    private static String run(Millrace node, String line) throws Exception {
        Result result = command(node, line);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static Result command(Millrace node, String line) throws Exception {
        return Millrace.command(TIMEOUT, (line + " --url " + node.url()).split(" "));
    }
}
