package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkerFileTest {

    private static final String DISTRIBUTED = """
        group.id=shop
        config.storage.topic=configs
        offset.storage.topic=offsets
        status.storage.topic=status
        """;
    private static final String PROVIDER = """
        config.providers=vault
        config.providers.vault.class=org.apache.kafka.common.config.provider.FileConfigProvider
        """;

    @TempDir
    Path directory;

    static WorkerClassPath kafkaOnly(String classPath) throws StartFailure {
        try {
            Path kafka = Path.of(FileConfigProvider.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return WorkerClassPath.of(List.of(kafka), classPath);
        } catch (URISyntaxException e) {
            throw new AssertionError(e);
        }
    }

    private WorkerFile read(String text) throws IOException, StartFailure {
        return WorkerFile.read(Files.writeString(directory.resolve("worker.properties"), text), kafkaOnly(null));
    }

    @Test
    void missingSettingsGetAWorkersDefaults() throws Exception {
        assertThat(read(DISTRIBUTED).settings())
                .containsEntry("bootstrap.servers", "localhost:9092")
                .containsEntry("exactly.once.source.support", "disabled")
                .containsEntry("group.id", "shop")
                .doesNotContainKey("http.listen");
        assertThat(read(DISTRIBUTED + "exactly.once.source.support=enabled\n").settings())
                .containsEntry("exactly.once.source.support", "enabled");
    }

    @Test
    void restUsesTheWorkersListeners() throws Exception {
        assertThat(read(DISTRIBUTED + "listeners=HTTP://:8084\n").settings())
                .containsEntry("http.listen", "0.0.0.0:8084")
                .doesNotContainKeys("listeners", "http.encrypt", "rest.listeners");
        assertThat(read(DISTRIBUTED + "listeners=HTTPS://[::1]:8443\n").settings())
                .containsEntry("http.listen", "[::1]:8443")
                .containsEntry("http.encrypt", "true");
        String both = DISTRIBUTED + "listeners=https://127.0.0.1:8443, http://127.0.0.1:8084\n";
        assertThat(read(both).settings())
                .containsEntry("http.listen", "127.0.0.1:8084")
                .containsEntry("rest.listeners", "https://127.0.0.1:8443");
        assertThat(read(both + "rest.advertised.listener=HTTPS\n").settings())
                .containsEntry("http.listen", "127.0.0.1:8443")
                .containsEntry("http.encrypt", "true")
                .containsEntry("rest.listeners", "http://127.0.0.1:8084");
    }

    @Test
    void anInvalidListenerFailsTheStart() {
        assertThatThrownBy(() -> read(DISTRIBUTED + "listeners=http://:8083,ssl://:8443\n"))
                .hasMessageContaining("listeners has 'ssl://:8443'");
        assertThatThrownBy(() -> read(DISTRIBUTED + "rest.advertised.listener=https\n"))
                .hasMessageContaining("rest.advertised.listener=https");
    }

    @Test
    void anUnsupportedSecuritySettingFailsTheStart() throws Exception {
        for (String line : List.of(
                "authentication.method=BASIC",
                "rest.servlet.initializor.classes=a.B",
                "listeners.http.ssl.client.auth=required")) {
            WorkerFile file = read(DISTRIBUTED + line);
            assertThatThrownBy(() -> file.apply(new Configuration(Map.of())))
                    .hasMessageContaining(line.substring(0, line.indexOf('=')) + " is not supported");
        }
        Configuration configuration = new Configuration(Map.of());
        read(DISTRIBUTED + "authentication.method=NONE").apply(configuration);
        assertThat(configuration.warnings()).singleElement().asString().contains("authentication.method");
    }

    @Test
    void variablesAreReplacedInEverySetting() throws Exception {
        Path values = Files.writeString(directory.resolve("values"), "group=billing\nport=8443\n");
        assertThat(read(DISTRIBUTED + PROVIDER + """
            group.id=${vault:%1$s:group}
            config.storage.topic=${vault:%1$s:group}-configs
            listeners=https://:${vault:%1$s:port}
            ssl.key.password=a${b:c}
            """.formatted(values)).settings())
                .containsEntry("group.id", "billing")
                .containsEntry("config.storage.topic", "billing-configs")
                .containsEntry("http.listen", "0.0.0.0:8443")
                .containsEntry("ssl.key.password", "a${b:c}");
    }

    @Test
    void aVariableWithoutAValueFailsTheStart() throws Exception {
        Path values = Files.writeString(directory.resolve("values"), "group=billing\n");
        assertThatThrownBy(() -> read(DISTRIBUTED + PROVIDER + "group.id=${vault:" + values + ":grop}"))
                .hasMessageContainingAll("group.id", ":grop}", "no value");
        assertThatThrownBy(() -> read(DISTRIBUTED + "group.id=${env:GROUP}"))
                .hasMessageContaining("config.providers does not list env");
        assertThatThrownBy(
                        () -> read(DISTRIBUTED + "config.providers=x\nconfig.providers.x.class=a.B\ngroup.id=${x:y}"))
                .hasMessageContainingAll("a.B", "plugin.path");
        Path allowed = Files.createDirectory(directory.resolve("allowed"));
        assertThatThrownBy(() -> read(DISTRIBUTED + PROVIDER + "config.providers.vault.param.allowed.paths=" + allowed
                        + "\ngroup.id=${vault:" + values + ":group}"))
                .hasMessageContaining("no value");
    }

    @Test
    void aRejectedValueOfAVariableIsNotShown() throws Exception {
        Path values = Files.writeString(directory.resolve("values"), "secret=canary\n");
        WorkerFile file = read(DISTRIBUTED + PROVIDER + "session.timeout.ms=${vault:" + values + ":secret}");
        Configuration configuration = new Configuration(
                Map.of("session.timeout.ms", ConfigKey.parse("session.timeout.ms", "int | 1 | a limit")));
        assertThatThrownBy(() -> file.apply(configuration))
                .hasMessageContaining("session.timeout.ms=${vault:")
                .hasMessageNotContaining("canary");
    }

    @Test
    void systemPropertiesAreTakenFromKafkasOptions() {
        assertThat(WorkerEnvironment.systemProperties(" -Xmx1g  -Djava.security.auth.login.config==/etc/jaas -Dflag"))
                .isEqualTo(Map.of("java.security.auth.login.config", "=/etc/jaas", "flag", ""));
    }

    @Test
    void rejectsAnotherKindOfFileAndListsTheMissingSettings() {
        assertThatThrownBy(() -> read("bootstrap.servers=a:1\noffset.storage.file.filename=/tmp/o\n"))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("group.id, config.storage.topic, offset.storage.topic, status.storage.topic")
                .hasMessageContaining("etc/connectors");
        assertThatThrownBy(() -> WorkerFile.read(directory.resolve("absent"), kafkaOnly(null)))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("absent is not a file");
    }
}
