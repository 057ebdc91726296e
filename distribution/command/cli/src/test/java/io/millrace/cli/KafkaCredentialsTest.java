package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaCredentialsTest {

    private static KafkaCredentials.Listener listener(boolean isEncrypted, String... mechanisms) {
        return new KafkaCredentials.Listener(new Address("broker", 9093), isEncrypted, List.of(mechanisms));
    }

    @Test
    void kafkaReadsBackAnyPassword(@TempDir Path directory) throws IOException {
        Path ca = Files.writeString(directory.resolve("ca.crt"), "\ufeffcertificate", StandardCharsets.UTF_16LE);
        String password = "a:b \"c\" \\n \\ ; tokenauth=\"true\" \u00e4\n";
        Map<String, String> settings = new KafkaCredentials("ann:" + password, ca.toString())
                .settings(listener(true, "PLAIN", "SCRAM-SHA-512"));
        assertThat(settings)
                .containsEntry("security.protocol", "SASL_SSL")
                .containsEntry("sasl.mechanism", "SCRAM-SHA-512")
                .containsEntry("ssl.truststore.certificates", "certificate");
        JaasContext parsed = JaasContext.loadClientContext(
                Map.of("sasl.jaas.config", new Password(settings.get("sasl.jaas.config"))));
        assertThat(parsed.configurationEntries().getFirst().getOptions())
                .isEqualTo(Map.of("username", "ann", "password", password));
    }

    @Test
    void rejectsAnUnencryptedListenerWithACaOrWithPlain() {
        assertThatThrownBy(
                        () -> new KafkaCredentials("ann:secret", "ca.crt").settings(listener(false, "SCRAM-SHA-512")))
                .hasMessageContaining("not encrypted");
        assertThatThrownBy(() -> new KafkaCredentials("ann:secret", null).settings(listener(false, "PLAIN")))
                .hasMessageContaining("--client-config");
    }

    @Test
    void anUnsecuredListenerGetsNoCredentials() throws IOException {
        assertThat(new KafkaCredentials("ann:secret", null).settings(listener(false)))
                .isEqualTo(Map.of("security.protocol", "PLAINTEXT"));
    }

    @Test
    void reportsMissingCredentials() {
        assertThatThrownBy(() -> new KafkaCredentials(null, null).settings(listener(true, "PLAIN")))
                .hasMessageContaining("--user NAME:PASSWORD");
    }
}
