package io.millrace.benchmarks;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** As {@link StreamsThroughputBenchmark}, with three nodes on each side and replication factor 3. */
class StreamsOfClusterThroughputBenchmark {

    private static final int NODES = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    @Test
    void run() throws Exception {
        List<Millrace> nodes = new ArrayList<>();
        List<KafkaPeer> brokers = KafkaPeer.formatCluster(directory.resolve("kafka"), NODES);
        try {
            start(brokers);
            nodes.add(Millrace.start(directory.resolve("node-0")));
            for (int node = 1; node < NODES; node++) {
                nodes.add(Millrace.start(
                        directory.resolve("node-" + node),
                        "--join",
                        nodes.getFirst().bootstrap()));
            }
            StreamsThroughputBenchmark.compare(nodes, brokers, directory);
        } finally {
            nodes.forEach(Millrace::close);
            for (KafkaPeer broker : brokers) {
                broker.close();
            }
        }
    }

    private static void start(List<KafkaPeer> brokers) throws Exception {
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<Void>> starts = brokers.stream()
                    .<Callable<Void>>map(broker -> () -> {
                        broker.startAsUsual();
                        return null;
                    })
                    .toList();
            for (Future<Void> started : executor.invokeAll(starts)) {
                started.get();
            }
        }
    }
}
