package io.millrace.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenAddressTest {

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, broker.example, 127.0.0.1:8083",
        "::1, broker.example, [0:0:0:0:0:0:0:1]:8083",
        "0.0.0.0, broker.example, broker.example:8083",
        "::, broker.example, broker.example:8083",
        "0.0.0.0, fd00::7, [fd00::7]:8083",
    })
    void aWildcardListenerPublishesTheAdvertisedHost(String bound, String host, String published) {
        assertThat(ListenAddress.text(new InetSocketAddress(InetAddress.ofLiteral(bound), 8083), host))
                .isEqualTo(published);
    }
}
