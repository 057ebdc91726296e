package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.Lagging;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 2 has two disks, and starts without one of them. */
@Timeout(120)
class MissingDiskOfAClusterTest {

    private static final int PARTITIONS = 4;

    @TempDir
    Path directory;

    @Test
    void theNodeReplicatesToItsRemainingDiskAndCatchesUpWhenTheOtherIsBack() throws Exception {
        try (BrokerServer first = BrokerServer.start(
                        BrokerConfig.with(directory.resolve("first"), Map.of("listen", "127.0.0.1:0")));
                Admin admin = new TestClients(first).admin()) {
            List<String> missed;
            try (BrokerServer _ = second(first, "one", "two")) {
                await(() -> admin.describeCluster().nodes().get().size() == 2);
                admin.createTopics(List.of(
                                new NewTopic("both", PARTITIONS, (short) 2),
                                new NewTopic(
                                        "alone", Map.of(0, List.of(2), 1, List.of(2), 2, List.of(2), 3, List.of(2)))))
                        .all()
                        .get();
                write(first, "both");
                write(first, "alone");
                await(() -> lagging(first).isEmpty());
                missed = List.of(directory.resolve("two").toFile().list((_, name) -> name.startsWith("both-")));
                assertThat(missed).hasSizeBetween(1, PARTITIONS - 1);
                assertThat(directory.resolve("two").toFile().list((_, name) -> name.startsWith("alone-")))
                        .isNotEmpty();
            }
            Files.move(directory.resolve("two"), directory.resolve("unmounted"));
            try (BrokerServer _ = second(first, "one")) {
                write(first, "both");
                await(() -> lagging(first).size() == missed.size());
                assertThat(lagging(first)).containsExactlyInAnyOrderElementsOf(missed);
            }
            Files.move(directory.resolve("unmounted"), directory.resolve("two"));
            try (BrokerServer _ = second(first, "one", "two")) {
                await(() -> lagging(first).isEmpty());
                for (int index = 0; index < PARTITIONS; index++) {
                    assertThat(new TestClients(first).read(new TopicPartition("alone", index), 0, 1))
                            .hasSize(1);
                    assertThat(new TestClients(first).read(new TopicPartition("both", index), 0, 2))
                            .hasSize(2);
                }
            }
        }
    }

    private BrokerServer second(BrokerServer first, String... disks) {
        String dirs = String.join(
                ",",
                List.of(disks).stream()
                        .map(disk -> directory.resolve(disk).toString())
                        .toList());
        return BrokerServer.start(BrokerConfig.with(
                directory.resolve("second"),
                Map.of("listen", "127.0.0.1:0", "cluster.join", first.advertised(), "log.dirs", dirs)));
    }

    private static List<String> lagging(BrokerServer node) {
        return node.shared().lagging(Integer.MAX_VALUE).stream()
                .filter(partition -> partition.topic().equals("both"))
                .map(MissingDiskOfAClusterTest::name)
                .toList();
    }

    private static String name(Lagging partition) {
        return partition.topic() + "-" + partition.partition();
    }

    private static void write(BrokerServer node, String topic) throws Exception {
        try (KafkaProducer<String, String> producer = new TestClients(node).producer()) {
            for (int index = 0; index < PARTITIONS; index++) {
                producer.send(new ProducerRecord<>(topic, index, null, "value")).get();
            }
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(20_000_000);
        }
    }
}
