package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientClassesTest {

    @TempDir
    Path directory;

    private Path jar(String path, String entry) throws IOException {
        Path file = directory.resolve(path);
        Files.createDirectories(file.getParent());
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(file))) {
            jar.putNextEntry(new ZipEntry(entry));
        }
        return file;
    }

    private static List<Path> needed(Map<String, String> settings, String classPath) throws StartFailure {
        return ClientClasses.needed(settings, WorkerFileTest.kafkaOnly(classPath), List.of());
    }

    @Test
    void onlyThePluginThatHasTheClassIsAttachedWithAllItsJars() throws Exception {
        Path module = jar("plugins/iam/iam.jar", "cloud/Module.class");
        Path library = jar("plugins/iam/lib/sdk.jar", "cloud/Sdk.class");
        jar("plugins/other/other.jar", "other/Connector.class");
        assertThat(needed(
                        Map.of(
                                "plugin.path",
                                directory.resolve("plugins").toString(),
                                "sasl.jaas.config",
                                "cloud.Module required password=\"; no.Class required \";"),
                        null))
                .containsExactly(module, library);
    }

    @Test
    void theClassPathMayHaveWildcards() throws Exception {
        Path provider = jar("lib/provider.jar", "cloud/Provider.class");
        assertThat(needed(Map.of("security.providers", "cloud.Provider"), directory.resolve("lib") + "/*"))
                .containsExactly(provider);
    }

    @Test
    void classesOfKafkaAndOfTheJdkNeedNothing() throws Exception {
        assertThat(needed(
                        Map.of(
                                "sasl.jaas.config",
                                "com.sun.security.auth.module.Krb5LoginModule required;",
                                "sasl.login.callback.handler.class",
                                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"),
                        null))
                .isEmpty();
    }

    @Test
    void aMissingClassFailsTheStartAndSaysWhereItsJarBelongs() {
        assertThatThrownBy(() -> needed(Map.of("sasl.client.callback.handler.class", "cloud.Handler"), null))
                .hasMessageContainingAll("sasl.client.callback.handler.class", "cloud.Handler", "CLASSPATH");
    }
}
