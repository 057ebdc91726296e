package io.millrace.orderstats;

/**
 * The totals of a customer's orders in one window, or a delta to add to them.
 *
 * @param customerName null if the customer is unknown
 */
record Totals(String customerName, long orders, long amountCents) {

    Totals withCustomerName(String name) {
        return new Totals(name, orders, amountCents);
    }

    /** Adds a delta, and takes the customer's current name from it. */
    Totals plus(Totals delta) {
        return new Totals(delta.customerName, orders + delta.orders, amountCents + delta.amountCents);
    }
}
