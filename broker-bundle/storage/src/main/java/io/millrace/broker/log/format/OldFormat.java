package io.millrace.broker.log.format;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches as Kafka wrote them before 0.11 (magic 0 and 1). Topics that began then still have them, compacted ones above all; Kafka reads them, and
 * writes them no more (KIP-724).
 */
public final class OldFormat {

    private static final Logger LOG = LoggerFactory.getLogger(OldFormat.class);

    private OldFormat() {
    }

    /** Whether it is one, and whole: what only looks like one is damage. */
    public static boolean isOf(RecordBatch batch) {
        return batch.magic() < RecordBatch.MAGIC_VALUE_V2 && batch.isValid();
    }

    /** Whether the file begins with such a batch; a log that was written to for years begins with the oldest format. */
    public static boolean beginsWith(Path segment) throws IOException {
        try (FileRecords records = open(segment)) {
            for (FileChannelRecordBatch batch : records.batches()) {
                return isOf(batch);
            }
        } catch (KafkaException | IllegalArgumentException damaged) {
            LOG.debug("{} is damaged at its beginning", segment, damaged);
        }
        return false;
    }

    /**
     * Writes the file anew with every record as it is, offsets and times included. Durable on return; a crash leaves the old file or the new one. What
     * cannot be read, and all behind it, is taken over byte by byte. Indexes of the old file do not fit the new one.
     */
    public static void rewrite(Path segment) throws IOException {
        // A start removes files of that name.
        Path written = segment.resolveSibling(segment.getFileName() + ".tmp");
        long before = Files.size(segment);
        try (FileRecords old = open(segment);
                FileChannel to = FileChannel.open(written, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            NewBatches batches = new NewBatches(to);
            int done = 0;
            try {
                for (FileChannelRecordBatch batch : old.batches()) {
                    batch.ensureValid();
                    batches.add(batch);
                    done = batch.position() + batch.sizeInBytes();
                }
            } catch (KafkaException | IllegalArgumentException damaged) {
                LOG.warn("{} is damaged at byte {}: {}", segment, done, damaged.getMessage());
            }
            batches.finish();
            copyRest(segment, done, to);
            to.force(true);
        }
        Files.move(written, segment, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        try (FileChannel folder = FileChannel.open(segment.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            folder.force(true);
        }
        LOG.info("{}: converted from the record format before Kafka 0.11 to v2, from {} to {} bytes", segment, before, Files.size(segment));
    }

    private static void copyRest(Path segment, long from, FileChannel to) throws IOException {
        try (FileChannel rest = FileChannel.open(segment, StandardOpenOption.READ)) {
            ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
            rest.position(from);
            while (rest.read(buffer.clear()) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
            }
        }
    }

    private static FileRecords open(Path segment) throws IOException {
        File file = segment.toFile();
        return FileRecords.open(file, false, true, 0, false);
    }
}
