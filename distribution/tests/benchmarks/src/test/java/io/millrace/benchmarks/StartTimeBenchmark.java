package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the time from launching a node until a waiting producer's first record is acknowledged. */
@Timeout(900)
class StartTimeBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 5);
    private static final String SECONDS = "start to first record, s";
    private static final String MEMORY = "peak resident memory, MB";

    @TempDir
    private Path directory;

    @Test
    void run() throws Exception {
        assertThat(Millrace.command(Duration.ofMinutes(3), "record-start").exitCode())
                .isZero();
        int port = Millrace.freePort();
        ComparedFigures comparison = new ComparedFigures();
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            // The first round creates the data directory and the topic, and is not counted.
            for (int round = 0; round <= ROUNDS; round++) {
                ComparedFigures figures = round == 0 ? new ComparedFigures() : comparison;
                measure(figures, ComparedCluster.MILLRACE, "127.0.0.1:" + port, () -> {
                    Millrace node = Millrace.forkOn(port, directory.resolve("millrace"));
                    return ProcessHandle.of(node.pid()).orElseThrow();
                });
                measure(figures, ComparedCluster.KAFKA, kafka.bootstrap(), () -> {
                    kafka.forkAsUsual();
                    return kafka.handle();
                });
            }
        }
        comparison.print();
    }

    private static void measure(
            ComparedFigures figures, String system, String bootstrap, Callable<ProcessHandle> launch) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap,
                "reconnect.backoff.ms", 10,
                "reconnect.backoff.max.ms", 10,
                "retry.backoff.ms", 10,
                "retry.backoff.max.ms", 10);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            long start = System.nanoTime();
            ProcessHandle node = launch.call();
            try {
                producer.send(new ProducerRecord<>("first", new byte[100])).get();
                figures.add(SECONDS, system, (System.nanoTime() - start) / 1e9);
                figures.add(MEMORY, system, ComparedCluster.peakMegabytes(node.pid()));
            } finally {
                node.destroy();
                node.onExit().join();
            }
        }
    }
}
