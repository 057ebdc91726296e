package io.millrace.broker.log.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * What was noted of a log when it was closed in order. If its last segment still is what it was, nobody has to look for the log's end; the times of
 * files and folders do not tell, since who puts a backup back gives them the times that they had.
 *
 * @param endOffset   of the log, or {@link #UNKNOWN}
 * @param lastSegment base offset of the segment that was appended to, or {@link #UNKNOWN}
 * @param bytes       of that segment
 * @param startOffset the first offset that counts
 */
public record ClosedLog(long endOffset, long lastSegment, long bytes, long startOffset) {

    static final long UNKNOWN = -1;

    /** Of releases that noted only where a log ended, which does not tell whether the files are still those. */
    static final ClosedLog SOMEWHERE = new ClosedLog(UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN);

    public boolean isEndKnown() {
        return endOffset != UNKNOWN;
    }

    /** Whether other files are there by now. @param segment the file of {@link #lastSegment} */
    public boolean isReplaced(Path segment) throws IOException {
        try {
            return Files.size(segment) != bytes;
        } catch (NoSuchFileException gone) {
            return true;
        }
    }
}
