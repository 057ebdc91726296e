package io.millrace.benchmarks;

import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares with Apache Kafka how long a partition accepts no write after its leader is killed. Each kill has a new cluster. */
@Timeout(1_800)
class FailoverTimeBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final int NODES = 3;
    private static final int WARM_UP_WRITES = 200;
    private static final String OUTAGE = "write outage, s";

    @TempDir
    private Path directory;

    @Test
    void run() throws Exception {
        ComparedFigures comparison = new ComparedFigures();
        for (int round = 0; round < ROUNDS; round++) {
            try (ComparedCluster ours = ComparedCluster.millrace(directory.resolve("millrace-" + round), NODES)) {
                comparison.add(OUTAGE, ours.name(), outageSeconds(ours));
            }
            try (ComparedCluster kafka = ComparedCluster.kafka(directory.resolve("kafka-" + round), NODES)) {
                comparison.add(OUTAGE, kafka.name(), outageSeconds(kafka));
            }
        }
        comparison.print();
    }

    private static double outageSeconds(ComparedCluster cluster) throws Exception {
        String topic = cluster.createTopic(1);
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, new byte[100]);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                cluster.clientSettings(Map.of()), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < WARM_UP_WRITES; i++) {
                producer.send(record).get();
            }
            ProcessHandle leader =
                    cluster.process(producer.partitionsFor(topic).getFirst().leader());
            long start = System.nanoTime();
            leader.destroyForcibly();
            leader.onExit().join();
            producer.send(record).get();
            return (System.nanoTime() - start) / 1e9;
        }
    }
}
