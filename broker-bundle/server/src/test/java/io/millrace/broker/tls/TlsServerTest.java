package io.millrace.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TlsServerTest {

    private static final String PASSWORD = "changeit";

    @TempDir
    private Path directory;

    private Path keys(String name, int days) throws Exception {
        Path store = directory.resolve(name);
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "node",
                        "-dname",
                        "CN=node",
                        "-keyalg",
                        "EC",
                        "-validity",
                        Integer.toString(days),
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
        return store;
    }

    private static TlsServer server(Path store) {
        return new TlsServer(
                new TlsFiles(Map.of(
                        "ssl.keystore.location",
                        store.toString(),
                        "ssl.keystore.type",
                        "PKCS12",
                        "ssl.keystore.password",
                        PASSWORD)),
                "");
    }

    @Test
    void changedKeysAreReloadedUnlessTheyAreInvalid() throws Exception {
        Path store = keys("node.p12", 10);
        TlsServer server = server(store);
        Instant first = server.expires();
        assertThat(first)
                .isBetween(Instant.now().plus(Duration.ofDays(9)), Instant.now().plus(Duration.ofDays(11)));

        Files.copy(keys("next.p12", 20), store, StandardCopyOption.REPLACE_EXISTING);
        while (server.expires().equals(first)) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        Instant second = server.expires();
        assertThat(second).isAfter(first.plus(Duration.ofDays(9)));

        Files.writeString(store, "damaged");
        while (server.rejection().isEmpty()) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        assertThat(server.expires()).isEqualTo(second);

        KeyStore mixed = KeyStore.getInstance(directory.resolve("next.p12").toFile(), PASSWORD.toCharArray());
        mixed.setKeyEntry(
                "node",
                KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate(),
                PASSWORD.toCharArray(),
                mixed.getCertificateChain("node"));
        try (OutputStream file = Files.newOutputStream(store)) {
            mixed.store(file, PASSWORD.toCharArray());
        }
        assertThatThrownBy(() -> server(store)).hasMessageContaining("does not belong to the private key");
        assertThat(server.engine().getUseClientMode()).isFalse();
    }

    @Test
    void errorsNameTheInvalidSetting() throws Exception {
        assertThatThrownBy(() -> server(directory.resolve("absent.p12")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("ssl.keystore.location")
                .hasMessageContaining("does not exist");
        Path text = Files.writeString(directory.resolve("text"), "no certificate");
        Map<String, String> pem = Map.of("ssl.certificate", text.toString(), "ssl.key", text.toString());
        assertThatThrownBy(() -> new TlsServer(new TlsFiles(pem), ""))
                .hasMessageContaining("ssl.certificate")
                .hasMessageContaining("is not a PEM file");
        assertThatThrownBy(() -> new TlsServer(new TlsFiles(Map.of("ssl.key", text.toString())), ""))
                .hasMessageContaining("belong together");
        assertThatThrownBy(() -> new TlsServer(new TlsFiles(Map.of()), "")).hasMessageContaining("millrace secure");
    }
}
