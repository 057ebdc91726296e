package io.millrace.api.log;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The leader of a tiered partition cannot reach the remote store, which has the log start offset. Try again. */
public final class UnknownStartOffsetException extends UncheckedIOException {

    private static final long serialVersionUID = 1L;

    public UnknownStartOffsetException(String message) {
        super(message, new IOException(message));
    }
}
