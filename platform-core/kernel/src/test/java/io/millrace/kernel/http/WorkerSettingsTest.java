package io.millrace.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validation of a worker's REST settings. {@code WorkerFileIT} tests them on real nodes. */
class WorkerSettingsTest {

    private static final String PREFIX = "listeners.https.";

    @TempDir
    Path directory;

    private JaasLogin login(String jaas) throws Exception {
        Path file = Files.writeString(directory.resolve("jaas.conf"), jaas);
        return new JaasLogin(
                Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri())),
                getClass().getClassLoader());
    }

    @Test
    void aJaasFileThatCannotCheckPasswordsFailsTheStart() {
        assertThatThrownBy(() -> login("KafkaClient { a.Module required; };")).hasMessageContaining("KafkaConnect");
        assertThatThrownBy(() -> login("KafkaConnect { a.PropertyFileLoginModule required file=\"/absent\"; };"))
                .hasMessageContaining("file=/absent");
    }

    @Test
    void aFailingLoginModuleRejectsEveryRequest() throws Exception {
        JaasLogin login = login("KafkaConnect { a.Module required; };");
        for (String authorization : List.of("Basic YTpi", "Basic YQ==", "Basic !", "Bearer x", "")) {
            assertThat(login.accepts(authorization)).as(authorization).isFalse();
        }
    }

    @Test
    void tlsSettingsThatCannotBeHonouredAreNamed() {
        assertThatThrownBy(() -> WorkerTls.of(Map.of(PREFIX + "ssl.clientauth", "required"), PREFIX))
                .hasMessageContaining(PREFIX + "ssl.clientauth");
        assertThatThrownBy(() -> WorkerTls.of(Map.of(PREFIX + "ssl.client.auth", "true"), PREFIX))
                .hasMessageContaining(PREFIX + "ssl.client.auth=true");
    }

    @Test
    void tlsSettingsWithoutThePrefixCountOnlyIfNoneHasIt() {
        assertThatThrownBy(() -> WorkerTls.of(Map.of("ssl.keystore.location", "/absent"), PREFIX))
                .hasMessageStartingWith("ssl.keystore.location=/absent");
        assertThatThrownBy(() -> WorkerTls.of(
                        Map.of("ssl.keystore.location", "/absent", PREFIX + "ssl.client.auth", "none"), PREFIX))
                .hasMessageContaining("has no certificate");
    }

    @Test
    void responseHeadersAreReadAsKafkaConnectReadsThem() throws IOException {
        Headers headers = new Headers();
        new ResponseHeaders("add X-XSS-Protection: 1; mode=block, \"set Cache-Control: no-cache, no-store\","
                        + " setDate Expires: 86400000")
                .addTo(headers, Instant.EPOCH);
        assertThat(headers.getFirst("X-XSS-Protection")).isEqualTo("1; mode=block");
        assertThat(headers.getFirst("Cache-Control")).isEqualTo("no-cache, no-store");
        assertThat(headers.getFirst("Expires")).isEqualTo("Fri, 02 Jan 1970 00:00:00 GMT");
        assertThatThrownBy(() -> new ResponseHeaders("X-Frame-Options: DENY")).hasMessageContaining("X-Frame-Options");
    }
}
