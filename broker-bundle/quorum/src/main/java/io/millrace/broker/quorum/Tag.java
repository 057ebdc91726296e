package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Identifies a proposal in the log, as a prefix of its entry. The process id is random. */
record Tag(long process, long number) {

    static final int SIZE = 2 * Long.BYTES;

    static Tag of(byte[] tagged) {
        ByteBuffer from = ByteBuffer.wrap(tagged);
        return new Tag(from.getLong(), from.getLong());
    }

    byte[] before(byte[] entry) {
        return ByteBuffer.allocate(SIZE + entry.length).putLong(process).putLong(number).put(entry).array();
    }

    /** Returns the proposed command, without the id. */
    static byte[] content(byte[] tagged) {
        return Arrays.copyOfRange(tagged, SIZE, tagged.length);
    }
}
