package io.millrace.itest.programs;

import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TableJoined;

/** Writes the customer's name to each order, and again whenever one of them changes. An order is {@code CUSTOMER:ITEM}. */
public class OrderEnrichment implements Supplier<Topology> {

    @Override
    public Topology get() {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> orders = builder.table("orders", Consumed.with(Serdes.String(), Serdes.String()));
        KTable<String, String> customers = builder.table("customers", Consumed.with(Serdes.String(), Serdes.String()));
        orders.join(customers, order -> order.substring(0, order.indexOf(':')), (order, customer) -> customer + " buys " + order.substring(order.indexOf(':') + 1),
                        TableJoined.as("order-customer"))
                .toStream()
                .to("orders-enriched", Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }
}
