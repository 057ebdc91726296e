package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Identifies a proposal in the log, as a prefix of its entry. The process id is random. */
record ProposalId(long processId, long sequence) {

    static final int SIZE = 2 * Long.BYTES;

    static ProposalId of(byte[] prefixed) {
        ByteBuffer in = ByteBuffer.wrap(prefixed);
        return new ProposalId(in.getLong(), in.getLong());
    }

    byte[] prependTo(byte[] entry) {
        return ByteBuffer.allocate(SIZE + entry.length)
                .putLong(processId)
                .putLong(sequence)
                .put(entry)
                .array();
    }

    /** Returns the proposed command, without the id. */
    static byte[] command(byte[] prefixed) {
        return Arrays.copyOfRange(prefixed, SIZE, prefixed.length);
    }
}
