package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecuredMarkerTest {

    @TempDir
    private Path data;

    private void start(String key, String value) {
        BrokerServer.start(BrokerConfig.with(data.resolve("broker"), Map.of("listen", "127.0.0.1:0", key, value)))
                .close();
    }

    @Test
    void aSecuredDataDirectoryStartsUnsecuredOnlyOnRequest() {
        start("listen.protocol", "SASL_PLAINTEXT");
        assertThatThrownBy(() -> start("allow.anonymous", "true"))
                .hasMessageContainingAll(data.toString(), "was secured", "--etc", "allow.security.downgrade=true");
        start("allow.security.downgrade", "true");
        assertThatCode(() -> start("listen.protocol", "PLAINTEXT")).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"run/rest.secret", "first-users.properties"})
    void aDirectorySecuredByAnEarlierReleaseOrSinceItsLastStartDoesNotStartUnsecured(String file) throws IOException {
        Files.createDirectories(data.resolve("run"));
        Files.createFile(data.resolve(file));
        assertThatThrownBy(() -> start("listen.protocol", "PLAINTEXT")).hasMessageContaining("was secured");
    }
}
