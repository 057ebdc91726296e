package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.support.TopicTail;
import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every release opens the data that earlier ones wrote, and continues with it. {@code data/format-1.tar.gz} is the data
 * directory of a stopped single node of the first release with a stored format, without the framework's cache.
 * {@code data/format-2.tar.gz} is a secured three-node cluster of release 45acb7fa; {@link SecondFormat} says what it
 * holds and how it was made. {@link ThirdFormat} does so for {@code data/format-3.tar.gz}, of release 9c1eff65.
 */
@Timeout(600)
@SeveralNodes
class DataFormatIT {

    @TempDir
    Path folder;

    @Test
    void aNodeGoesOnWithTheDataOfTheFirstFormat() throws Exception {
        Path data = Files.createDirectory(folder.resolve("data"));
        unpack("format-1.tar.gz", data);
        try (Millrace node = Millrace.start(data)) {
            assertThat(node.awaitPlugin("visits")).isEqualTo("1.0.0");
            assertThat(node.awaitPlugin("counting")).isEqualTo("1.0.1");
            topicsAndGroupsAreThere(node.bootstrap());
            theConnectorGoesOnWhereItStopped(node);
            theJobGoesOnWithItsState(node);
            assertThat(node.get("/status").path("state").asText()).isEqualTo("OK");
        }
    }

    @Test
    void aSecuredClusterContinuesWithTheDataOfTheSecondFormat() throws Exception {
        unpack("format-2.tar.gz", folder);
        try (LoopbackLease lease = LoopbackLease.acquire();
                ArchivedCluster cluster = new ArchivedCluster(folder, lease.address())) {
            cluster.start();
            new SecondFormat(cluster).verify();
        }
    }

    @Test
    @Tag(Suite.E2E)
    void sqlCopiesQueuesProgramsAndBackupsContinueWithTheDataOfTheThirdFormat() throws Exception {
        unpack("format-3.tar.gz", folder);
        try (LoopbackLease lease = LoopbackLease.acquire();
                ArchivedDatabases databases = new ArchivedDatabases(folder, lease.address());
                ArchivedCluster cluster = new ArchivedCluster(folder, lease.address())) {
            new ThirdFormat(folder, cluster, databases).verify();
        }
    }

    private static void unpack(String name, Path target) throws Exception {
        Path archive = Path.of(DataFormatIT.class.getResource("/data/" + name).toURI());
        List<String> command = List.of("tar", "-xzf", archive.toString(), "-C", target.toString());
        Result result = Result.of(Duration.ofSeconds(30), command, Map.of());
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static void topicsAndGroupsAreThere(String bootstrap) throws Exception {
        assertThat(TopicTail.committed(bootstrap, "orders")).isEqualTo(IntStream.range(0, 50).mapToObj(i -> "order-" + 2 * i).toList());
        assertThat(TopicTail.committed(bootstrap, "payments")).containsExactly("payment-0-0", "payment-0-1", "payment-0-2", "payment-2-0", "payment-2-1",
                "payment-2-2", "payment-3-0", "payment-3-1", "payment-3-2", "payment-5-0", "payment-5-1", "payment-5-2");
        assertThat(TopicTail.committed(bootstrap, "customers")).contains("customer-59" + "x".repeat(40)).endsWith((String) null);
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap))) {
            assertThat(admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata().get()).containsExactlyInAnyOrderEntriesOf(
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(20), new TopicPartition("orders", 1), new OffsetAndMetadata(31)));
        }
    }

    private static void theConnectorGoesOnWhereItStopped(Millrace node) {
        int before = TopicTail.committed(node.bootstrap(), "numbers").size();
        node.await("more numbers", Duration.ofSeconds(60), () -> TopicTail.committed(node.bootstrap(), "numbers").size() > before + 3);
        List<String> numbers = TopicTail.committed(node.bootstrap(), "numbers");
        assertThat(numbers).isEqualTo(IntStream.range(0, numbers.size()).mapToObj(i -> "1.0.1 " + i).toList());
    }

    /** Each page was visited ten times. */
    private static void theJobGoesOnWithItsState(Millrace node) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(ClientSettings.of(node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("visits", "home", "one more")).get();
        }
        String eleven = new String(new byte[] {0, 0, 0, 0, 0, 0, 0, 11}, StandardCharsets.UTF_8);
        node.await("the next count", Duration.ofSeconds(60), () -> TopicTail.committed(node.bootstrap(), "visits-in-all").contains(eleven));
        JsonNode job = node.get("/jobs").get(0);
        assertThat(job.path("state").asText()).isEqualTo("RUNNING");
    }
}
