package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Turns directories of restored segments into logs. The node rebuilds indexes and producer state when it starts. */
public final class RestoredLogs {

    private RestoredLogs() {}

    /** Completes a partition's directory. Durable on return. */
    public static void complete(Path directory, Uuid topicId, long startOffset, long endOffset) throws IOException {
        PartitionFolder folder = new PartitionFolder(directory);
        // Compaction may have removed the last batches, so only an empty segment can tell where the log ends.
        Files.createFile(folder.log(endOffset));
        if (startOffset > 0) {
            folder.writeStartOffset(startOffset);
        }
        folder.writeTopicId(topicId);
        DurableFile.syncFolder(directory);
    }

    /** Records the log directories, so that a start with other {@code log.dirs} does not create empty partitions. */
    public static void register(LogDirRegistry registry, List<Path> directories) throws IOException {
        for (Path directory : directories) {
            registry.admit(directory);
        }
        registry.settle(directories);
    }
}
