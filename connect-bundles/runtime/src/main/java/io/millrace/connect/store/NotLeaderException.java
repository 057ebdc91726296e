package io.millrace.connect.store;

import org.apache.kafka.connect.errors.ConnectException;

/** Nothing was written, because this node is no longer the Connect leader. The new leader can take the same request. */
public final class NotLeaderException extends ConnectException {

    private static final long serialVersionUID = 1L;

    public NotLeaderException(String message) {
        super(message);
    }
}
