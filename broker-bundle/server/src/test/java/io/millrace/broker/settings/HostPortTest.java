package io.millrace.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {

    @ParameterizedTest
    @ValueSource(strings = {"broker.example:9092", "my_broker-1:1", "localhost:65535", "192.0.2.7:9092", "[2001:db8::1]:9092", "bücher.example:9092", "host.example.:9092"})
    void clientsAreToldWhatTheyCanConnectTo(String text) {
        assertThat(HostPort.parseAdvertised("advertised.listen", text)).hasToString(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PLAINTEXT://127.0.0.1:9092 | use 127.0.0.1:9092
            PLAINTEXT://:9092          | starts with a protocol
            0.0.0.0:9092               | not an address that clients can connect to
            0:9092                     | not an address that clients can connect to
            [::]:9092                  | not an address that clients can connect to
            :::9092                    | not an address that clients can connect to
            [0:0:0:0:0:0:0:0]:9092     | not an address that clients can connect to
            224.0.0.1:9092             | not an address that clients can connect to
            255.255.255.255:9092       | not an address that clients can connect to
            300.1.1.1:9092             | is not an address
            host one:9092              | contains a space
            a:9092,b:9092              | use one HOST:PORT
            SSL://a:9092,SASL://b:9092 | use one HOST:PORT
            *:9092                     | is not an address
            a..b:9092                  | is not an address
            user@host:9092             | is not an address
            host/path:9092             | is not an address
            :9092                      | is not an address
            host                       | is not an address
            host:                      | has no port
            host:x                     | has no port
            host:-1                    | has no port
            host:+1                    | has no port
            host:65536                 | has no port
            host:99999999999           | has no port
            host:0                     | has port 0""")
    void whatNoClientCanUseIsRefusedWithTheMend(String text, String said) {
        assertThatThrownBy(() -> HostPort.parseAdvertised("advertised.listen", text)).isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("advertised.listen=" + text + " ").hasMessageContaining(said).hasMessageNotContaining("\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:9092", "[::]:9092", "127.0.0.1:0"})
    void allAddressesAndAnyPortCanBeListenedOn(String text) {
        assertThat(HostPort.parse("listen", text)).hasToString(text);
    }
}
