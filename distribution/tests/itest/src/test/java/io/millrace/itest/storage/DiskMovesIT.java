package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeReplicaLogDirsResult.ReplicaLogDirInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves between the log directories of a secured node. */
@Timeout(300)
@Tag(Suite.E2E)
class DiskMovesIT {

    private static final List<TopicPartitionReplica> REPLICAS = IntStream.range(0, 3)
            .mapToObj(partition -> new TopicPartitionReplica("payments", partition, 1))
            .toList();

    @TempDir
    private Path directory;

    @Test
    void allMovesAndTheirThrottleSurviveAKill() throws Exception {
        String target = directory.resolve("two").toString();
        String[] oneDisk = {"--set", "log.dirs=" + directory.resolve("one")};
        String[] twoDisks = {"--set", oneDisk[1] + "," + target};
        try (SecuredNode node = SecuredNode.start(directory, Map.of(), oneDisk);
                Admin admin = node.admin()) {
            produce(node, admin);
            node.stop();
            node.restart(Millrace.home(), twoDisks);
            // At this rate, a partition takes longer than the test's timeout.
            throttle(admin, 1_000);
            admin.alterReplicaLogDirs(REPLICAS.stream().collect(Collectors.toMap(replica -> replica, _ -> target)))
                    .all()
                    .get();

            node.kill();
            node.restart(Millrace.home(), twoDisks);

            assertThat(describe(admin))
                    .extracting(ReplicaLogDirInfo::getFutureReplicaLogDir)
                    .containsExactly(target, target, target);
            throttle(admin, Long.MAX_VALUE);
            node.await(
                    "the moves",
                    () -> describe(admin).stream()
                            .allMatch(replica -> target.equals(replica.getCurrentReplicaLogDir())));
        }
    }

    private static void produce(SecuredNode node, Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("payments", REPLICAS.size(), (short) 1)))
                .all()
                .get();
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(node.clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (TopicPartitionReplica replica : REPLICAS) {
                producer.send(new ProducerRecord<>("payments", replica.partition(), "key", "x".repeat(500_000)))
                        .get();
            }
        }
    }

    private static void throttle(Admin admin, long bytesPerSecond) throws Exception {
        ConfigEntry rate =
                new ConfigEntry("replica.alter.log.dirs.io.max.bytes.per.second", Long.toString(bytesPerSecond));
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        admin.incrementalAlterConfigs(Map.of(broker, List.of(new AlterConfigOp(rate, OpType.SET))))
                .all()
                .get();
    }

    private static List<ReplicaLogDirInfo> describe(Admin admin) throws Exception {
        return List.copyOf(admin.describeReplicaLogDirs(REPLICAS).all().get().values());
    }
}
