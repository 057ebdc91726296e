package io.millrace.broker.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.broker.log.ThinDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailedWritebackTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"0, 1", "4096, 8192", "5000, 262144", "300001, 1000003"})
    void onlyAFileThatDiffersFromTheDiskIsWrittenAgain(int synced, int size) throws Exception {
        byte[] content = new byte[size];
        new Random(size).nextBytes(content);
        content[size - 1] = 1;
        try (ThinDisk disk = ThinDisk.mount(directory)) {
            Path file = Files.write(disk.path().resolve("file"), Arrays.copyOf(content, synced));
            assertThat(FailedWriteback.repair(file, 0)).as("dirty pages").isFalse();
            disk.fillPool();
            Files.write(file, Arrays.copyOfRange(content, synced, size), StandardOpenOption.APPEND);
            assertThatIOException().isThrownBy(() -> DurableFile.sync(file));
            disk.freePool();

            assertThat(FailedWriteback.repair(file, synced)).isTrue();
            DurableFile.sync(file);

            assertThat(FailedWriteback.repair(file, 0)).as("repaired").isFalse();
            disk.dropCaches();
            assertThat(Files.readAllBytes(file)).isEqualTo(content);
        }
    }
}
