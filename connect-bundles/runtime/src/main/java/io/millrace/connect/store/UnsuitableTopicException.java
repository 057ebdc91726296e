package io.millrace.connect.store;

import org.apache.kafka.connect.errors.ConnectException;

/** A topic is unsuitable as an internal topic; the message has the cause and the fix. Nothing was written to it. */
public final class UnsuitableTopicException extends ConnectException {

    private static final long serialVersionUID = 1;

    UnsuitableTopicException(String message) {
        super(message);
    }
}
