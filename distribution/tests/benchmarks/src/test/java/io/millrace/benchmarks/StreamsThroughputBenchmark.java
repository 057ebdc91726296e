package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.programs.Measured;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.PluginFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same programs on existing records, alternately as Millrace jobs and as Kafka Streams applications on Kafka.
 * Prints the CPU time of all processes per record. The first fifth of the records is warm-up for class loading and JIT
 * compilation, and is not measured.
 */
class StreamsThroughputBenchmark {

    static final int RECORDS = Integer.getInteger("millrace.streams.records", 500_000);
    static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final String ENGINE = System.getProperty("millrace.streams.engine", "millrace");
    static final List<String> PROGRAMS =
            List.of(System.getProperty("millrace.streams.programs", "map,count,tumbling,sessions,join,tables")
                    .split(","));
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int KEYS = 100_000;
    private static final int PER_MILLISECOND = 10;
    private static final int VALUE_SIZE = 91;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    /** @param microseconds CPU time per record */
    record Cost(double microseconds, double perSecond) {}

    /** The costs of one round. */
    private record Pair(Cost own, Cost peer) {

        double ratio() {
            return own.microseconds() / peer.microseconds();
        }
    }

    private static double median(List<Pair> rounds, ToDoubleFunction<Pair> measurement) {
        return rounds.stream()
                .mapToDouble(measurement)
                .sorted()
                .skip(rounds.size() / 2)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void run() throws Exception {
        KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"));
        try (kafka;
                Millrace millrace = Millrace.start(directory.resolve("data"))) {
            kafka.startAsUsual();
            compare(List.of(millrace), List.of(kafka), directory);
        }
    }

    /** Measures all programs on two running clusters of the same size. */
    static void compare(List<Millrace> nodes, List<KafkaPeer> brokers, Path files) throws Exception {
        long start = System.nanoTime();
        Map<String, List<Pair>> costs = new LinkedHashMap<>();
        for (String bootstrap :
                List.of(nodes.getFirst().bootstrap(), brokers.getFirst().bootstrap())) {
            fill(bootstrap, nodes.size());
        }
        Path plugin = PluginFile.of(Measured.class).writeTo(files.resolve("measured-1.0.0.jar"));
        nodes.getFirst().sendFile("POST", "/plugins?filename=measured-1.0.0.jar", plugin);
        for (int round = 0; round < ROUNDS; round++) {
            for (String program : PROGRAMS) {
                String name = program + "-" + round;
                Cost own = own(nodes, name, program);
                Cost peer = peer(brokers, files, name, program);
                Pair pair = new Pair(own, peer);
                costs.computeIfAbsent(program, _ -> new ArrayList<>()).add(pair);
                System.out.printf(
                        Locale.ROOT,
                        "%s: %.2f us, %.0f records/s; Kafka Streams %.2f us, %.0f records/s; ratio %.2f%n",
                        name,
                        own.microseconds(),
                        own.perSecond(),
                        peer.microseconds(),
                        peer.perSecond(),
                        pair.ratio());
            }
        }
        System.out.printf(
                Locale.ROOT,
                "medians of %d rounds with %d records, which took %d min:%n",
                ROUNDS,
                RECORDS,
                Duration.ofNanos(System.nanoTime() - start).toMinutes());
        costs.forEach((program, rounds) -> System.out.printf(
                Locale.ROOT,
                "%s: %.1f us; Kafka Streams %.1f us; ratio %.2f%n",
                program,
                median(rounds, pair -> pair.own().microseconds()),
                median(rounds, pair -> pair.peer().microseconds()),
                median(rounds, Pair::ratio)));
    }

    private static Cost own(List<Millrace> nodes, String name, String program) throws Exception {
        Millrace millrace = nodes.getFirst();
        millrace.send(
                "POST",
                "/jobs",
                "{\"name\": \"%s\", \"job\": \"Measured\", \"config\": {\"%s\": \"%s\", \"engine\": \"%s\"}}"
                        .formatted(name, Measured.PROGRAM, program, ENGINE));
        try {
            return measure(
                    name,
                    program,
                    millrace.bootstrap(),
                    nodes.stream()
                            .map(node -> ProcessHandle.of(node.pid()).orElseThrow())
                            .toArray(ProcessHandle[]::new));
        } finally {
            millrace.send("DELETE", "/jobs/" + name, null);
        }
    }

    private static Cost peer(List<KafkaPeer> brokers, Path files, String name, String program) throws Exception {
        String bootstrap = brokers.getFirst().bootstrap();
        Process application = StreamsApplication.fork(Millrace.home(), files, name, bootstrap, program);
        try {
            return measure(
                    name,
                    program,
                    bootstrap,
                    Stream.concat(brokers.stream().map(KafkaPeer::handle), Stream.of(application.toHandle()))
                            .toArray(ProcessHandle[]::new));
        } finally {
            application.destroyForcibly().waitFor();
        }
    }

    static Cost measure(String group, String program, String bootstrap, ProcessHandle... processes) throws Exception {
        long all = program.equals("join") || program.equals("tables") ? 2L * RECORDS : RECORDS;
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap))) {
            long start = await(admin, group, all / 5);
            long startCpuNanos = cpuNanos(processes);
            long startNanos = System.nanoTime();
            long done = await(admin, group, all) - start;
            return new Cost(
                    (cpuNanos(processes) - startCpuNanos) / 1e3 / done, done * 1e9 / (System.nanoTime() - startNanos));
        }
    }

    private static long cpuNanos(ProcessHandle... processes) {
        return Arrays.stream(processes)
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }

    /** Waits until at least the given number of input records is committed, and returns the actual number. */
    private static long await(Admin admin, String group, long expected)
            throws ExecutionException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Map<TopicPartition, OffsetAndMetadata> offsets = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            long committed = Stream.of(Measured.EVENTS, Measured.OTHERS)
                    .map(topic -> offsets.get(new TopicPartition(topic, 0)))
                    .filter(offset -> offset != null)
                    .mapToLong(OffsetAndMetadata::offset)
                    .sum();
            if (committed >= expected) {
                return committed;
            }
            assertThat(System.nanoTime())
                    .as("%s has %d of %d records", group, committed, expected)
                    .isLessThan(deadline);
            Pause.aMoment();
        }
    }

    /** Creates the topics and writes the same records on every run. */
    static void fill(String bootstrap, int replicas) throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap))) {
            Stream<String> results = PROGRAMS.stream().map(program -> Measured.RESULTS + program);
            admin.createTopics(Stream.concat(Stream.of(Measured.EVENTS, Measured.OTHERS), results)
                            .map(topic ->
                                    new NewTopic(topic, 1, (short) replicas).configs(Map.of("retention.ms", "-1")))
                            .toList())
                    .all()
                    .get();
        }
        AtomicReference<Exception> failure = new AtomicReference<>();
        // One request in flight: Kafka accepts a new producer's second batch even if the first one found the partition
        // not ready.
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                ClientSettings.of(
                        bootstrap,
                        Map.of("batch.size", "65536", "linger.ms", "5", "max.in.flight.requests.per.connection", "1")),
                new StringSerializer(),
                new StringSerializer())) {
            long begin = System.currentTimeMillis() - RECORDS / PER_MILLISECOND;
            String padding = "x".repeat(VALUE_SIZE);
            for (String topic : List.of(Measured.EVENTS, Measured.OTHERS)) {
                Random random = new Random(topic.hashCode());
                for (int record = 0; record < RECORDS; record++) {
                    String value = (record + padding).substring(0, VALUE_SIZE);
                    producer.send(
                            new ProducerRecord<>(
                                    topic,
                                    0,
                                    begin + record / PER_MILLISECOND,
                                    "%010d".formatted(random.nextInt(KEYS)),
                                    value),
                            (_, error) -> failure.compareAndSet(null, error));
                }
            }
        }
        assertThat(failure.get()).isNull();
    }
}
