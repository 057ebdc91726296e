package io.millrace.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceSettingsTest {

    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final String LOGIN = SCRAM + "username=\"ann\" password=\"s3cret\";";

    private static Map<String, String> with(String name, String value) {
        Map<String, String> settings = new HashMap<>(
                Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "SCRAM-SHA-512", "sasl.jaas.config", LOGIN));
        settings.put(name, value);
        return settings;
    }

    private static void assertRejected(String name, String value) {
        assertThatThrownBy(() -> SourceSettings.check(with(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(name)
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void acceptsLoginsInEveryQuotingAndNeverShowsThem() {
        for (String login : List.of(
                LOGIN,
                SCRAM + "\n  username='ann'\n  password='s3cret\";' ;",
                SCRAM + "username=ann password=\"s3cret\\\"; x\" tokenauth=\"true\";")) {
            Map<String, String> settings = with("sasl.jaas.config", login);
            SourceSettings.check(settings);
            assertThat(SourceSettings.redacted(settings))
                    .containsEntry("sasl.jaas.config", "[hidden]")
                    .containsEntry("sasl.mechanism", "SCRAM-SHA-512");
        }
    }

    @Test
    void neverQuotesTheRestOfAWrappedLine() {
        assertThatThrownBy(() -> SourceSettings.check(with("\"s3cret\";", "")))
                .hasMessageContaining("backslash")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void rejectsClassesAndFilesByName() {
        for (String name : List.of(
                "ssl.truststore.location",
                "config.providers",
                "metric.reporters",
                "sasl.login.callback.handler.class",
                "ssl.engine.factory.class",
                "bootstrap.servers")) {
            assertRejected(name, "s3cret");
        }
    }

    @Test
    void rejectsEveryOtherLoginModule() {
        assertRejected("sasl.jaas.config", "com.example.Module required username=\"ann\" password=\"s3cret\";");
        assertRejected("sasl.jaas.config", LOGIN + " com.example.Module required;");
        assertRejected("sasl.jaas.config", SCRAM + "username=\"ann\" password=\"s3cret\n; com.example.Module \";");
        assertRejected("sasl.mechanism", "GSSAPI");
    }

    @Test
    void rejectsSettingsThatTheProtocolWouldIgnore() {
        assertRejected("security.protocol", "SSL");
        assertRejected("security.protocol", "TLS");
        assertRejected("ssl.keystore.type", "JKS");
    }
}
