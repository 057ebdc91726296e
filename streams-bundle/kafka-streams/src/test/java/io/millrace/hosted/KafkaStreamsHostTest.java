package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaStreamsHostTest {

    @Test
    void forgettingAJobDeletesOnlyItsOwnState(@TempDir Path state) throws IOException {
        Path old = Files.createDirectories(state.resolve("words").resolve("1_0").resolve("rocksdb"));
        Files.writeString(old.resolve("000004.sst"), "deleted since");
        Path other = Files.createDirectories(state.resolve("words-2").resolve("1_0"));
        KafkaStreamsHost host = new KafkaStreamsHost(state, () -> null, new ClusterInstances(() -> null, () -> -1));

        host.forget("words");
        host.forget("never-ran");

        assertThat(state.resolve("words")).doesNotExist();
        assertThat(other).exists();
    }
}
