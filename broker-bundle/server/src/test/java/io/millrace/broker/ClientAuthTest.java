package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks plain {@code ssl.client.auth=required} on the data directories of each release. */
class ClientAuthTest {

    private static final String OWN_SETTING = "listener.name.sasl_ssl.ssl.client.auth";

    private static Map<String, String> certificate;

    @TempDir
    private Path data;

    @BeforeAll
    static void sign(@TempDir Path keys) throws Exception {
        certificate = new TestCertificateAuthority(keys.resolve("ca")).sign("node", "Millrace node");
    }

    @Test
    void aSaslListenerRequiresCertificatesAtEveryStart() {
        assertThat(startRequiresCertificates(Map.of())).isTrue();
        assertThat(startRequiresCertificates(Map.of())).isTrue();
        assertThat(startRequiresCertificates(Map.of(OWN_SETTING, "none"))).isFalse();
        assertThat(startRequiresCertificates(Map.of())).isTrue();
    }

    @Test
    void aDirectoryThatRanWithExemptSaslListenersKeepsThemUntilTheSettingsDecide() throws IOException {
        Files.createFile(data.resolve("secured"));
        assertThat(startRequiresCertificates(Map.of())).isFalse();
        assertThat(startRequiresCertificates(Map.of())).isFalse();
        assertThat(startRequiresCertificates(Map.of(OWN_SETTING, "required"))).isTrue();
        assertThat(startRequiresCertificates(Map.of())).isTrue();
    }

    @Test
    void aDirectoryThatNeverNeededTheExemptionLosesIt() throws IOException {
        Files.createFile(data.resolve("secured"));
        assertThat(startRequiresCertificates(Map.of("ssl.client.auth", "none"))).isFalse();
        assertThat(startRequiresCertificates(Map.of())).isTrue();
    }

    @Test
    void anSslListenerIsNeverExempt() throws IOException {
        Files.createFile(data.resolve("secured"));
        assertThat(startRequiresCertificates(Map.of("listen.protocol", "SSL"))).isTrue();
    }

    private boolean startRequiresCertificates(Map<String, String> overrides) {
        Map<String, String> settings = new HashMap<>(certificate);
        settings.putAll(Map.of("listen", "127.0.0.1:0", "listen.protocol", "SASL_SSL", "ssl.client.auth", "required"));
        settings.putAll(overrides);
        BrokerConfig config = BrokerConfig.with(data, settings);
        ClientListener listener = ClientListener.all(config).getFirst();
        return new Security(config, ClientListener.all(config), () -> null)
                .listenerSecurity(listener, () -> "")
                .tls()
                .engine()
                .getNeedClientAuth();
    }
}
