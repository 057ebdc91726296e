package sample;

import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;

/** The topology of all the programs: the running total of each account's payments. */
public final class Payments {

    public static final String STORE = "totals";

    private Payments() {}

    public record Payment(String account, long cents) {}

    /** @param serde the framework's own JSON serde */
    public static KStream<String, String> totals(
            KStream<String, Payment> payments, Serde<Payment> serde, String currency) {
        return payments.filter((id, payment) -> payment.cents() > 0)
                .groupBy((id, payment) -> payment.account(), Grouped.with("accounts", Serdes.String(), serde))
                .aggregate(
                        () -> 0L,
                        (account, payment, total) -> total + payment.cents(),
                        Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as(STORE)
                                .withKeySerde(Serdes.String())
                                .withValueSerde(Serdes.Long())
                                .withCachingDisabled())
                .toStream()
                .mapValues(total -> total + " " + currency);
    }
}
