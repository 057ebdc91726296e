package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Measures three nodes with 10,000 partitions of three replicas: creation, idle CPU, memory, failover and start. */
@Timeout(3_600)
class ManyPartitionsBenchmark {

    private static final int NODES = 3;
    private static final int PARTITIONS_PER_TOPIC = 100;
    private static final List<String> TOPICS = IntStream.range(
                    0, Integer.getInteger("millrace.partitions", 10_000) / PARTITIONS_PER_TOPIC)
            .mapToObj(number -> "topic-" + number)
            .toList();
    private static final Duration IDLE = Duration.ofSeconds(Integer.getInteger("millrace.idle.seconds", 60));

    /** The pause before a second idle measurement. A node syncs and indexes only 20 idle logs a second. */
    private static final Duration SETTLE = Duration.ofSeconds(Integer.getInteger("millrace.settle.seconds", 0));

    /** How long elections are still counted once every partition accepts writes. */
    private static final Duration AFTER_RESTART = Duration.ofSeconds(35);

    private interface Broker {
        String address();

        /** Returns once the process listens. */
        ProcessHandle start() throws Exception;
    }

    private interface Step {
        void run() throws Exception;
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final ProcessHandle[] processes = new ProcessHandle[NODES];

    @Test
    void millrace() throws Exception {
        List<Integer> ports = Stream.generate(Millrace::freePort).limit(NODES).toList();
        String seeds = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        measure(
                "Millrace",
                ports.stream()
                        .<Broker>map(port -> new Broker() {
                            @Override
                            public String address() {
                                return "127.0.0.1:" + port;
                            }

                            @Override
                            public ProcessHandle start() {
                                return ProcessHandle.of(Millrace.startOn(
                                                        port,
                                                        directory.resolve("node-" + port),
                                                        List.of("--join", seeds))
                                                .pid())
                                        .orElseThrow();
                            }
                        })
                        .toList());
    }

    @Test
    void kafka() throws Exception {
        measure(
                "Kafka",
                KafkaPeer.formatCluster(directory, NODES).stream()
                        .<Broker>map(peer -> new Broker() {
                            @Override
                            public String address() {
                                return peer.bootstrap();
                            }

                            @Override
                            public ProcessHandle start() throws Exception {
                                peer.startAsUsual();
                                return peer.handle();
                            }
                        })
                        .toList());
    }

    private void measure(String system, List<Broker> brokers) throws Exception {
        String bootstrap = brokers.stream().map(Broker::address).collect(Collectors.joining(","));
        try {
            start(brokers, 0, 1, 2);
            try (Admin admin = Admin.create(Map.of(
                            "bootstrap.servers",
                            bootstrap,
                            "default.api.timeout.ms",
                            "600000",
                            "request.timeout.ms",
                            "600000"));
                    KafkaProducer<byte[], byte[]> producer = producer(bootstrap)) {
                await(() -> admin.describeCluster().nodes().get().size() == NODES);
                time(system, "create all partitions and write to each", () -> {
                    for (String topic : TOPICS) {
                        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS_PER_TOPIC, (short) NODES)))
                                .all()
                                .get();
                    }
                    writeToAll(producer);
                    await(() -> isInSync(admin));
                });
                Thread.sleep(IDLE.dividedBy(2));
                measureIdle(system);
                if (SETTLE.isPositive()) {
                    Thread.sleep(SETTLE);
                    measureIdle(system + ", settled");
                }
                time(system, "write to each partition", () -> writeToAll(producer));
                time(system, "write to each partition after SIGKILL of a node", () -> {
                    kill(processes[0]);
                    writeToAll(producer);
                });
                time(system, "restart that node until all replicas are in sync", () -> {
                    start(brokers, 0);
                    await(() -> isInSync(admin));
                });
            }
            long epoch = quorumEpoch(bootstrap);
            Stream.of(processes).forEach(ManyPartitionsBenchmark::kill);
            time(system, "start all nodes after SIGKILL and write to each partition", () -> {
                start(brokers, 0, 1, 2);
                try (KafkaProducer<byte[], byte[]> producer = producer(bootstrap)) {
                    writeToAll(producer);
                }
            });
            Thread.sleep(AFTER_RESTART);
            System.out.printf("%s: quorum elections after that start %d%n", system, quorumEpoch(bootstrap) - epoch);
        } finally {
            Stream.of(processes).filter(process -> process != null).forEach(ManyPartitionsBenchmark::kill);
        }
    }

    private void measureIdle(String system) throws InterruptedException, IOException {
        Duration before = cpu();
        Thread.sleep(IDLE);
        System.out.printf(
                "%s: CPU per idle minute %.1f s, resident memory per node %d MB%n",
                system, cpu().minus(before).toMillis() * 60.0 / IDLE.toMillis(), residentMegabytes() / NODES);
    }

    private void start(List<Broker> brokers, int... nodes) throws InterruptedException, ExecutionException {
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<ProcessHandle> started : executor.invokeAll(IntStream.of(nodes)
                    .<Callable<ProcessHandle>>mapToObj(node -> () -> {
                        processes[node] = brokers.get(node).start();
                        return processes[node];
                    })
                    .toList())) {
                assertThat(started.get().isAlive()).isTrue();
            }
        }
    }

    private static long quorumEpoch(String bootstrap) throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            return admin.describeMetadataQuorum().quorumInfo().get().leaderEpoch();
        }
    }

    private static void kill(ProcessHandle process) {
        process.destroyForcibly();
        process.onExit().join();
    }

    private static KafkaProducer<byte[], byte[]> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "batch.size",
                        "256",
                        "linger.ms",
                        "50",
                        "max.block.ms",
                        "600000",
                        "delivery.timeout.ms",
                        "600000"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static void writeToAll(KafkaProducer<byte[], byte[]> producer)
            throws InterruptedException, ExecutionException {
        List<Future<RecordMetadata>> writes = new ArrayList<>();
        for (String topic : TOPICS) {
            for (int partition = 0; partition < PARTITIONS_PER_TOPIC; partition++) {
                writes.add(producer.send(new ProducerRecord<>(topic, partition, null, new byte[100])));
            }
        }
        for (Future<RecordMetadata> write : writes) {
            assertThat(write.get().hasOffset()).isTrue();
        }
    }

    private static boolean isInSync(Admin admin) throws InterruptedException, ExecutionException {
        return admin.describeTopics(TOPICS).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.isr().size() == NODES);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(1_000);
        }
    }

    private static void time(String system, String what, Step step) throws Exception {
        long start = System.nanoTime();
        step.run();
        System.out.printf("%s: %s %.1f s%n", system, what, (System.nanoTime() - start) / 1e9);
    }

    private Duration cpu() {
        return Stream.of(processes)
                .map(process -> process.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private long residentMegabytes() throws IOException {
        long kilobytes = 0;
        for (ProcessHandle process : processes) {
            kilobytes += Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        }
        return kilobytes / 1024;
    }
}
