package io.millrace.benchmarks;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.DoubleStream;

/**
 * The limit that the disk sets for a broker that syncs before it acknowledges: the same appends and fsyncs, with no
 * client, network or broker. Each replica has a file, and one fsync covers all the batches that a producer may have in
 * flight for a partition.
 */
final class BareDisk {

    static final String NAME = "bare disk";

    private static final int BATCHES_IN_FLIGHT = 5;
    private static final int BLOCK_BYTES = 4_096;
    private static final int JOURNAL_BYTES = 4 << 20;

    private BareDisk() {}

    /** Returns the rate in records of the given size, each written once per replica. */
    static BrokerLoad.Rate measure(Path directory, int replicas, int recordBytes, int batchBytes, Duration duration)
            throws Exception {
        int batchRecords = PreparedProducer.fullBatch(new byte[recordBytes], batchBytes).length;
        int files = BrokerLoad.PARTITIONS * replicas;
        long startCpu = cpuNanos();
        long start = System.nanoTime();
        Callable<Long> writer =
                () -> append(Files.createTempFile(directory, "replica", ".log"), batchBytes, start, duration);
        long bytes = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(files)) {
            for (Future<Long> written : threads.invokeAll(Collections.nCopies(files, writer))) {
                bytes += written.get();
            }
        }
        double records = (double) bytes / replicas / batchBytes * batchRecords;
        return new BrokerLoad.Rate(
                records * 1e9 / (System.nanoTime() - start), (cpuNanos() - startCpu) / 1e3 / records, 0);
    }

    /**
     * Returns the sorted milliseconds until every replica has one block on disk. As in the journal, that is a direct
     * write into a file that does not grow.
     */
    static double[] latencies(Path directory, int replicas, Duration duration) throws Exception {
        List<FileChannel> files = new ArrayList<>();
        DoubleStream.Builder millis = DoubleStream.builder();
        try (ExecutorService threads = Executors.newFixedThreadPool(replicas)) {
            List<Callable<Long>> writers = new ArrayList<>();
            for (int i = 0; i < replicas; i++) {
                Path path = Files.write(directory.resolve(i + ".journal"), new byte[JOURNAL_BYTES]);
                FileChannel file = FileChannel.open(
                        path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, ExtendedOpenOption.DIRECT);
                files.add(file);
                file.force(true);
                ByteBuffer block = ByteBuffer.allocateDirect(2 * BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
                writers.add(() -> overwrite(file, block.clear().limit(BLOCK_BYTES)));
            }
            for (long start = System.nanoTime(); System.nanoTime() - start < duration.toNanos(); ) {
                long slowest = 0;
                for (Future<Long> nanos : threads.invokeAll(writers)) {
                    slowest = Math.max(slowest, nanos.get());
                }
                millis.add(slowest / 1e6);
            }
        } finally {
            for (FileChannel file : files) {
                file.close();
            }
        }
        return millis.build().sorted().toArray();
    }

    private static long overwrite(FileChannel file, ByteBuffer block) throws IOException {
        if (file.position() == JOURNAL_BYTES) {
            file.position(0);
        }
        long start = System.nanoTime();
        while (block.hasRemaining()) {
            file.write(block);
        }
        return System.nanoTime() - start;
    }

    private static long append(Path file, int batchBytes, long start, Duration duration) throws IOException {
        byte[] random = new byte[batchBytes];
        new Random(1).nextBytes(random);
        ByteBuffer batch = ByteBuffer.allocateDirect(batchBytes).put(random);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            while (System.nanoTime() - start < duration.toNanos()) {
                for (int i = 0; i < BATCHES_IN_FLIGHT; i++) {
                    for (batch.clear(); batch.hasRemaining(); ) {
                        channel.write(batch);
                    }
                }
                channel.force(false);
            }
            return channel.size();
        }
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
