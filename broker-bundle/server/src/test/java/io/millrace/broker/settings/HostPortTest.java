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
            PLAINTEXT://127.0.0.1:9092 | write 127.0.0.1:9092
            PLAINTEXT://:9092          | begins with a protocol
            0.0.0.0:9092               | no address to which clients can connect
            0:9092                     | no address to which clients can connect
            [::]:9092                  | no address to which clients can connect
            :::9092                    | no address to which clients can connect
            [0:0:0:0:0:0:0:0]:9092     | no address to which clients can connect
            224.0.0.1:9092             | no address to which clients can connect
            255.255.255.255:9092       | no address to which clients can connect
            300.1.1.1:9092             | is no address
            host one:9092              | has a space in it
            a:9092,b:9092              | write one HOST:PORT
            SSL://a:9092,SASL://b:9092 | write one HOST:PORT
            *:9092                     | is no address
            a..b:9092                  | is no address
            user@host:9092             | is no address
            host/path:9092             | is no address
            :9092                      | is no address
            host                       | is no address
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
