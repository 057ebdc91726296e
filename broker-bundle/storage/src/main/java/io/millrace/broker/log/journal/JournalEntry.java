package io.millrace.broker.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/**
 * Whole record batches of one log in a journal file.
 *
 * @param endOffset exclusive; batches that reach beyond it were truncated, and must not be restored
 * @param position of the batches in the file
 */
public record JournalEntry(
        Uuid topicId, int partition, long baseOffset, long endOffset, Path file, long position, int bytes) {

    /** Reads the batches from the file. */
    public ByteBuffer read() throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer batches = ByteBuffer.allocate(bytes);
            Utils.readFullyOrFail(channel, batches, position, file.toString());
            return batches.flip();
        }
    }

    boolean isTruncation() {
        return bytes == 0;
    }

    JournalEntry truncatedTo(long offset) {
        return endOffset <= offset
                ? this
                : new JournalEntry(topicId, partition, baseOffset, offset, file, position, bytes);
    }
}
