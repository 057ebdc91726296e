package io.millrace.broker.peer;

import java.io.IOException;

/** Thrown when another node rejects a connection or request, with its reason. Retrying unchanged does not help. */
public final class PeerRejectedException extends IOException {

    private static final long serialVersionUID = 1L;

    public PeerRejectedException(String reason) {
        super(reason);
    }
}
