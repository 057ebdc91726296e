package io.millrace.broker.share.queue;

/**
 * The group settings that govern delivery.
 *
 * @param maxLocks how many records may be acquired at a time
 * @param maxWaiting how many unfinished records may wait before the queue stops reading new ones
 * @param backoffMs the delay after the first failed delivery, which doubles with each further one
 * @param deadLetters whether records that are given up go to a dead-letter topic
 */
public record QueueSettings(
        int lockMs,
        int deliveryLimit,
        int maxLocks,
        int maxWaiting,
        long backoffMs,
        long maxBackoffMs,
        boolean renewable,
        boolean deadLetters) {

    /** Returns the delay before a record that was delivered {@code count} times is delivered again. */
    long backoffAfter(int count) {
        return Math.min(maxBackoffMs, backoffMs << Math.min(count - 1, 31));
    }

    /** Whether the next delivery of a record that was delivered {@code count} times is its last. */
    boolean isLastAttempt(int count) {
        return count >= deliveryLimit - 1;
    }

    /**
     * Returns how many records may be redelivered together. From half of the delivery limit on, the number halves with
     * each attempt, and the last attempt has one record. A record that crashes consumers thus takes no others with it.
     *
     * @param together the number of records in their first delivery
     * @return {@link Long#MAX_VALUE} if there is no limit
     */
    long redeliveryLimit(int count, long together) {
        if (isLastAttempt(count)) {
            return 1;
        }
        int threshold = Math.max(2, (deliveryLimit + 1) / 2);
        return count < threshold ? Long.MAX_VALUE : Math.max(1, together >> Math.min(count - threshold + 1, 62));
    }
}
