package io.millrace.broker.log;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import io.millrace.broker.log.file.SyncFileRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Compares designs of a group commit on the bare disk, in the temporary directory. One operation appends requests with
 * a full batch of the default size for each of six partitions, and makes them durable.
 */
@State(Scope.Thread)
@Fork(1)
@Warmup(iterations = 1, time = 1)
@Measurement(iterations = 5, time = 1)
public class CommitDesignBenchmark {

    private static final int PARTITIONS = 6;
    /** Like a real batch, it is no multiple of the page size. */
    private static final int BATCH_BYTES = 16_330;

    private static final int JOURNALED_BATCH_BYTES = 16_384;
    private static final int BLOCK_BYTES = 4_096;
    /** The size of the files that are overwritten in a cycle. */
    private static final int RECYCLED_BYTES = 16 << 20;

    public enum Design {
        /** The broker's design: one journal write, and the segments' writeback in chunks. */
        JOURNAL,
        /** The same without the writeback, which is only possible until the journal is full. */
        JOURNAL_WITHOUT_WRITEBACK,
        /** Concurrent fsyncs of the segments. */
        FSYNC,
        /** The same after starting the writeback of all segments. */
        WRITEBACK_AND_FSYNC,
        /** Concurrent fsyncs of segments whose blocks were written before. */
        FSYNC_RECYCLED
    }

    @State(Scope.Thread)
    @AuxCounters
    public static class Durable {
        public double megabytes;

        @Setup(Level.Iteration)
        public void reset() {
            megabytes = 0;
        }
    }

    private record SegmentFile(Path path, FileChannel channel, WritebackPacer.Cursor cursor) {}

    @Param
    public Design design;

    /** A producer has five requests in flight, and a commit covers about half of them. */
    @Param({"2", "5"})
    public int requests;

    private final List<SegmentFile> segments = new ArrayList<>();
    private final WritebackPacer<Path> pacer = new WritebackPacer<>();
    private ByteBuffer bytes;
    private Path directory;
    private FileChannel journal;
    private ExecutorService threads;

    @Setup(Level.Iteration)
    public void createFiles() throws IOException {
        byte[] random = new byte[RECYCLED_BYTES];
        new Random(1).nextBytes(random);
        bytes = ByteBuffer.allocateDirect(RECYCLED_BYTES + BLOCK_BYTES)
                .alignedSlice(BLOCK_BYTES)
                .put(random);
        directory = Files.createTempDirectory("commit-design");
        journal = FileChannel.open(directory.resolve("journal"), CREATE, WRITE, DSYNC, ExtendedOpenOption.DIRECT);
        write(journal, RECYCLED_BYTES);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            Path path =
                    Files.createDirectory(directory.resolve("p" + partition)).resolve("0.log");
            FileChannel channel = FileChannel.open(path, CREATE, WRITE);
            // In appends of the usual size, because the kernel writes back as much as one append put into a folio.
            while (design == Design.FSYNC_RECYCLED && channel.position() < RECYCLED_BYTES) {
                write(channel, BATCH_BYTES);
            }
            channel.force(true);
            segments.add(new SegmentFile(path, channel, new WritebackPacer.Cursor()));
        }
        threads = Executors.newFixedThreadPool(PARTITIONS);
    }

    @TearDown(Level.Iteration)
    public void deleteFiles() throws IOException {
        threads.close();
        for (SegmentFile segment : segments) {
            segment.channel().close();
            Files.delete(segment.path());
            Files.delete(segment.path().getParent());
        }
        segments.clear();
        journal.close();
        Files.delete(directory.resolve("journal"));
        Files.delete(directory);
    }

    @Benchmark
    public void commit(Durable durable) throws IOException, InterruptedException, ExecutionException {
        for (int request = 0; request < requests; request++) {
            for (SegmentFile segment : segments) {
                if (design == Design.FSYNC_RECYCLED) {
                    overwrite(segment.channel(), BATCH_BYTES);
                } else {
                    write(segment.channel(), BATCH_BYTES);
                }
            }
        }
        switch (design) {
            case JOURNAL -> {
                writeJournal();
                paceWriteback();
            }
            case JOURNAL_WITHOUT_WRITEBACK -> writeJournal();
            case FSYNC, FSYNC_RECYCLED -> syncSegments();
            case WRITEBACK_AND_FSYNC -> {
                segments.forEach(segment -> startWriteback(segment.path(), 0, Integer.MAX_VALUE));
                syncSegments();
            }
        }
        durable.megabytes += requests * PARTITIONS * BATCH_BYTES / 1e6;
    }

    private void writeJournal() throws IOException {
        overwrite(journal, requests * PARTITIONS * JOURNALED_BATCH_BYTES);
    }

    private void paceWriteback() throws IOException {
        for (SegmentFile segment : segments) {
            pacer.committed(
                    segment.path(),
                    segment.cursor(),
                    Math.toIntExact(segment.channel().position()));
        }
        pacer.endCommit(false).ifPresent(chunk -> startWriteback(chunk.segment(), chunk.from(), chunk.to()));
    }

    private static void startWriteback(Path file, int from, int to) {
        if (!SyncFileRange.startWriteback(file, from, to - from)) {
            throw new IllegalStateException("sync_file_range failed; this benchmark needs Linux");
        }
    }

    private void syncSegments() throws InterruptedException, ExecutionException {
        List<Callable<Void>> syncs = new ArrayList<>();
        for (SegmentFile segment : segments) {
            syncs.add(() -> {
                segment.channel().force(false);
                return null;
            });
        }
        for (Future<Void> sync : threads.invokeAll(syncs)) {
            sync.get();
        }
    }

    private void overwrite(FileChannel file, int length) throws IOException {
        write(file.position() + length > RECYCLED_BYTES ? file.position(0) : file, length);
    }

    private void write(FileChannel file, int length) throws IOException {
        for (bytes.clear().limit(length); bytes.hasRemaining(); ) {
            file.write(bytes);
        }
    }
}
