package io.millrace.streams.heap;

/** Ends a thread of a job that the guard has stopped. It is an error, because exception handlers could skip the record. */
public final class HeapAbortError extends Error {

    private static final long serialVersionUID = 1L;

    public HeapAbortError() {
        super("the thread was aborted because the heap is nearly full");
    }
}
