package io.millrace.orderstats;

import java.time.OffsetDateTime;

/**
 * A change event of the table {@code orders}, in Debezium's format.
 *
 * @param op {@code c} for an insert, {@code r} for a snapshot row, {@code u} for an update, {@code d} for a delete
 */
record OrderChange(String op, Order before, Order after) {

    /** @param placedAt an ISO 8601 time with an offset */
    record Order(long customerId, long amountCents, String placedAt) {

        long placedAtMs() {
            return OffsetDateTime.parse(placedAt).toInstant().toEpochMilli();
        }
    }

    /** Returns the old row of an update or delete. */
    Order requireBefore() {
        if (before == null) {
            throw new IllegalArgumentException(
                    "the change event has no \"before\" row; set REPLICA IDENTITY FULL on the table");
        }
        return before;
    }
}
