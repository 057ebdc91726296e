package io.millrace.benchmarks;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Loads a cluster with Kafka's Java clients or with prepared batches for a fixed time, and measures after a ramp-up.
 * The clients of all runs share this JVM, so that their JIT compilation does not compete with the brokers.
 */
final class BrokerLoad {

    static final int PARTITIONS = 6;

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(60);
    private static final int BACKLOG_BYTES = 400 << 20;
    /** A run ends early once its replicas have this much, before the kernel starts to write dirty pages back. */
    private static final long MAX_WRITTEN_BYTES = 2L << 30;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

    /** The CPU times are microseconds per record. */
    record Rate(double recordsPerSecond, double brokerCpu, double clientCpu) {}

    private final ComparedCluster cluster;
    private final Durability durability;
    private final Duration duration;
    private final Duration rampUp;
    private final LongAdder records = new LongAdder();
    private final AtomicBoolean stopped = new AtomicBoolean();

    BrokerLoad(ComparedCluster cluster, Durability durability, Duration duration) {
        this.cluster = cluster;
        this.durability = durability;
        this.duration = duration;
        this.rampUp = duration.multipliedBy(3).dividedBy(10);
    }

    /** Measures the acknowledged records of producers that send as fast as they can. */
    Rate produce(int producers, int bytes, Map<String, String> settings) throws Exception {
        String topic = cluster.createTopic(PARTITIONS, durability);
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, value(bytes));
        AtomicReference<Exception> failure = new AtomicReference<>();
        Callback count = (_, error) -> {
            if (error == null) {
                records.increment();
            } else if (!stopped.get()) {
                failure.set(error);
            }
        };
        Callable<Void> client = () -> {
            KafkaProducer<byte[], byte[]> producer = producer(settings);
            try {
                // An idempotent producer stalls if its first batches reach a leader that is not ready.
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(new ProducerRecord<>(topic, partition, null, record.value()))
                            .get();
                }
                while (!stopped.get()) {
                    var _ = producer.send(record, count);
                }
            } finally {
                producer.close(Duration.ZERO);
            }
            return null;
        };
        Rate rate = measure(Collections.nCopies(producers, client), maxRecords(bytes));
        assertThat(failure.get()).isNull();
        cluster.deleteTopic(topic);
        return rate;
    }

    /** Measures the acknowledged records of one {@link PreparedProducer} for each leader. */
    Rate producePrepared(int bytes, int batchBytes) throws Exception {
        TopicDescription topic = cluster.describe(cluster.createTopic(PARTITIONS, durability));
        Map<Node, List<Integer>> byLeader = topic.partitions().stream()
                .collect(groupingBy(TopicPartitionInfo::leader, mapping(TopicPartitionInfo::partition, toList())));
        List<Callable<Void>> clients = new ArrayList<>();
        byLeader.forEach((leader, partitions) -> clients.add(() -> {
            try (PreparedProducer producer = new PreparedProducer(leader)) {
                producer.run(topic.topicId(), partitions, value(bytes), batchBytes, stopped::get, records::add);
            }
            return null;
        }));
        Rate rate = measure(clients, maxRecords(bytes));
        cluster.deleteTopic(topic.name());
        return rate;
    }

    private long maxRecords(int bytes) {
        return MAX_WRITTEN_BYTES / cluster.size() / bytes;
    }

    /** Measures one consumer that repeatedly reads a backlog from the page cache. */
    Rate consume(int bytes) throws Exception {
        String topic = cluster.createTopic(PARTITIONS);
        int backlog = BACKLOG_BYTES / bytes;
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("acks", "1", "batch.size", "65536"))) {
            ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, value(bytes));
            for (int i = 0; i < backlog; i++) {
                var _ = producer.send(record);
            }
        }
        Callable<Void> client = () -> {
            // A fetch at the end of the backlog would wait for new records and delay the next pass.
            try (KafkaConsumer<byte[], byte[]> consumer = consumer(topic, PARTITIONS, 10)) {
                while (!stopped.get()) {
                    consumer.seekToBeginning(consumer.assignment());
                    for (int left = backlog; left > 0 && !stopped.get(); ) {
                        int count = poll(consumer);
                        records.add(count);
                        left -= count;
                    }
                }
            }
            return null;
        };
        Rate rate = measure(List.of(client), Long.MAX_VALUE);
        cluster.deleteTopic(topic);
        return rate;
    }

    /** Returns the sorted milliseconds from sending one record with {@code acks=all} until a consumer has it. */
    double[] latencies(int bytes) throws Exception {
        String topic = cluster.createTopic(1, durability);
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, value(bytes));
        List<Long> nanos = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("acks", "all", "linger.ms", "0"));
                KafkaConsumer<byte[], byte[]> consumer = consumer(topic, 1, 0)) {
            producer.send(record).get();
            poll(consumer);
            long from = System.nanoTime() + rampUp.toNanos();
            for (long sent; (sent = System.nanoTime()) - from < duration.toNanos(); ) {
                producer.send(record).get();
                assertThat(poll(consumer)).isOne();
                if (sent - from >= 0) {
                    nanos.add(System.nanoTime() - sent);
                }
            }
        }
        cluster.deleteTopic(topic);
        return nanos.stream().mapToDouble(latency -> latency / 1e6).sorted().toArray();
    }

    private Rate measure(List<Callable<Void>> clients, long maxRecords) throws Exception {
        // Otherwise the writeback of a backlog would compete with its consumer.
        assertThat(new ProcessBuilder("sync").start().waitFor()).isZero();
        try (ExecutorService threads = Executors.newFixedThreadPool(clients.size())) {
            List<Future<Void>> running = clients.stream().map(threads::submit).toList();
            while (records.sum() == 0 && running.stream().noneMatch(Future::isDone)) {
                Pause.aMoment();
            }
            pause(rampUp, maxRecords / 4);
            Counters before = counters();
            pause(duration, maxRecords);
            Counters after = counters();
            stopped.set(true);
            for (Future<Void> result : running) {
                result.get();
            }
            double count = after.records - before.records;
            assertThat(count).isPositive();
            return new Rate(
                    count * 1e9 / (after.nanos - before.nanos),
                    (after.brokerCpuNanos - before.brokerCpuNanos) / 1e3 / count,
                    (after.clientCpuNanos - before.clientCpuNanos) / 1e3 / count);
        }
    }

    private record Counters(long nanos, long records, long brokerCpuNanos, long clientCpuNanos) {}

    private Counters counters() {
        Duration clientCpu = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        return new Counters(System.nanoTime(), records.sum(), cluster.cpuNanos(), clientCpu.toNanos());
    }

    private void pause(Duration time, long maxRecords) {
        long end = System.nanoTime() + time.toNanos();
        for (long left; (left = end - System.nanoTime()) > 0 && records.sum() < maxRecords; ) {
            LockSupport.parkNanos(Math.min(left, CHECK_INTERVAL.toNanos()));
        }
    }

    private static int poll(KafkaConsumer<byte[], byte[]> consumer) {
        int count = consumer.poll(POLL_TIMEOUT).count();
        assertThat(count).as("records within %s", POLL_TIMEOUT).isPositive();
        return count;
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, String> settings) {
        return new KafkaProducer<>(
                cluster.clientSettings(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private KafkaConsumer<byte[], byte[]> consumer(String topic, int partitions, int maxWaitMillis) {
        // The receive buffer is that of kafka-consumer-perf-test.
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                cluster.clientSettings(Map.of(
                        "auto.offset.reset",
                        "earliest",
                        "receive.buffer.bytes",
                        2 << 20,
                        "fetch.max.wait.ms",
                        maxWaitMillis)),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList());
        return consumer;
    }

    private static byte[] value(int bytes) {
        byte[] value = new byte[bytes];
        new Random(1).nextBytes(value);
        return value;
    }
}
