package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.api.text.TextFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecureTest {

    @TempDir
    private Path directory;

    private final PrintStream standardOut = System.out;
    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @BeforeEach
    void captureOutput() {
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        System.setErr(System.out);
    }

    @AfterEach
    void restore() {
        System.setOut(standardOut);
        System.setErr(standardError);
    }

    private int secure(String... more) {
        output.reset();
        String[] line = new String[5 + more.length];
        System.arraycopy(
                new String[] {
                    "secure",
                    "--data",
                    directory.resolve("data").toString(),
                    "--etc",
                    directory.resolve("etc").toString()
                },
                0,
                line,
                0,
                5);
        System.arraycopy(more, 0, line, 5, more.length);
        return Main.run(line);
    }

    private List<? extends Certificate> certificates(String file) throws Exception {
        try (InputStream in = Files.newInputStream(directory.resolve("etc/tls").resolve(file))) {
            return List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(in));
        }
    }

    @Test
    void securesANodeOnceAndRenewsItsCertificate() throws Exception {
        Path settings = directory.resolve("etc/millrace.properties");
        Files.createDirectories(settings.getParent());
        Files.writeString(settings, "num.partitions=3");
        assertThat(secure("--host", "kafka.example.org")).isZero();
        assertThat(TextFile.read(settings).properties())
                .containsAllEntriesOf(
                        Map.of("num.partitions", "3", "listen.protocol", "SASL_SSL", "super.users", "User:admin"));

        X509Certificate node = (X509Certificate) certificates("node.crt").getFirst();
        node.verify(certificates("ca.crt").getFirst().getPublicKey());
        assertThat(node.getSubjectAlternativeNames().toString())
                .contains("localhost", "127.0.0.1", "kafka.example.org");
        String password = output.toString(StandardCharsets.UTF_8).replaceAll("(?s).*has the password (\\S+).*", "$1");
        assertThat(Files.readString(directory.resolve("etc/tls/admin.properties")))
                .contains("password=\"" + password + "\"");
        assertThat(Files.readString(directory.resolve("data/first-users.properties")))
                .doesNotContain(password);
        for (String secret : List.of(
                "etc/tls/ca.key", "etc/tls/node.key", "etc/tls/admin.properties", "data/first-users.properties")) {
            assertThat(Files.getPosixFilePermissions(directory.resolve(secret)))
                    .as(secret)
                    .hasSize(2);
        }

        assertThat(secure()).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("already configures client connections", "--renew", "millrace user add");
        Certificate ca = certificates("ca.crt").getFirst();
        assertThat(secure("--renew")).isZero();
        assertThat(certificates("ca.crt").getFirst()).isEqualTo(ca);
        X509Certificate renewed = (X509Certificate) certificates("node.crt").getFirst();
        assertThat(renewed).isNotEqualTo(node);
        assertThat(renewed.getSubjectAlternativeNames().toString())
                .as("names of the previous certificate")
                .contains("kafka.example.org");
        certificates("node.crt").getFirst().verify(ca.getPublicKey());
    }

    @Test
    void theNodesFilesGetTheOwnerOfItsDataDirectory() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can change a file's owner");
        UserPrincipal service =
                directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.setOwner(data, service);
        assertThat(secure()).isZero();
        assertThat(secure("--renew")).isZero();
        assertThat(Files.getOwner(data.resolve("first-users.properties"))).isEqualTo(service);
        assertThat(Files.getOwner(directory.resolve("etc/tls/node.key"))).isEqualTo(service);
        assertThat(Files.getOwner(directory.resolve("etc/tls/ca.key")))
                .as("owner of the CA key")
                .isNotEqualTo(service);
    }

    @Test
    void anAdditionalNodeGetsACertificateButNotTheCaKey() throws Exception {
        Path out = directory.resolve("node-b");
        assertThat(secure("--node", "b.example.org", "--out", out.toString())).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("run 'millrace secure --node NAME' first");
        assertThat(secure("--node", "a.example.org")).isZero();
        assertThat(TextFile.read(directory.resolve("etc/millrace.properties")).properties())
                .containsAllEntriesOf(Map.of(
                        "listen",
                        "0.0.0.0:9092",
                        "advertised.listen",
                        "a.example.org:9092",
                        "cluster.listen",
                        "0.0.0.0:9094"));
        assertThat(secure("--out", out.toString())).as("--node is missing").isEqualTo(2);

        assertThat(secure("--node", "b.example.org", "--out", out.toString())).isZero();
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("millrace start --background --etc node-b --join a.example.org:9092");
        assertThat(TextFile.read(out.resolve("millrace.properties")).properties())
                .containsAllEntriesOf(Map.of(
                        "listen.protocol",
                        "SASL_SSL",
                        "super.users",
                        "User:admin",
                        "advertised.listen",
                        "b.example.org:9092",
                        "ssl.key",
                        "tls/node.key"));
        X509Certificate node = (X509Certificate)
                certificates(out.resolve("tls/node.crt").toString()).getFirst();
        node.verify(certificates("ca.crt").getFirst().getPublicKey());
        assertThat(node.getSubjectAlternativeNames().toString())
                .contains("b.example.org")
                .doesNotContain("a.example.org");
        try (Stream<Path> files = Files.list(out.resolve("tls"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("ca.crt", "node.crt", "node.key");
        }

        Files.writeString(out.resolve("millrace.properties"), "num.partitions=7\n", StandardOpenOption.APPEND);
        assertThat(secure("--node", "b.example.org", "--out", out.toString())).isZero();
        assertThat(certificates(out.resolve("tls/node.crt").toString()).getFirst())
                .as("renewed")
                .isNotEqualTo(node);
        assertThat(Files.readString(out.resolve("millrace.properties")))
                .as("the user's own settings")
                .contains("num.partitions=7");
    }

    @Test
    void renewFailsWithoutACa() throws IOException {
        assertThat(secure("--renew")).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("run 'millrace secure' without --renew first");
        assertThat(directory.resolve("etc")).doesNotExist();
    }
}
