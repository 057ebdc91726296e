package io.millrace.broker.quorum;

/** Port: sends to another member; never blocks, may lose, repeat or reorder messages. */
public interface Link {

    /**
     * The quorum of the member at that address is to be given the bytes, with {@link Quorum#received}.
     *
     * @param message a little more than 1 MB at most, unless a single entry is larger; not to be changed
     */
    void send(Member to, byte[] message);
}
