package sample;

import io.micronaut.configuration.kafka.serde.JsonObjectSerde;
import io.micronaut.configuration.kafka.streams.ConfiguredStreamBuilder;
import io.micronaut.configuration.kafka.streams.InteractiveQueryService;
import io.micronaut.context.annotation.Factory;
import io.micronaut.context.annotation.Value;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.json.JsonObjectSerializer;
import io.micronaut.runtime.Micronaut;
import jakarta.inject.Singleton;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import sample.Payments.Payment;

@Factory
public class Totals {

    public static void main(String[] args) {
        Micronaut.run(Totals.class, args);
    }

    @Singleton
    KStream<String, String> totals(
            ConfiguredStreamBuilder builder,
            JsonObjectSerializer json,
            @Value("${payments.topic}") String topic,
            @Value("${payments.currency}") String currency) {
        var serde = new JsonObjectSerde<>(json, Payment.class);
        var totals = Payments.totals(builder.stream(topic, Consumed.with(Serdes.String(), serde)), serde, currency);
        totals.to(topic + "-totals", Produced.with(Serdes.String(), Serdes.String()));
        return totals;
    }

    @Controller("/totals")
    static class Queries {

        private final InteractiveQueryService queries;

        Queries(InteractiveQueryService queries) {
            this.queries = queries;
        }

        @Get("/{account}")
        String total(String account) {
            var store = queries.getQueryableStore(Payments.STORE, QueryableStoreTypes.keyValueStore());
            return String.valueOf(store.orElseThrow().get(account));
        }
    }
}
