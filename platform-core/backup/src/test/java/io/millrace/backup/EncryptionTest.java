package io.millrace.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptionTest {

    private static final Optional<String> PASSPHRASE = Optional.of("correct horse");

    private final MemoryStore store = new MemoryStore();
    private final ModelCluster cluster = new ModelCluster();

    @Test
    void nothingCanBeReadOrChangedWithoutTheKey() throws Exception {
        cluster.append("salary");
        cluster.backUp(new Repository(store, PASSPHRASE), "30d", false);
        Repository repository = new Repository(store, PASSPHRASE);
        assertThat(ModelCluster.restored(
                        repository, repository.verify().generations().getLast()))
                .isEqualTo(cluster.records);
        String gzipHeader = "\u001f\u008b\u0008\u0000";
        store.objects.forEach((key, bytes) -> assertThat(key + new String(bytes, StandardCharsets.ISO_8859_1))
                .doesNotContain("salary", cluster.metadata, ModelCluster.TOPIC, cluster.clusterId, gzipHeader));

        Manifest manifest =
                repository.manifest(repository.catalog().generations().getLast());
        String chunk = manifest.logs().getFirst().chunks().getFirst().key();
        for (String key : List.of(chunk, manifest.metadata().key())) {
            byte[] bytes = store.objects.get(key);
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] ^= 1;
                assertThatThrownBy(repository::verify)
                        .hasMessageContainingAll(key, "has changed since it was encrypted");
                bytes[i] ^= 1;
            }
        }
        repository.put("objects/1-other", ModelCluster.batch(0, "salary"));
        store.objects.put(chunk, store.objects.get("objects/1-other"));
        assertThatThrownBy(repository::verify).hasMessageContaining("has changed since it was encrypted");

        byte[] catalog = store.objects.get(Keys.CATALOG);
        byte[] forged = Arrays.copyOf(catalog, catalog.length - "sha256 \n".length() - 64);
        forged[forged.length - 20] ^= 1;
        String text = new String(forged, StandardCharsets.ISO_8859_1) + "sha256 " + Blob.sha256(forged) + "\n";
        store.put(Keys.CATALOG, text.getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(repository::catalog).hasMessageContaining("has been tampered with");

        store.put(Keys.CATALOG, catalog);
        assertThatThrownBy(new Repository(store, Optional.of("wrong"))::catalog)
                .hasMessageContaining("the key does not fit");
        assertThatThrownBy(() -> cluster.backUp(new Repository(store, Optional.empty()), null, false))
                .hasMessageContaining("is encrypted; give its key file");
        assertThat(store.objects.get(Keys.CATALOG)).isEqualTo(catalog);
    }

    /** The objects were written by the first release with format 2, and are never regenerated. */
    @Test
    void aReleasedBackupCanBeRead() throws Exception {
        Properties objects = new Properties();
        try (InputStream in = getClass().getResourceAsStream("/format-2.properties")) {
            objects.load(in);
        }
        objects.forEach((key, value) ->
                store.objects.put((String) key, Base64.getDecoder().decode((String) value)));
        Repository repository = new Repository(store, PASSPHRASE);
        Catalog catalog = repository.verify();
        assertThat(catalog.keep()).hasDays(30);
        assertThat(ModelCluster.restored(repository, catalog.generations().getLast()))
                .isEqualTo(Map.of(0L, "salary"));
    }

    @Test
    void aPlainBackupDoesNotAcceptAKey() throws Exception {
        cluster.backUp(new Repository(store, Optional.empty()), null, false);
        Repository withKey = new Repository(store, PASSPHRASE);
        assertThatThrownBy(() -> cluster.backUp(withKey, null, false)).hasMessageContaining("is not encrypted");
        assertThatThrownBy(withKey::verify).hasMessageContaining("is not encrypted");
    }

    @Test
    void aKeyFileMeansTheSameInEveryEncoding(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("key");
        assertThatThrownBy(() -> KeyFile.read(file)).hasMessageContaining("cannot read the key file " + file);
        for (byte[] bytes : List.of(
                "grün".getBytes(StandardCharsets.UTF_8),
                "\uFEFFgru\u0308n\n".getBytes(StandardCharsets.UTF_8),
                "\uFEFFgrün\r\n".getBytes(StandardCharsets.UTF_16LE))) {
            assertThat(KeyFile.read(Files.write(file, bytes))).isEqualTo("grün");
        }
        assertThatThrownBy(() -> KeyFile.read(Files.writeString(file, " \n"))).hasMessageContaining("is empty");
        assertThatThrownBy(() -> KeyFile.read(Files.write(file, new byte[] {'a', (byte) 0xff, 'b'})))
                .hasMessageContaining("is not Unicode text");
    }
}
