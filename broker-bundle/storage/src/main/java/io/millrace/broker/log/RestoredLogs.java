package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.follow.LogState;
import java.io.IOException;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;

/** Turns directories of restored segments into logs. The node rebuilds indexes and producer state when it starts. */
public final class RestoredLogs {

    private RestoredLogs() {}

    /**
     * Makes a log begin where its remote segments end, with the state that they have left. Call it before {@link
     * #complete}.
     */
    public static void continueRemote(Path directory, LogState state, long endOffset) throws IOException {
        PartitionFolder folder = new PartitionFolder(directory);
        Path first = folder.log(state.offset());
        for (long base : folder.content().logs()) {
            if (base < state.offset()) {
                copyFrom(folder.log(base), state.offset(), first);
                Files.delete(folder.log(base));
            }
        }
        if (state.offset() < endOffset && !Files.exists(first)) {
            Files.createFile(first);
        }
        DurableFile.replace(folder.snapshot(state.offset()), state.producers());
        new LeaderEpochs(folder.leaderEpochs()).reset(state.epochs());
    }

    /** Creates no file if no batch ends after the offset. */
    private static void copyFrom(Path segment, long offset, Path target) throws IOException {
        try (FileRecords records = FileRecords.open(segment.toFile(), false)) {
            for (FileChannelRecordBatch batch : records.batches()) {
                if (batch.nextOffset() > offset) {
                    long bytes = (long) records.sizeInBytes() - batch.position();
                    DurableFile.replace(target, records.channel().map(MapMode.READ_ONLY, batch.position(), bytes));
                    return;
                }
            }
        }
    }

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
