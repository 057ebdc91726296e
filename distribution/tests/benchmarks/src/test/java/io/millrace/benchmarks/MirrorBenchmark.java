package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.ConnectWorker;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.MavenJars;
import io.millrace.itest.support.Millrace;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies one backlog from Apache Kafka, in alternating rounds: with a mirror, and with MirrorMaker 2 into a second Kafka.
 * All processes keep running. A run lasts from the first bytes that the source sends until a consumer of the target
 * could read the last record.
 */
@Timeout(3_600)
class MirrorBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final int RECORDS = Integer.getInteger("millrace.mirror.records", 250_000);
    private static final int RECORD_BYTES = Integer.getInteger("millrace.mirror.record.bytes", 1_000);
    private static final int PARTITIONS = 6;
    private static final String MIRROR_MAKER = "org.apache.kafka:connect-mirror:4.3.1";
    /** More than the source writes while a copier starts, and less than a first response. */
    private static final long FIRST_BYTES = 256 << 10;

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String MILLRACE = "Millrace";
    private static final String DEFAULT = "MM2";
    private static final String TUNED = "MM2 tuned";

    /** @param digests of each partition's records, in order */
    private record Backlog(String topic, String codec, long storedBytes, long[] digests) {}

    /** The CPU times are in seconds: of everything that copies or receives, and of the source. */
    private record Run(double seconds, double cpu, double sourceCpu) {}

    @TempDir
    private Path directory;

    private KafkaPeer source;
    private KafkaPeer target;
    private ConnectWorker worker;
    private Millrace node;
    private int runs;

    @Test
    void run() throws Exception {
        try (KafkaPeer from = KafkaPeer.format(directory.resolve("source"));
                KafkaPeer to = KafkaPeer.format(directory.resolve("target"))) {
            source = from;
            target = to;
            target.set("log.segment.delete.delay.ms", "0");
            source.forkAsUsual();
            target.startAsUsual();
            source.awaitListening();
            try (ConnectWorker connect = startWorker();
                    Millrace millrace =
                            Millrace.start(directory.resolve("millrace"), "--set", "log.segment.delete.delay.ms=0")) {
                worker = connect;
                node = millrace;
                compare(List.of(fill("none"), fill("lz4")));
            }
        }
    }

    /** Round -1 is the warm-up, and also compares the copied records. */
    private void compare(List<Backlog> backlogs) throws Exception {
        Map<String, ComparedFigures> figures =
                Map.of(DEFAULT, new ComparedFigures(MILLRACE, DEFAULT), TUNED, new ComparedFigures(MILLRACE, TUNED));
        List<String> systems = new ArrayList<>(List.of(MILLRACE, DEFAULT, TUNED));
        for (int round = -1; round < ROUNDS; round++) {
            for (Backlog backlog : backlogs) {
                Map<String, Run> results = new HashMap<>();
                for (String system : systems) {
                    assertThat(new ProcessBuilder("sync").start().waitFor()).isZero();
                    results.put(
                            system,
                            system.equals(MILLRACE)
                                    ? mirror(backlog, round < 0)
                                    : mirrorMaker(backlog, system.equals(TUNED), round < 0));
                }
                if (round >= 0) {
                    figures.forEach((other, table) -> List.of(MILLRACE, other)
                            .forEach(system -> add(table, backlog.codec(), system, results.get(system))));
                }
            }
            Collections.rotate(systems, 1);
        }
        figures.get(DEFAULT).print();
        figures.get(TUNED).print();
    }

    private static void add(ComparedFigures figures, String codec, String system, Run run) {
        figures.add(codec + ", records/s", system, RECORDS / run.seconds());
        figures.add(codec + ", CPU, us/record", system, run.cpu() * 1e6 / RECORDS);
        figures.add(codec + ", source's CPU, us/record", system, run.sourceCpu() * 1e6 / RECORDS);
    }

    private ConnectWorker startWorker() throws Exception {
        Path plugin = Files.createDirectories(directory.resolve("worker/plugins/mirror"));
        for (Path jar : MavenJars.resolve(List.of(MIRROR_MAKER))) {
            if (jar.getFileName().toString().startsWith("connect-mirror")) {
                Files.copy(jar, plugin.resolve(jar.getFileName()));
            }
        }
        return ConnectWorker.start(
                directory.resolve("worker"),
                target.bootstrap(),
                false,
                "plugin.discovery=service_load",
                ConnectWorker.USUAL);
    }

    /** The producer has its defaults, so a batch has at most 16 KB. */
    private Backlog fill(String codec) throws Exception {
        String topic = "backlog-" + codec;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", source.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            Random random = new Random(1);
            long[] digests = new long[PARTITIONS];
            AtomicReference<Exception> failure = new AtomicReference<>();
            // Waits until the leaders are ready, which a producer's first batches need.
            count(admin, topic);
            try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", source.bootstrap(), "compression.type", codec),
                    new ByteArraySerializer(),
                    new ByteArraySerializer())) {
                for (int i = 0; i < RECORDS; i++) {
                    byte[] value = value(random);
                    digests[i % PARTITIONS] = digest(digests[i % PARTITIONS], value);
                    var _ = producer.send(
                            new ProducerRecord<>(topic, i % PARTITIONS, null, value),
                            (_, error) -> failure.compareAndSet(null, error));
                }
            }
            assertThat(failure.get()).isNull();
            long bytes = admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).values().stream()
                    .flatMap(logs -> logs.replicaInfos().entrySet().stream())
                    .filter(log -> log.getKey().topic().equals(topic))
                    .mapToLong(log -> log.getValue().size())
                    .sum();
            System.out.printf("RESULT %s: %,d records in %,d MB%n", codec, RECORDS, bytes / 1_000_000);
            return new Backlog(topic, codec, bytes, digests);
        }
    }

    /** Resembles JSON, so that it compresses as such. */
    private static byte[] value(Random random) {
        StringBuilder text = new StringBuilder(RECORD_BYTES + 100);
        while (text.length() < RECORD_BYTES) {
            text.append("{\"account\":").append(random.nextInt(100_000));
            text.append(",\"currency\":\"EUR\",\"amount\":").append(random.nextInt(10_000));
            text.append(random.nextBoolean() ? ",\"state\":\"settled\"}" : ",\"state\":\"pending\"}");
        }
        return text.substring(0, RECORD_BYTES).getBytes(StandardCharsets.US_ASCII);
    }

    private static long digest(long before, byte[] value) {
        return 31 * before + Arrays.hashCode(value);
    }

    private Run mirror(Backlog backlog, boolean verifies) throws Exception {
        String name = "run" + runs++;
        String request = JSON.writeValueAsString(
                Map.of("name", name, "source", source.bootstrap(), "config", Map.of("topics", backlog.topic())));
        Run run = measure(
                backlog,
                () -> node.send("POST", "/mirrors", request),
                node.bootstrap(),
                backlog.topic(),
                List.of(ProcessHandle.of(node.pid()).orElseThrow()));
        if (verifies) {
            verify(backlog, node.bootstrap(), backlog.topic());
        }
        node.send("DELETE", "/mirrors/" + name + "?delete_topics=true", null);
        return run;
    }

    /** Only the connector that copies records runs, without those for heartbeats and group offsets. */
    private Run mirrorMaker(Backlog backlog, boolean isTuned, boolean verifies) throws Exception {
        String name = "run" + runs++;
        String copy = name + "." + backlog.topic();
        Map<String, Object> config = new HashMap<>(Map.of(
                "connector.class",
                "org.apache.kafka.connect.mirror.MirrorSourceConnector",
                "source.cluster.alias",
                name,
                "source.cluster.bootstrap.servers",
                source.bootstrap(),
                "target.cluster.bootstrap.servers",
                target.bootstrap(),
                "topics",
                backlog.topic(),
                "key.converter",
                "org.apache.kafka.connect.converters.ByteArrayConverter",
                "value.converter",
                "org.apache.kafka.connect.converters.ByteArrayConverter",
                "replication.factor",
                1,
                "offset-syncs.topic.replication.factor",
                1));
        if (isTuned) {
            config.putAll(Map.of(
                    "tasks.max", Math.min(PARTITIONS, Runtime.getRuntime().availableProcessors()),
                    "source.consumer.max.poll.records", 5_000,
                    "source.consumer.receive.buffer.bytes", -1,
                    "producer.override.batch.size", 512 << 10,
                    "producer.override.linger.ms", 20,
                    "producer.override.send.buffer.bytes", -1,
                    "producer.override.enable.idempotence", true,
                    "producer.override.max.in.flight.requests.per.connection", 5,
                    "producer.override.compression.type", backlog.codec()));
        }
        String request = JSON.writeValueAsString(config);
        Run run = measure(
                backlog,
                () -> callWorker("PUT", "/connectors/" + name + "/config", request),
                target.bootstrap(),
                copy,
                List.of(worker.handle(), target.handle()));
        callWorker("DELETE", "/connectors/" + name, "");
        if (verifies) {
            verify(backlog, target.bootstrap(), copy);
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", target.bootstrap()))) {
            admin.deleteTopics(List.of(copy)).all().get();
        }
        // The worker responds before the tasks have stopped, and has no other sign of that.
        LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
        return run;
    }

    private String callWorker(String method, String path, String body) throws Exception {
        HttpResponse<String> response = worker.send(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return response.body();
    }

    /** Watches the source's process rather than the target, which would pay for the questions. */
    private Run measure(Backlog backlog, Callable<?> start, String bootstrap, String copy, List<ProcessHandle> copiers)
            throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
                ExecutorService starter = Executors.newSingleThreadExecutor()) {
            admin.describeCluster().nodes().get();
            long before = sentBytes();
            Future<?> started = starter.submit(start);
            await("the first records", () -> {
                if (started.isDone()) {
                    started.get();
                }
                return sentBytes() - before > FIRST_BYTES;
            });
            long begin = System.nanoTime();
            double cpu = cpuSeconds(copiers);
            double sourceCpu = cpuSeconds(List.of(source.handle()));
            await("the source to send all", () -> sentBytes() - before >= backlog.storedBytes());
            await("the last record", () -> count(admin, copy) >= RECORDS);
            Run run = new Run(
                    (System.nanoTime() - begin) / 1e9,
                    cpuSeconds(copiers) - cpu,
                    cpuSeconds(List.of(source.handle())) - sourceCpu);
            started.get();
            assertThat(count(admin, copy)).isEqualTo(RECORDS);
            return run;
        }
    }

    /** Linux counts what a process writes to sockets too, with {@code sendfile} or without. */
    private long sentBytes() throws Exception {
        return Files.readAllLines(Path.of("/proc", Long.toString(source.handle().pid()), "io")).stream()
                .filter(line -> line.startsWith("wchar:"))
                .mapToLong(line -> Long.parseLong(line.substring(6).trim()))
                .sum();
    }

    private static long count(Admin admin, String topic) throws Exception {
        var ends = partitions(topic).stream().collect(Collectors.toMap(it -> it, _ -> OffsetSpec.latest()));
        return admin.listOffsets(ends).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
    }

    private static void verify(Backlog backlog, String bootstrap, String copy) {
        long[] digests = new long[PARTITIONS];
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "receive.buffer.bytes", -1),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(partitions(copy));
            for (int read = 0; read < RECORDS; ) {
                var records = consumer.poll(TIMEOUT);
                assertThat(records.count()).isPositive();
                read += records.count();
                for (ConsumerRecord<byte[], byte[]> record : records) {
                    digests[record.partition()] = digest(digests[record.partition()], record.value());
                }
            }
        }
        assertThat(digests).as("the records of %s", copy).isEqualTo(backlog.digests());
    }

    private static List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("waited for " + what + ":\n" + node.output() + worker.output());
            }
            LockSupport.parkNanos(3_000_000);
        }
    }

    private static double cpuSeconds(List<ProcessHandle> processes) {
        return processes.stream()
                .mapToDouble(process ->
                        process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9)
                .sum();
    }
}
