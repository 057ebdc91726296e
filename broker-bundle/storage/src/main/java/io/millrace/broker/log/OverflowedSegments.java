package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.format.PlaceholderBatch;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes each {@link PlaceholderBatch} whose offsets do not fit into its segment, before a log is recovered. */
final class OverflowedSegments {

    private static final Logger LOG = LoggerFactory.getLogger(OverflowedSegments.class);

    private OverflowedSegments() {}

    /** Reads only segments that are more than 2^31 offsets before the next one. A crash lets the next start repeat it. */
    static void repair(PartitionFolder folder, List<Long> baseOffsets, SegmentManifest manifest) throws IOException {
        for (int i = 0; i + 1 < baseOffsets.size(); i++) {
            long base = baseOffsets.get(i);
            if (baseOffsets.get(i + 1) - 1 - base > Integer.MAX_VALUE) {
                OptionalInt position = PlaceholderBatch.atEndOf(folder.log(base));
                if (position.isPresent()) {
                    manifest.invalidate(base, baseOffsets.get(i + 1));
                    truncate(folder, base, position.getAsInt());
                }
            }
        }
    }

    private static void truncate(PartitionFolder folder, long base, int bytes) throws IOException {
        for (String index : List.of(".index", ".timeindex")) {
            Files.deleteIfExists(folder.path().resolve(PartitionFolder.name(base) + index));
        }
        DurableFile.syncFolder(folder.path());
        Path file = folder.log(base);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(bytes).force(true);
        }
        LOG.warn(
                "{}: removed an empty batch with invalid offsets, which the log cleaner of an earlier release wrote",
                file);
    }
}
