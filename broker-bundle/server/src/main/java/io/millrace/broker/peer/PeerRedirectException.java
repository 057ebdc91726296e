package io.millrace.broker.peer;

import java.io.IOException;

/** Thrown when a node connects to a client listener, which redirects it to the peer address. */
public final class PeerRedirectException extends IOException {

    private static final long serialVersionUID = 1L;

    private final String address;

    PeerRedirectException(String address) {
        super("nodes connect at " + address);
        this.address = address;
    }

    /** Returns the peer address, {@code host:port}. */
    public String address() {
        return address;
    }
}
