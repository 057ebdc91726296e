package io.millrace.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InlineClientConfigTest {

    @TempDir
    Path directory;

    @Test
    void kafkaLoadsTheSameKeyFromEveryKindOfStoreWithoutItsFile() throws Exception {
        Certificates certificates = new Certificates(directory);
        certificates.issue(List.of("localhost"));
        Path pem = Files.writeString(
                directory.resolve("client.pem"),
                Files.readString(certificates.key()) + Files.readString(certificates.certificate()));
        KeyStore.PrivateKeyEntry key =
                load(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", pem.toString()));

        for (String type : List.of("JKS", "PKCS12")) {
            KeyStore store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setKeyEntry("client", key.getPrivateKey(), "key-secret".toCharArray(), key.getCertificateChain());
            Path file = directory.resolve("client." + type);
            try (OutputStream out = Files.newOutputStream(file)) {
                store.store(out, "store-secret".toCharArray());
            }
            Map<String, String> settings = new HashMap<>(Map.of(
                    "ssl.keystore.location", file.toString(),
                    "ssl.keystore.password", "store-secret",
                    "ssl.key.password", "key-secret"));
            KeyStore.PrivateKeyEntry inlined = load(settings);
            assertThat(inlined.getPrivateKey()).isEqualTo(key.getPrivateKey());
            assertThat(inlined.getCertificateChain()).isEqualTo(key.getCertificateChain());

            settings.put("ssl.keystore.password", "guessed");
            assertThatThrownBy(() -> InlineClientConfig.of(settings))
                    .hasMessageContaining(file.toString())
                    .hasMessageNotContaining("guessed");
        }
    }

    private static KeyStore.PrivateKeyEntry load(Map<String, String> settings) throws Exception {
        Map<String, String> inlined = InlineClientConfig.of(settings);
        assertThat(inlined).containsOnlyKeys("ssl.keystore.type", "ssl.keystore.key", "ssl.keystore.certificate.chain");
        inlined.put("bootstrap.servers", "localhost:9092");
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new AdminClientConfig(inlined).values());
            KeyStore store = factory.keystore();
            return (KeyStore.PrivateKeyEntry)
                    store.getEntry(store.aliases().nextElement(), new KeyStore.PasswordProtection(null));
        }
    }
}
