package sample;

import io.quarkus.kafka.client.serialization.ObjectMapperSerde;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import sample.Payments.Payment;

@ApplicationScoped
@Path("/totals")
public class Totals {

    @Inject
    Instance<KafkaStreams> streams;

    @Produces
    static Topology topology(
            @ConfigProperty(name = "payments.topic") String topic,
            @ConfigProperty(name = "payments.currency") String currency) {
        var serde = new ObjectMapperSerde<>(Payment.class);
        var builder = new StreamsBuilder();
        Payments.totals(builder.stream(topic, Consumed.with(Serdes.String(), serde)), serde, currency)
                .to(topic + "-totals", Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }

    @GET
    @Path("{account}")
    public String total(String account) {
        var store = StoreQueryParameters.fromNameAndType(Payments.STORE, QueryableStoreTypes.keyValueStore());
        return String.valueOf(streams.get().store(store).get(account));
    }
}
