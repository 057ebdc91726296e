package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.log.Frame;

/**
 * A position in the topic between two frames. Stored in the target as JSON.
 *
 * @param generation incremented whenever changes were lost, which invalidates earlier snapshots; 0 before the first
 *     frame
 * @param lastChange the highest position of any change so far
 */
record Cursor(long generation, long epoch, long offset, long sequence, long reached, long lastChange) {

    static final Cursor START = new Cursor(0, 0, 0, 0, 0, 0);

    /** Returns the cursor for applying the frame. A frame that does not continue the stream starts a new generation. */
    Cursor before(Frame frame) {
        boolean continues = generation > 0 && frame.epoch() == epoch && frame.sequence() <= sequence + 1;
        return continues ? this : new Cursor(generation + 1, frame.epoch(), offset, frame.sequence() - 1, 0, 0);
    }

    Cursor after(Frame frame, long nextOffset) {
        long last = frame.changes().isEmpty()
                ? lastChange
                : Math.max(lastChange, frame.changes().getLast().position());
        return new Cursor(generation, epoch, nextOffset, frame.sequence(), Math.max(reached, frame.reached()), last);
    }

    boolean betweenTransactions() {
        return lastChange == 0 || reached > lastChange;
    }
}
