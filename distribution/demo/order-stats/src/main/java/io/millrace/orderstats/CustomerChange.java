package io.millrace.orderstats;

/** A change event of the table {@code customers}, in Debezium's format. */
record CustomerChange(Customer before, Customer after) {

    record Customer(long id, String name) {}

    /** Returns the customer's id, or null if the event is not about a row. */
    Long id() {
        Customer row = after != null ? after : before;
        return row == null ? null : row.id();
    }

    /** Returns the customer's new name, or null if the customer was deleted. */
    String name() {
        return after == null ? null : after.name();
    }
}
