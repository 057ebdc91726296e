package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.S3Server;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies the same seeded writes to Apache Kafka and to Millrace, checks both against a model, and compares what their
 * clients have seen. Only Millrace is disturbed, because no fault may change that. {@code -Dseeds=N} runs more seeds,
 * and {@code -Dseed=N} sets the first.
 */
@Timeout(7_200)
@SeveralNodes
@Tag(Suite.FAULTS)
class DifferentialIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void oneNodeGivesKafkasResults() throws Exception {
        compare(1, Seed.count(40), 40);
    }

    @Test
    @Tag(Suite.E2E)
    void threeNodesAndTheirRestoredBackupGiveKafkasResults() throws Exception {
        compare(3, Seed.count(4), 10);
    }

    /** Here the reference is a local topic on the same nodes, under the same faults. */
    @Test
    @Tag(Suite.E2E)
    void tieredTopicsGiveTheResultsOfLocalOnes() throws Exception {
        try (S3Server minio = S3Server.minio(directory)) {
            for (List<Long> seeds : rounds(Seed.count(4), 50)) {
                try (TieredRun run = new TieredRun(directory.resolve("millrace-" + seeds.getFirst()), minio, seeds)) {
                    run.run();
                }
            }
        }
    }

    /** Here the writes go to Kafka, and Millrace mirrors them until a cutover. {@code -Dnodes=3} makes it a cluster. */
    @Test
    @Tag(Suite.E2E)
    void aMirrorGivesTheResultsOfItsSource() throws Exception {
        for (List<Long> seeds : rounds(Seed.count(2), 10)) {
            long first = seeds.getFirst();
            try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka-" + first));
                    DisturbedNodes nodes = new DisturbedNodes(
                            directory.resolve("millrace-" + first), Integer.getInteger("nodes", 1), first)) {
                start(kafka);
                nodes.start();
                MirroredKafka brokers = new MirroredKafka(new Kafka(kafka), nodes);
                try (DifferentialRun run = new DifferentialRun(brokers, seeds)) {
                    run.run();
                }
                System.out.printf(
                        "seeds %d to %d: equal, with %d resyncs%n", first, seeds.getLast(), brokers.resyncs());
            }
        }
    }

    /** @param seedsPerRound how many seeds share the brokers and their faults, because a start costs more than a seed */
    private static List<List<Long>> rounds(int count, int seedsPerRound) {
        return LongStream.range(Seed.get(), Seed.get() + count)
                .boxed()
                .gather(Gatherers.windowFixed(seedsPerRound))
                .toList();
    }

    private void compare(int nodes, int count, int seedsPerRound) throws Exception {
        for (List<Long> seeds : rounds(count, seedsPerRound)) {
            long first = seeds.getFirst();
            List<String> expected = onKafka(directory.resolve("kafka-" + first), seeds);
            try (DisturbedNodes millrace = new DisturbedNodes(directory.resolve("millrace-" + first), nodes, first);
                    DifferentialRun run = new DifferentialRun(millrace, seeds)) {
                millrace.start();
                List<String> seen = run.run();
                for (int line = 0; line < expected.size(); line++) {
                    assertThat(seen.get(line))
                            .as("what Millrace's clients have seen, and Kafka's")
                            .isEqualTo(expected.get(line));
                }
                assertThat(seen).hasSameSizeAs(expected);
                System.out.printf(
                        "seeds %d to %d on %d nodes: %d equal observations%n",
                        first, seeds.getLast(), nodes, seen.size());
            }
        }
    }

    private static List<String> onKafka(Path home, List<Long> seeds) throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(home);
                DifferentialRun run = new DifferentialRun(new Kafka(kafka), seeds)) {
            start(kafka);
            return run.run();
        }
    }

    private static void start(KafkaPeer kafka) throws Exception {
        kafka.set("log.initial.task.delay.ms", "500");
        kafka.set("log.retention.check.interval.ms", "500");
        kafka.start();
    }

    private record Kafka(KafkaPeer peer) implements DifferentialRun.Brokers {

        @Override
        public boolean isKafka() {
            return true;
        }

        @Override
        public String bootstrap() {
            return peer.bootstrap();
        }

        @Override
        public Path directory() {
            return peer.data();
        }

        @Override
        public void whileStopped(DifferentialRun.Action action) throws Exception {
            peer.stop();
            action.run();
            peer.start();
        }
    }
}
