package io.millrace.benchmarks;

import io.millrace.itest.support.CountingJob;
import io.millrace.itest.support.Millrace;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops or kills a node while a job with much state is processing. Measures the time from launching
 * {@code bin/millrace start} until the job reports processed records.
 */
class JobRestartTimeBenchmark {

    private static final int KEYS = Integer.getInteger("millrace.streams.keys", 10_000_000);
    private static final String ENGINE = System.getProperty("millrace.streams.engine", "millrace");
    private static final int PARTITIONS = 4;
    private static final int BACKLOG = 1_000_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void run() throws Exception {
        CountingJob job = new CountingJob(KEYS);
        Path data = directory.resolve("data");
        Millrace node = Millrace.start(data);
        try {
            CountingJob.install(node, directory, PARTITIONS);
            job.produce(node, KEYS + BACKLOG);
            CountingJob.create(node, ENGINE);
            CountingJob.awaitStateEntries(node, KEYS);
            for (int restart = 0; restart < 2 * StreamsThroughputBenchmark.ROUNDS; restart++) {
                boolean kill = restart % 2 == 0;
                long before = CountingJob.status(node).path("records").asLong();
                job.produce(node, BACKLOG / 2);
                CountingJob.awaitRecords(node, before + BACKLOG / 4);
                if (kill) {
                    node.kill();
                } else {
                    node.terminate(CountingJob.LIMIT);
                }
                long start = System.nanoTime();
                node = Millrace.fork(data, "start");
                CountingJob.awaitRecords(node, 1);
                Duration time = Duration.ofNanos(System.nanoTime() - start);
                System.out.println((kill ? "after kill -9: " : "after a clean stop: ") + time.toMillis() + " ms");
            }
            job.assertExact(node);
        } finally {
            node.close();
        }
    }
}
