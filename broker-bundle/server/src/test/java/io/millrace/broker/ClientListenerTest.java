package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.settings.HostPort;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how listeners are derived from the configuration. Opens no sockets. */
class ClientListenerTest {

    /** @param settings {@code name=value} pairs, separated by spaces */
    private static BrokerConfig config(String settings) {
        Map<String, String> values = new HashMap<>();
        for (String setting : settings.split(" ")) {
            values.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        return BrokerConfig.with(Path.of("nowhere"), values);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "listen=127.0.0.1:9092 > PLAINTEXT://127.0.0.1:9092 PLAINTEXT",
                "listen=0.0.0.0:9092 listen.protocol=SASL_SSL > SASL_SSL://0.0.0.0:9092 SASL_SSL",
                "listen=0.0.0.0:9092 allow.anonymous=true > PLAINTEXT://0.0.0.0:9092 PLAINTEXT",
                "listen=0.0.0.0:9092 insecure.allow=true > PLAINTEXT://0.0.0.0:9092 PLAINTEXT",
                "listeners=INTERNAL://127.0.0.1:9092,PUBLIC://0.0.0.0:9093"
                        + " listener.security.protocol.map=INTERNAL:PLAINTEXT,PUBLIC:SASL_SSL > INTERNAL://127.0.0.1:9092"
                        + " PLAINTEXT, PUBLIC://0.0.0.0:9093 SASL_SSL",
                "listeners=SASL_SSL://:9092,CONTROLLER://:9093 > SASL_SSL://0.0.0.0:9092 SASL_SSL",
                "listeners=SSL://0.0.0.0:9092 ssl.client.auth=required > SSL://0.0.0.0:9092 SSL",
                "listeners=SSL://0.0.0.0:9092 listener.name.ssl.ssl.client.auth=required > SSL://0.0.0.0:9092 SSL"
            })
    void listenersAreParsedAsInKafka(String settings, String expected) {
        assertThat(ClientListener.all(config(settings)).stream()
                        .map(listener -> listener + " " + listener.protocol().name))
                .containsExactly(expected.split(", "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "advertised.listeners=PLAINTEXT://kafka:19092 > kafka:19092",
                "advertised.listeners=plaintext://kafka:19092,CONTROLLER://kafka:9093 listen=127.0.0.1:9092 >"
                        + " kafka:19092",
                "advertised.listeners=SASL_SSL://kafka:19092 listen.protocol=SASL_SSL > kafka:19092",
                "advertised.listeners=PLAINTEXT://kafka:19092 advertised.listen=own:9092 > own:9092",
                "advertised.listeners=PUBLIC://kafka:19092 > nothing"
            })
    void advertisedListenersApplyEvenIfListenersIsNotSet(String settings, String expected) {
        assertThat(ClientListener.all(config(settings))
                        .getFirst()
                        .advertised()
                        .map(HostPort::toString)
                        .orElse("nothing"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "listen.protocol=SSL ssl.client.auth=required > required",
                "listen.protocol=SASL_SSL > none",
                "listen.protocol=SASL_SSL ssl.client.auth=required > required",
                "listen.protocol=SASL_SSL ssl.client.auth=requested > requested",
                "listen.protocol=SASL_SSL ssl.client.auth=required listener.name.sasl_ssl.ssl.client.auth=none > none",
                "listen.protocol=SASL_SSL listener.name.sasl_ssl.ssl.client.auth=required > required"
            })
    void aListenerRequestsCertificatesByItsOwnSettingOrElseByTheNodes(String settings, String expected) {
        BrokerConfig config = config(settings);
        assertThat(ClientAuth.of(config, ClientListener.all(config).getFirst())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "listen=0.0.0.0:9092 > accepts connections from other machines without encryption and authentication",
                "listeners=PLAINTEXT://:9092 > accepts connections from other machines without encryption and"
                        + " authentication",
                "listeners=SSL://0.0.0.0:9092 > accepts connections from other machines",
                "listeners=PLAINTEXT://127.0.0.1:9092,SSL://192.0.2.1:9093 ssl.client.auth=requested >"
                        + " SSL://192.0.2.1:9093 accepts connections from other machines",
                "listeners=PUBLIC://127.0.0.1:9092 > add PUBLIC:SASL_SSL",
                "listeners=PUBLIC://127.0.0.1:9092 listener.security.protocol.map=PUBLIC:TLS > is not NAME:PROTOCOL",
                "listeners=127.0.0.1:9092 > is not a listener; use NAME://HOST:PORT",
                "listeners=SSL://127.0.0.1:1,ssl://127.0.0.1:2 > contains SSL twice",
                "listeners=CONTROLLER://127.0.0.1:9093 > has no client listener",
                "listeners=PLAINTEXT://127.0.0.1:9092 advertised.listeners=PUBLIC://kafka:9092 > names PUBLIC, which"
                        + " is not in listeners",
                "listeners=PLAINTEXT://127.0.0.1:9092 listen=127.0.0.1:9092 > are both set; remove one of them",
                "listeners=PLAINTEXT://127.0.0.1:9092 listen.protocol=SASL_SSL > listen.protocol applies only to"
                        + " listen",
                "listen=127.0.0.1:9092 listen.protocol=TLS > is not a security protocol",
                "listeners=SSL://127.0.0.1:9092 listener.name.public.ssl.client.auth=required > no listener has that"
                        + " name; the listeners are ssl",
                "listeners=SSL://127.0.0.1:9092 listener.name.ssl.ssl.cleint.auth=required >"
                        + " listener.name.ssl.ssl.cleint.auth has no effect",
                "listeners=SASL_SSL://127.0.0.1:9092 listener.name.sasl_ssl.plain.sasl.jaas.config=x > add them with"
                        + " 'millrace user add NAME'"
            })
    void invalidListenersAreRejectedWithTheFix(String settings, String message) {
        assertThatThrownBy(() -> ClientListener.all(config(settings)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(message);
    }
}
