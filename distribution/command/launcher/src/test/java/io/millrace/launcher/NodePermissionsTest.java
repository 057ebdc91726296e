package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sticky directory stands for a volume of another owner: its mode is not changed either. */
class NodePermissionsTest {

    @TempDir
    private Path home;

    private Options options;

    @BeforeEach
    void letOthersEnter() throws IOException {
        Files.setAttribute(home, "unix:mode", 0755);
        options = Options.of(home).data(home.resolve("data"));
    }

    @Test
    void existingAndNewDirectoriesBecomePrivate() throws IOException {
        directory("data", 02775);
        Path disk = directory("disk", 0755);
        assertThat(NodePermissions.restrict(options, Map.of("log.dirs", disk + ", " + home.resolve("new/logs"))))
                .isEmpty();
        assertThat(mode("data")).isEqualTo("2700");
        assertThat(mode("disk")).isEqualTo("700");
        assertThat(mode("new/logs")).isEqualTo("700");
    }

    @Test
    void inAVolumeThatKeepsItsModeOnlyItsGroupCanReadTheContent() throws IOException {
        directory("data", 03777);
        directory("data/broker", 02775);
        assertThat(NodePermissions.restrict(options, Map.of())).isEmpty();
        assertThat(mode("data")).isEqualTo("3777");
        assertThat(mode("data/broker")).isEqualTo("2770");
        assertThat(mode("data/sql")).endsWith("0");
        assertThat(home.resolve("data/plugins")).doesNotExist();
    }

    @Test
    void aLogDirectoryThatStaysOpenIsAFindingUnlessItsParentIsClosed() throws IOException {
        Path disk = directory("mount/disk", 01777);
        directory("mount", 0755);
        Map<String, String> settings = Map.of("log.dirs", disk.toString());
        assertThat(NodePermissions.restrict(options, settings))
                .singleElement()
                .asString()
                .contains("mode 1777", "chmod o-rwx " + disk);
        directory("mount", 0750);
        assertThat(NodePermissions.restrict(options, settings)).isEmpty();
    }

    @Test
    void onlySecretsThatOthersCanReadAreRestricted() throws IOException {
        file("etc/connectors/a.JSON", "{\"database.password\": \"x\"}", 0644);
        file("etc/tls/ca.key", "-----BEGIN PRIVATE KEY-----", 0664);
        file("store.p12", "binary", 0644);
        file("users/ann", "x", 0644);
        file("etc/millrace.properties", "ssl.key=tls/node.key", 0644);
        file("etc/db.properties", "password=x", 0640);
        Map<String, String> settings =
                Map.of("listener.name.a.ssl.keystore.location", "../store.p12", "users.directory", "../users");
        assertThat(NodePermissions.restrict(options, settings)).isEmpty();
        for (String secret : new String[] {"etc/connectors/a.JSON", "etc/tls/ca.key", "store.p12", "users/ann"}) {
            assertThat(mode(secret)).as(secret).isEqualTo("600");
        }
        assertThat(mode("etc/millrace.properties")).isEqualTo("644");
        assertThat(mode("etc/db.properties")).isEqualTo("640");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.key.password = x",
                "{\"name\":\"a\",\"config\":{\"connection.password\":\"x\"}}",
                "sasl.jaas.config=Plain required username=\"a\" password=\"x\";",
                "\"source\": \"postgresql://app:x@db/shop\""
            })
    void aPasswordIsASecret(String line) {
        assertThat(NodePermissions.holdsSecret(line)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# password=x",
                "password=",
                "delegation.token.expiry.time.ms=1",
                "\"password\": \"${env:PASSWORD}\", \"token\": \"\"",
                "\"sasl.jaas.config\": \"Plain required password=\\\"${file:a:password}\\\";\"",
                "\"source\": \"postgresql://app:${file:db.properties:password}@db/shop\""
            })
    void aCommentOrAVariableIsNoSecret(String line) {
        assertThat(NodePermissions.holdsSecret(line)).isFalse();
    }

    private Path directory(String name, int mode) throws IOException {
        return Files.setAttribute(Files.createDirectories(home.resolve(name)), "unix:mode", mode);
    }

    private void file(String name, String content, int mode) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        Files.setAttribute(Files.writeString(home.resolve(name), content), "unix:mode", mode);
    }

    private String mode(String name) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(home.resolve(name), "unix:mode") & 07777);
    }
}
