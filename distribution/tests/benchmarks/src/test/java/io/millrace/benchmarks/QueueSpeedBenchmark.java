package io.millrace.benchmarks;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures one queue on one node: how fast its members drain a backlog, and the time from sending a record until a
 * member has it. It compares with Kafka, and with {@code -Dmillrace.rabbitmq.root=DIR} with RabbitMQ.
 */
@Timeout(1_800)
class QueueSpeedBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final int RECORDS = Integer.getInteger("millrace.queue.records", 1_000_000);
    private static final String RABBITMQ = System.getProperty("millrace.rabbitmq.root");
    private static final int VALUE_BYTES = 100;
    private static final int LATENCY_SAMPLES = 1_000;
    private static final long LATENCY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    @TempDir
    private Path directory;

    @Test
    void run() throws Exception {
        double[] ours;
        try (Millrace node = Millrace.start(directory.resolve("millrace"))) {
            ours = measure(
                    "Millrace",
                    RECORDS,
                    (name, members, receiver) -> new ShareQueue(node.bootstrap(), name, members, receiver));
        }
        double[] kafka;
        try (KafkaPeer peer = KafkaPeer.format(directory.resolve("kafka"))) {
            peer.startAsUsual();
            kafka = measure(
                    "Kafka",
                    RECORDS,
                    (name, members, receiver) -> new ShareQueue(peer.bootstrap(), name, members, receiver));
        }
        if (RABBITMQ != null) {
            try (RabbitPeer peer = new RabbitPeer()) {
                peer.start(Path.of(RABBITMQ), directory.resolve("rabbitmq"));
                measure("RabbitMQ", RECORDS / 25, peer::open);
            }
        }
        System.out.printf("ratio with one member %.2f, with eight %.2f%n", ours[0] / kafka[0], ours[1] / kafka[1]);
    }

    /** Returns the median records per second with one member and with eight. */
    private static double[] measure(String system, int records, MeasuredQueue.Broker broker) throws Exception {
        return new double[] {measure(system, records, broker, 1), measure(system, records, broker, 8)};
    }

    private static double measure(String system, int records, MeasuredQueue.Broker broker, int members)
            throws Exception {
        Receiver receiver = new Receiver();
        try (MeasuredQueue queue = broker.open("queue-" + members, members, receiver)) {
            // The first two rounds warm up the broker and the clients.
            double[] rates = new double[ROUNDS + 2];
            for (int round = 0; round < rates.length; round++) {
                rates[round] = drain(queue, receiver, records);
            }
            double[] sorted = Arrays.stream(rates).skip(2).sorted().toArray();
            System.out.printf(
                    Locale.ROOT,
                    "%s, %d members: %,.0f records/s (%,.0f to %,.0f)%n",
                    system,
                    members,
                    sorted[ROUNDS / 2],
                    sorted[0],
                    sorted[ROUNDS - 1]);
            if (members == 1) {
                long[] nanos = latencies(queue, receiver);
                System.out.printf(
                        Locale.ROOT,
                        "%s, latency: median %.2f ms, 99th percentile %.2f ms%n",
                        system,
                        nanos[nanos.length / 2] / 1e6,
                        nanos[nanos.length * 99 / 100] / 1e6);
            }
            return sorted[ROUNDS / 2];
        }
    }

    private static double drain(MeasuredQueue queue, Receiver receiver, int records) throws Exception {
        CountDownLatch filled = receiver.expect(records, null);
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < records; i++) {
            queue.send(value);
        }
        queue.flush();
        long start = System.nanoTime();
        filled.countDown();
        receiver.done.acquire();
        return records * 1e9 / (System.nanoTime() - start);
    }

    /** Returns the sorted latencies of the second half of the records. */
    private static long[] latencies(MeasuredQueue queue, Receiver receiver) throws Exception {
        long[] nanos = new long[2 * LATENCY_SAMPLES];
        receiver.expect(nanos.length, nanos).countDown();
        long start = System.nanoTime();
        for (int i = 0; i < nanos.length; i++) {
            LockSupport.parkNanos(start + i * LATENCY_INTERVAL_NANOS - System.nanoTime());
            queue.send(
                    ByteBuffer.allocate(VALUE_BYTES).putLong(System.nanoTime()).array());
        }
        receiver.done.acquire();
        return Arrays.stream(nanos).skip(LATENCY_SAMPLES).sorted().toArray();
    }

    /** Holds the members back until a round starts, and counts what they receive. */
    private static final class Receiver implements Consumer<byte[]> {

        private record Round(CountDownLatch started, AtomicInteger left, long[] latencies) {}

        final Semaphore done = new Semaphore(0);
        private volatile Round round;

        CountDownLatch expect(int records, long[] latencies) {
            round = new Round(new CountDownLatch(1), new AtomicInteger(records), latencies);
            return round.started;
        }

        @Override
        public void accept(byte[] value) {
            Round current = round;
            try {
                current.started.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            int left = current.left.decrementAndGet();
            if (current.latencies != null) {
                current.latencies[current.latencies.length - 1 - left] =
                        System.nanoTime() - ByteBuffer.wrap(value).getLong();
            }
            if (left == 0) {
                done.release();
            }
        }
    }
}
