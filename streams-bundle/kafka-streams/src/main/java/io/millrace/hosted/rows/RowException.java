package io.millrace.hosted.rows;

/** Data does not fit its Java type. Callers prepend what they know: the column, then the topic. */
final class RowException extends RuntimeException {

    private static final long serialVersionUID = 1;

    RowException(String message) {
        super(message);
    }

    RowException in(String place) {
        return new RowException(place + ": " + getMessage());
    }
}
