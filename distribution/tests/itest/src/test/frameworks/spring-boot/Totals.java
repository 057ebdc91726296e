package sample;

import java.util.function.Function;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.stream.binder.kafka.streams.InteractiveQueryService;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.support.serializer.JsonSerde;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import sample.Payments.Payment;

@SpringBootApplication
@RestController
public class Totals {

    private final ObjectProvider<InteractiveQueryService> queries;

    Totals(ObjectProvider<InteractiveQueryService> queries) {
        this.queries = queries;
    }

    public static void main(String[] args) {
        SpringApplication.run(Totals.class, args);
    }

    @Bean
    public Function<KStream<String, Payment>, KStream<String, String>> sum(
            @Value("${payments.currency}") String currency) {
        return payments -> Payments.totals(payments, new JsonSerde<>(Payment.class), currency);
    }

    @GetMapping("/totals/{account}")
    String total(@PathVariable String account) {
        var store = queries.getObject().getQueryableStore(Payments.STORE, QueryableStoreTypes.keyValueStore());
        return String.valueOf(store.get(account));
    }
}
