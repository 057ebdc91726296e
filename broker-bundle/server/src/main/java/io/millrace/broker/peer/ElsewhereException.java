package io.millrace.broker.peer;

import java.io.IOException;

/** A node listens for other nodes at another address than at this one, where its clients connect. */
public final class ElsewhereException extends IOException {

    private static final long serialVersionUID = 1L;

    private final String address;

    ElsewhereException(String address) {
        super("nodes connect at " + address);
        this.address = address;
    }

    /** {@code host:port}. */
    public String address() {
        return address;
    }
}
