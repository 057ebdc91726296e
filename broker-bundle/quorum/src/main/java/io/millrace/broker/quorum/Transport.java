package io.millrace.broker.quorum;

/** Sends messages to other members. Never blocks; may lose, duplicate or reorder messages. */
public interface Transport {

    /**
     * Delivers the bytes to {@link Quorum#receive} on the member at that address.
     *
     * @param message at most slightly over 1 MB, unless a single entry is larger; must not be modified
     */
    void send(Member to, byte[] message);
}
