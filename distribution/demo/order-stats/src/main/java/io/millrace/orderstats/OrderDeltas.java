package io.millrace.orderstats;

import io.millrace.orderstats.OrderChange.Order;
import java.time.Duration;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Converts each change of an order to the deltas that it causes in the totals. A delta's key is the customer id, and
 * its timestamp is the time when the order was placed.
 */
final class OrderDeltas extends ContextualProcessor<byte[], OrderChange, Long, Totals> {

    private final long windowMs;

    OrderDeltas(Duration windowSize) {
        this.windowMs = windowSize.toMillis();
    }

    @Override
    public void process(Record<byte[], OrderChange> record) {
        OrderChange change = record.value();
        if (change == null) {
            // The tombstone that follows a delete event.
            return;
        }
        switch (change.op()) {
            case "c", "r" -> add(change.after());
            case "u" -> update(change.requireBefore(), change.after());
            case "d" -> subtract(change.requireBefore());
            case null, default -> {
                // Not a change of a row.
            }
        }
    }

    private void update(Order before, Order after) {
        boolean sameWindow = before.placedAtMs() / windowMs == after.placedAtMs() / windowMs;
        if (before.customerId() != after.customerId() || !sameWindow) {
            subtract(before);
            add(after);
        } else if (before.amountCents() != after.amountCents()) {
            forward(after, 0, after.amountCents() - before.amountCents());
        }
    }

    private void add(Order order) {
        forward(order, 1, order.amountCents());
    }

    private void subtract(Order order) {
        forward(order, -1, -order.amountCents());
    }

    private void forward(Order order, long orders, long amountCents) {
        context().forward(new Record<>(order.customerId(), new Totals(null, orders, amountCents), order.placedAtMs()));
    }
}
