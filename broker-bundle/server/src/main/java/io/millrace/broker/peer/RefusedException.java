package io.millrace.broker.peer;

import java.io.IOException;

/** Thrown when another node rejects a connection or request, with its reason. Retrying unchanged does not help. */
public final class RefusedException extends IOException {

    private static final long serialVersionUID = 1L;

    public RefusedException(String reason) {
        super(reason);
    }
}
