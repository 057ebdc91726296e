package io.millrace.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck.Finding;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks configurations only and binds no socket. */
class OpenNetworkTest {

    private static boolean isBeyond(String listen) {
        return OpenNetwork.isBeyond(ListenAddress.parse("http.listen", listen).socketAddresses());
    }

    @Test
    void onlyLoopbackAddressesAreThisMachineAlone() {
        assertThat(isBeyond("localhost:8083")).isFalse();
        assertThat(isBeyond("127.0.0.7:8083")).isFalse();
        assertThat(isBeyond("[::1]:8083")).isFalse();
        assertThat(isBeyond("0.0.0.0:8083")).isTrue();
        assertThat(isBeyond(":8083")).isTrue();
    }

    @Test
    void aNewNodeIsNotOpenToTheNetworkUnlessThatIsAllowed() throws IOException {
        assertThatThrownBy(() -> OpenNetwork.of("0.0.0.0:8083", false, false)).isInstanceOf(IOException.class)
                .hasMessageContainingAll("http.listen=0.0.0.0:8083", "millrace secure", "allow.anonymous=true");
        assertThat(OpenNetwork.of("0.0.0.0:8083", true, false).findings()).isEmpty();
    }

    @Test
    void oneThatWasSoBeforeGoesOnAndSaysIt() throws IOException {
        assertThat(OpenNetwork.of("0.0.0.0:8083", false, true).findings()).singleElement().extracting(Finding::detail).asString().contains("without authentication");
    }
}
