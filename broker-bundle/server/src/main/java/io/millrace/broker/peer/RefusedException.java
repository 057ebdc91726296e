package io.millrace.broker.peer;

import java.io.IOException;

/** Another node does not want to do it, and says why. To try again as it is does not help. */
public final class RefusedException extends IOException {

    private static final long serialVersionUID = 1L;

    public RefusedException(String reason) {
        super(reason);
    }
}
