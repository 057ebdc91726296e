package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.StreamsConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionSettingsTest {

    private static Settings settings(Map<String, String> config) throws Exception {
        return Settings.of("job", config, "localhost:1", Path.of("state"));
    }

    /** Kafka accepts each of these settings without transactions. Its own classes check the result. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        max.poll.records=10                                   | 300100
        acks=1                                                | 300100
        producer.acks=0 retries=0 enable.idempotence=false    | 300100
        max.in.flight.requests.per.connection=10              | 300100
        commit.interval.ms=30000                              | 330000
        consumer.max.poll.interval.ms=600000                  | 600100
        max.poll.interval.ms=2147483647                       | 900000
        commit.interval.ms=30000 transaction.timeout.ms=45000 | 45000
        producer.transaction.timeout.ms=5000                  | 5000
        """)
    void aTransactionMayTakeAsLongAsAPollUnlessTheJobSaysOtherwise(String line, int timeout) throws Exception {
        Map<String, String> config = new HashMap<>();
        for (String setting : line.split(" ", -1)) {
            config.put(setting.split("=", -1)[0], setting.split("=", -1)[1]);
        }

        Map<String, Object> producer =
                new StreamsConfig(settings(config).forTransactions(900_000)).getProducerConfigs("client");
        producer.put("transactional.id", "id");
        producer.put("key.serializer", ByteArraySerializer.class);
        producer.put("value.serializer", ByteArraySerializer.class);

        assertThat(new ProducerConfig(producer).getInt("transaction.timeout.ms"))
                .isEqualTo(timeout);
    }

    @Test
    void thePlanNamesWhatIsReplaced() throws Exception {
        assertThat(ProgramSettings.ofMain(settings(Map.of()), Map.of("acks", "1", "retries", 3))
                        .describeIgnored())
                .isEqualTo("Replaced: transactions need {producer.acks=all}\n");
    }

    @Test
    void onlyKafkasOwnSecuritySettingsAreTakenFromAProgram() throws Exception {
        Map<String, Object> own = Map.of("security.protocol", "SSL", "security.level", "high");

        assertThat(ProgramSettings.ofMain(settings(Map.of()), own).effective().values())
                .containsEntry("security.level", "high")
                .doesNotContainKey("security.protocol");
    }
}
