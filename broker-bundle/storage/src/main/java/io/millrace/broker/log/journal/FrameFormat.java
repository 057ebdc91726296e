package io.millrace.broker.log.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The format of a journal file: a sequence of frames, each from one write and padded to whole blocks.
 *
 * <pre>
 * frame  magic: int32, crc: int32, length: int32, entryCount: int32, generation: int64, sequence: int64, entries
 * entry  topicId: uuid, partition: int32, size: int32, baseOffset: int64, endOffset: int64, record batches
 * </pre>
 *
 * <ul>
 *   <li>The CRC-32C covers what follows it. The length includes the header, but not the padding.
 *   <li>Each use of a file has a higher generation than all before it, and numbers its frames from 0. The first valid
 *       frame gives the file's generation. Frames of another are left over from an earlier use.
 *   <li>Frame 0 is written without entries, but may have some in the files of earlier releases.
 *   <li>An entry of size 0 is a truncation marker. It cancels the log's earlier entries from its end offset on.
 * </ul>
 */
final class FrameFormat {

    /** "MRJ1". The digit is the format's version. */
    static final int MAGIC = 0x4d524a31;
    /** The alignment that direct I/O needs. */
    static final int BLOCK_BYTES = 4096;

    static final int MAGIC_OFFSET = 0;
    static final int CRC_OFFSET = 4;
    static final int LENGTH_OFFSET = 8;
    static final int ENTRY_COUNT_OFFSET = 12;
    static final int GENERATION_OFFSET = 16;
    static final int SEQUENCE_OFFSET = 24;
    static final int HEADER_BYTES = 32;
    static final int ENTRY_HEADER_BYTES = 40;

    private FrameFormat() {}

    static int checksum(ByteBuffer frame, int length) {
        CRC32C crc = new CRC32C();
        crc.update(frame.slice(LENGTH_OFFSET, length - LENGTH_OFFSET));
        return (int) crc.getValue();
    }

    static int padded(int length) {
        return Math.ceilDiv(length, BLOCK_BYTES) * BLOCK_BYTES;
    }
}
