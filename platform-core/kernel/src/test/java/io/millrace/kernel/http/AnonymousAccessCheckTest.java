package io.millrace.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck.Finding;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks configurations only and binds no socket. */
class AnonymousAccessCheckTest {

    private static boolean isRemotelyReachable(String listen) {
        return AnonymousAccessCheck.isRemotelyReachable(
                ListenAddress.parse("http.listen", listen).socketAddresses());
    }

    @Test
    void onlyLoopbackAddressesAreLocal() {
        assertThat(isRemotelyReachable("localhost:8083")).isFalse();
        assertThat(isRemotelyReachable("127.0.0.7:8083")).isFalse();
        assertThat(isRemotelyReachable("[::1]:8083")).isFalse();
        assertThat(isRemotelyReachable("0.0.0.0:8083")).isTrue();
        assertThat(isRemotelyReachable(":8083")).isTrue();
    }

    @Test
    void aNewNodeRejectsAnonymousRemoteAccessUnlessAllowed() throws IOException {
        assertThatThrownBy(() -> AnonymousAccessCheck.of("0.0.0.0:8083", false, false))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("http.listen=0.0.0.0:8083", "millrace secure", "allow.anonymous=true");
        assertThat(AnonymousAccessCheck.of("0.0.0.0:8083", true, false).findings())
                .isEmpty();
    }

    @Test
    void anExistingNodeStartsAndReportsTheProblem() throws IOException {
        assertThat(AnonymousAccessCheck.of("0.0.0.0:8083", false, true).findings())
                .singleElement()
                .extracting(Finding::detail)
                .asString()
                .contains("without authentication");
    }
}
