package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/** Applies several {@link SeededWorkload}s to one cluster, in phases, and checks them after each. */
final class DifferentialRun implements AutoCloseable {

    static final int PHASES = 5;

    private static final int STEPS_PER_PHASE = 25;
    private static final int THREADS = 8;
    /** Just below 2^31 and 2^32, so that a batch crosses them, and far beyond. */
    private static final List<Long> LARGE_OFFSETS = List.of((1L << 31) - 3, (1L << 32) - 3, 1L << 40);

    interface Action {
        void run() throws Exception;
    }

    /** The brokers under test. */
    interface Brokers {

        String bootstrap();

        /** Whether the clients now talk to Apache Kafka. */
        default boolean isKafka() {
            return false;
        }

        /** The directory below which all their logs are. */
        Path directory();

        /** Stops all brokers cleanly, once all replicas are in sync, and starts them again after the action. */
        void whileStopped(Action action) throws Exception;

        /** Runs beside the writes of a phase. */
        default void disturb(int phase) throws Exception {}

        /** Runs when the workloads have been checked, and are idle. */
        default void afterPhase(List<SeededWorkload> workloads) throws Exception {}

        /** Runs the check once with each replica as the leader. */
        default void withEachLeader(Action check) throws Exception {}

        /** Replaces the brokers with a restored backup. */
        default void restore() throws Exception {}
    }

    private interface WorkloadAction {
        void run(SeededWorkload workload) throws Exception;
    }

    private final Brokers brokers;
    private final List<SeededWorkload> workloads;
    private final ExecutorService executor = Executors.newFixedThreadPool(THREADS + 1);
    private Admin admin;

    DifferentialRun(Brokers brokers, List<Long> seeds) {
        this.brokers = brokers;
        this.workloads = seeds.stream().map(SeededWorkload::new).toList();
    }

    /** Returns the transcript of all seeds. */
    List<String> run() throws Exception {
        connect();
        admin.createTopics(workloads.stream()
                        .flatMap(workload -> workload.topics.stream())
                        .map(TopicModel::toNewTopic)
                        .toList())
                .all()
                .get();
        // If a broker rejects a new producer's first batch and accepts its second, that producer is stuck for good.
        // So the first batches go to leaders that are ready.
        forEach(SeededWorkload::checkRecords);
        forEach(SeededWorkload::sendToEachTopic);
        brokers.whileStopped(this::skipToLargeOffsets);
        forEach(SeededWorkload::sendToEachTopic);
        for (int phase = 0; phase < PHASES; phase++) {
            int number = phase;
            Future<?> fault = executor.submit(() -> {
                brokers.disturb(number);
                return null;
            });
            forEach(workload -> workload.run(STEPS_PER_PHASE));
            fault.get();
            check("phase " + phase);
            brokers.afterPhase(workloads);
        }
        // Kafka has one replica, so this must neither draw numbers nor add to the transcript.
        brokers.withEachLeader(() -> forEach(SeededWorkload::checkRecords));
        brokers.restore();
        connect();
        check("restored");
        forEach(workload -> workload.run(STEPS_PER_PHASE));
        forEach(SeededWorkload::commitAll);
        check("end");
        // Kafka's cleaner gives up on a log with "Attempt to append to a full time index" if segment.index.bytes
        // shrinks.
        if (!brokers.isKafka()) {
            forEach(SeededWorkload::compactFully);
            forEach(SeededWorkload::checkRecords);
        }
        return workloads.stream()
                .flatMap(workload -> workload.transcript.stream())
                .toList();
    }

    private void connect() throws Exception {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        admin = WorkloadClients.admin(brokers.bootstrap());
        // A restart makes Kafka forget the producers of old timestamps, and it may then accept batches out of order.
        int maxInFlight = brokers.isKafka() ? 1 : 5;
        forEach(workload -> workload.connect(brokers.bootstrap(), admin, maxInFlight));
    }

    private void check(String when) throws Exception {
        forEach(workload -> workload.check(when, brokers.isKafka()));
    }

    /** Adds an empty segment to one topic of each seed, as if compaction had removed billions of records before it. */
    private void skipToLargeOffsets() throws IOException {
        List<Path> directories;
        try (Stream<Path> files = Files.walk(brokers.directory())) {
            directories = files.filter(Files::isDirectory).toList();
        }
        for (SeededWorkload workload : workloads) {
            TopicModel topic = workload.topics.get(Math.floorMod(workload.seed, 2));
            long offset = LARGE_OFFSETS.get(Math.floorMod(workload.seed, LARGE_OFFSETS.size()));
            List<Path> replicas = directories.stream()
                    .filter(directory -> directory.endsWith(topic.partition.toString()))
                    .toList();
            assertThat(replicas).isNotEmpty();
            for (Path replica : replicas) {
                Files.createFile(replica.resolve("%020d.log".formatted(offset)));
                dropEpochsAfter(replica.resolve("leader-epoch-checkpoint"), topic.records.lastKey());
            }
        }
    }

    /** A replica that led without writing would otherwise claim the skipped offsets for its epoch. */
    private static void dropEpochsAfter(Path checkpoint, long lastOffset) throws IOException {
        List<String> kept = Files.readAllLines(checkpoint).stream()
                .skip(2)
                .filter(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)) <= lastOffset)
                .toList();
        Files.writeString(checkpoint, "0\n" + kept.size() + "\n" + String.join("\n", kept) + "\n");
    }

    private void forEach(WorkloadAction action) throws Exception {
        List<Future<Object>> results = executor.invokeAll(workloads.stream()
                .<Callable<Object>>map(workload -> () -> {
                    action.run(workload);
                    return workload;
                })
                .toList());
        for (int i = 0; i < results.size(); i++) {
            try {
                results.get(i).get();
            } catch (ExecutionException e) {
                throw new AssertionError(
                        (brokers.isKafka() ? "Kafka" : "Millrace") + ", seed " + workloads.get(i).seed + ": "
                                + e.getCause(),
                        e.getCause());
            }
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        workloads.forEach(SeededWorkload::close);
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }
}
