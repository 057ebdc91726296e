package io.millrace.broker.quorum;

import java.io.ByteArrayOutputStream;

/**
 * Assembles a snapshot from InstallSnapshot chunks. Chunks from different leaders are never mixed, because each leader
 * creates its own snapshot.
 */
final class Arrival {

    private final long term;
    private final long index;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    Arrival(Message.Piece first) {
        this.term = first.term();
        this.index = first.index();
    }

    boolean isOf(Message.Piece piece) {
        return piece.term() == term && piece.index() == index;
    }

    void add(Message.Piece piece) {
        if (piece.offset() == bytes.size()) {
            bytes.writeBytes(piece.bytes());
        }
    }

    int received() {
        return bytes.size();
    }

    byte[] bytes() {
        return bytes.toByteArray();
    }
}
