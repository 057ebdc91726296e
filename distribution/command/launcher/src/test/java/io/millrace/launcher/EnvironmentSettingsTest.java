package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentSettingsTest {

    @TempDir
    private Path directory;

    private static Configuration configuration(Map<String, String> environment) throws StartFailure {
        Map<String, ConfigKey> declared = new HashMap<>();
        Map.of(
                        "log.retention.ms", "long | 1 | retention",
                        "ssl.key.password", "password | | password",
                        "audit.file", "path | | a setting whose name ends like the suffix",
                        "listener.name.*", "string | | per listener")
                .forEach((name, declaration) -> declared.put(name, ConfigKey.parse(name, declaration)));
        Configuration configuration = new Configuration(declared);
        EnvironmentSettings.apply(environment, declared.keySet(), configuration);
        return configuration;
    }

    private static Map<String, String> settings(Map<String, String> environment) throws StartFailure {
        Configuration configuration = configuration(environment);
        Map<String, String> given = new HashMap<>(configuration.values());
        given.keySet().retainAll(configuration.given());
        return given;
    }

    @Test
    void variablesSetDeclaredSettingsAndMembersOfFamilies() throws StartFailure {
        assertThat(settings(Map.of(
                        "MILLRACE_LOG_RETENTION_MS", "2s",
                        "MILLRACE_AUDIT_FILE", "audit.log",
                        "MILLRACE_LISTENER_NAME_SASL__SSL_SSL_CLIENT_AUTH", "required",
                        "MILLRACE_SSL_KEY_PASSWORD", "",
                        "MILLRACE_OPTS", "-Xmx2g",
                        "PATH", "/bin")))
                .isEqualTo(Map.of(
                        "log.retention.ms", "2000",
                        "audit.file", "audit.log",
                        "listener.name.sasl_ssl.ssl.client.auth", "required"));
    }

    @Test
    void aSecretComesFromAFile() throws IOException, StartFailure {
        String file = Files.writeString(directory.resolve("secret"), "tea\n").toString();
        assertThat(settings(Map.of("MILLRACE_SSL_KEY_PASSWORD_FILE", file)))
                .isEqualTo(Map.of("ssl.key.password", "tea"));
        assertThatThrownBy(() ->
                        settings(Map.of("MILLRACE_SSL_KEY_PASSWORD_FILE", file, "MILLRACE_SSL_KEY_PASSWORD", "pot")))
                .hasMessageContaining("set only one");
        assertThatThrownBy(() -> settings(Map.of("MILLRACE_SSL_KEY_PASSWORD_FILE", file + ".missing")))
                .hasMessageContaining("MILLRACE_SSL_KEY_PASSWORD_FILE: cannot read");
    }

    @Test
    void anInvalidValueOfASettingIsRejectedByName() {
        assertThatThrownBy(() -> settings(Map.of("MILLRACE_LOG_RETENTION_MS", "soon")))
                .hasMessageContaining("MILLRACE_LOG_RETENTION_MS: log.retention.ms=soon");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DB_PASSWORD", "DB_PASSWORD_FILE", "VERSION", "PORT", "FILE", "", "_"})
    void anUnknownVariableIsNamedInAWarningWithoutItsValue(String suffix) throws StartFailure {
        Configuration configuration = configuration(Map.of("MILLRACE_" + suffix, "hunter2"));
        assertThat(configuration.given()).isEmpty();
        assertThat(configuration.warnings())
                .singleElement(STRING)
                .contains("MILLRACE_" + suffix + " is not a setting and is ignored")
                .doesNotContain("hunter2");
    }

    @Test
    void theWarningAboutAMisspelledVariableNamesTheClosestSetting() throws StartFailure {
        assertThat(configuration(Map.of("MILLRACE_LOG_RETENSION_MS", "1")).warnings())
                .singleElement(STRING)
                .endsWith("the closest setting is MILLRACE_LOG_RETENTION_MS");
    }

    @Test
    void theServiceLinksOfKubernetesAreSkipped() throws StartFailure {
        Map<String, String> environment = new HashMap<>(Map.of("MILLRACE_LOG_RETENTION_MS", "5"));
        for (String service : new String[] {"MILLRACE", "MILLRACE_LOG"}) {
            environment.put(service + "_SERVICE_HOST", "192.0.2.1");
            environment.put(service + "_SERVICE_PORT", "9092");
            environment.put(service + "_SERVICE_PORT_KAFKA", "9092");
            environment.put(service + "_PORT", "tcp://192.0.2.1:9092");
            environment.put(service + "_PORT_9092_TCP", "tcp://192.0.2.1:9092");
            environment.put(service + "_PORT_9092_TCP_ADDR", "192.0.2.1");
        }
        assertThat(settings(environment)).isEqualTo(Map.of("log.retention.ms", "5"));
        assertThat(configuration(environment).warnings()).isEmpty();
    }
}
