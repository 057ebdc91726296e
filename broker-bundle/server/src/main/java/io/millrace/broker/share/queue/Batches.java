package io.millrace.broker.share.queue;

/** Port: the record batches of a partition, as one fetch may see them. Asked for ascending offsets. */
public interface Batches {

    /** Returns the offset up to which the group may read, exclusive. */
    long limit();

    /**
     * Returns the first batch before {@link #limit} that ends at or after the offset; null if there is none.
     *
     * @throws NotLoadedException if that batch is not at hand
     */
    Batch at(long offset);

    /** Adds records of the batch that {@link #at} returned last to the response; {@code last} is inclusive. */
    void deliver(long first, long last);

    /** A batch is in the remote store, or unreadable. The acquisition ends with the records that it has so far. */
    final class NotLoadedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public NotLoadedException(Throwable cause) {
            super(null, cause, false, false);
        }
    }

    /** Valid until the next one is returned. */
    interface Batch {

        long first();

        long last();

        int bytes();

        /** False for transaction markers, for empty batches, and for aborted ones if the group must not see them. */
        boolean isDeliverable();

        /** Whether any record has a delivery time. */
        boolean hasDelays();

        /** Returns the record's earliest delivery time in epoch milliseconds, or 0. */
        long deliverAt(long offset);
    }
}
