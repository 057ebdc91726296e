package io.millrace.broker.quorum;

import java.io.ByteArrayOutputStream;

/**
 * Assembles a snapshot from InstallSnapshot chunks. Chunks from different leaders are never mixed, because each leader
 * creates its own snapshot.
 */
final class IncomingSnapshot {

    private final long term;
    private final long index;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    IncomingSnapshot(Message.InstallSnapshotRequest first) {
        this.term = first.term();
        this.index = first.lastIncludedIndex();
    }

    boolean matches(Message.InstallSnapshotRequest chunk) {
        return chunk.term() == term && chunk.lastIncludedIndex() == index;
    }

    void add(Message.InstallSnapshotRequest chunk) {
        if (chunk.offset() == bytes.size()) {
            bytes.writeBytes(chunk.bytes());
        }
    }

    int bytesReceived() {
        return bytes.size();
    }

    byte[] bytes() {
        return bytes.toByteArray();
    }
}
