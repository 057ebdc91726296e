package io.millrace.broker.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.record.internal.FileRecords;

/** Simulates a power failure on a copy of a log's segments. Any part of the unsynced data may be lost. */
final class PowerLoss {

    private final RandomGenerator random;

    PowerLoss(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Truncates or corrupts the unsynced data.
     *
     * @param copy a copy of the log's directory
     * @return whether that data included acknowledged records
     */
    boolean apply(Path copy, SegmentedLog log) throws IOException {
        long synced = log.flush().syncedOffset();
        boolean lost = false;
        List<Path> segments;
        try (var files = Files.list(copy)) {
            segments = files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
        for (Path segment : segments) {
            int from = -1;
            try (FileRecords records = FileRecords.open(segment.toFile(), false)) {
                for (var batch : records.batches()) {
                    if (batch.baseOffset() >= synced) {
                        from = from < 0 ? batch.position() : from;
                        lost |= batch.lastOffset() < log.flush().durableOffset();
                    }
                }
            }
            int size = (int) Files.size(segment);
            if (from >= 0 && random.nextInt(6) > 0) {
                corrupt(segment, from, size);
            }
        }
        return lost;
    }

    private void corrupt(Path segment, int from, int size) throws IOException {
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            int at = random.nextInt(from, size);
            switch (random.nextInt(3)) {
                case 0 -> channel.truncate(at);
                case 1 -> channel.write(ByteBuffer.allocate(random.nextInt(1, size - at + 1)), at);
                default -> channel.truncate(from);
            }
        }
    }
}
