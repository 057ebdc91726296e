package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.EarlierRelease;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the producer throughput of three nodes with {@code acks=all}, and the write outage after a partition's
 * leader is killed. With {@code -Dmillrace.compare.commit=COMMIT}, the rounds alternate with that release.
 */
@Timeout(7_200)
class ClusterSpeedBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final int RECORDS = Integer.getInteger("millrace.cluster.records", 1_000_000);
    private static final int KILLS = Integer.getInteger("millrace.cluster.kills", 3);
    private static final String BASELINE = System.getProperty("millrace.compare.commit");
    private static final String TOPIC = "orders";
    private static final int NODES = 3;
    private static final int PARTITIONS = 6;
    private static final byte[] VALUE = new byte[100];

    private record Release(String name, Path home, List<Double> recordsPerSecond, List<Double> outageSeconds) {

        Release(String name, Path home) {
            this(name, home, new ArrayList<>(), new ArrayList<>());
        }
    }

    @TempDir
    private Path directory;

    private final List<Millrace> nodes = new ArrayList<>();

    @Test
    void run() throws Exception {
        List<Release> releases = new ArrayList<>(List.of(new Release("this build", Millrace.home())));
        if (BASELINE != null) {
            releases.add(new Release(BASELINE, EarlierRelease.of(BASELINE)));
        }
        for (int round = 0; round < ROUNDS; round++) {
            for (Release release : round % 2 == 0 ? releases : releases.reversed()) {
                Path data = directory.resolve("data");
                try {
                    measure(release, data);
                } finally {
                    nodes.forEach(Millrace::close);
                    nodes.clear();
                }
                OperatorActions.delete(data);
                System.out.println(release.name() + ": records/s " + summary("%,.0f", release.recordsPerSecond())
                        + "; write outage in s " + summary("%.2f", release.outageSeconds()));
            }
        }
    }

    private void measure(Release release, Path data) throws Exception {
        for (int node = 0; node < NODES; node++) {
            List<String> join =
                    node == 0 ? List.of() : List.of("--join", nodes.getFirst().bootstrap());
            nodes.add(Millrace.startRelease(release.home(), Millrace.freePort(), data.resolve("node-" + node), join));
        }
        String bootstrap = nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(","));
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap, Map.of()));
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            admin.createTopics(Set.of(new NewTopic(TOPIC, PARTITIONS, (short) NODES)))
                    .all()
                    .get();
            throughput(producer, RECORDS / 2);
            release.recordsPerSecond().add(throughput(producer, RECORDS));
            for (int kill = 0; kill < KILLS; kill++) {
                int partition = kill % PARTITIONS;
                nodes.getFirst().await("all replicas to be in sync", Duration.ofSeconds(120), () -> isInSync(admin));
                int leader = partitions(admin).get(partition).leader().id() - 1;
                release.outageSeconds().add(outage(producer, partition, nodes.get(leader)));
                nodes.set(
                        leader,
                        Millrace.startRelease(
                                release.home(),
                                nodes.get(leader).kafkaPort(),
                                data.resolve("node-" + leader),
                                List.of()));
            }
        }
    }

    private static double throughput(KafkaProducer<byte[], byte[]> producer, int records) {
        LongAdder acknowledged = new LongAdder();
        long start = System.nanoTime();
        for (int i = 0; i < records; i++) {
            var _ = producer.send(new ProducerRecord<>(TOPIC, VALUE), (_, e) -> acknowledged.add(e == null ? 1 : 0));
        }
        producer.flush();
        double seconds = (System.nanoTime() - start) / 1e9;
        assertThat(acknowledged.sum()).isEqualTo(records);
        return records / seconds;
    }

    /** Returns the seconds from the kill until the partition acknowledges a write again. */
    private static double outage(KafkaProducer<byte[], byte[]> producer, int partition, Millrace leader)
            throws Exception {
        write(producer, partition).get();
        long start = System.nanoTime();
        leader.kill();
        write(producer, partition).get();
        return (System.nanoTime() - start) / 1e9;
    }

    private static Future<RecordMetadata> write(KafkaProducer<byte[], byte[]> producer, int partition) {
        return producer.send(new ProducerRecord<>(TOPIC, partition, null, VALUE));
    }

    private static boolean isInSync(Admin admin) {
        try {
            return partitions(admin).stream()
                    .allMatch(partition -> partition.isr().size() == NODES);
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) throws ExecutionException, InterruptedException {
        return admin.describeTopics(Set.of(TOPIC))
                .allTopicNames()
                .get()
                .get(TOPIC)
                .partitions();
    }

    private static double median(List<Double> values) {
        double[] sorted = sorted(values).toArray();
        return (sorted[sorted.length / 2] + sorted[(sorted.length - 1) / 2]) / 2;
    }

    private static DoubleStream sorted(List<Double> values) {
        return values.stream().mapToDouble(Double::doubleValue).sorted();
    }

    private static String summary(String format, List<Double> values) {
        return "median " + format.formatted(median(values)) + " of "
                + sorted(values).mapToObj(format::formatted).toList();
    }
}
