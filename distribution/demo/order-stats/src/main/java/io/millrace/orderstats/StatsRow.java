package io.millrace.orderstats;

import org.apache.kafka.streams.kstream.Windowed;

/** The value of an output record. The JDBC sink writes it as a row of the table {@code order_stats}. */
record StatsRow(
        long customerId, String customerName, String windowStart, String windowEnd, long orders, long amountCents) {

    /** The key of an output record, which is the row's primary key. */
    record Key(long customerId, String windowStart) {

        static Key of(Windowed<Long> customer) {
            return new Key(customer.key(), customer.window().startTime().toString());
        }
    }

    static StatsRow of(Windowed<Long> customer, Totals totals) {
        return new StatsRow(
                customer.key(),
                totals.customerName(),
                customer.window().startTime().toString(),
                customer.window().endTime().toString(),
                totals.orders(),
                totals.amountCents());
    }
}
