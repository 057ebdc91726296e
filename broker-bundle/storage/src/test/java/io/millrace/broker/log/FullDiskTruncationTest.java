package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullDiskTruncationTest {

    @TempDir
    private Path directory;

    @Test
    void aLogStaysOnlineOnAFullDiskAndIsTruncatedOnceThereIsSpace() throws Exception {
        try (TinyDisk disk = TinyDisk.mount(directory, 40 << 20);
                LogStore store = LogFixture.open(directory.resolve("store"))) {
            PartitionLog log = store.create(LogFixture.PARTITION, LogFixture.ID, LogFixture.config(), 0);
            for (String value : List.of("0", "1", "2")) {
                log.append(Batches.of(value), Origin.CLIENT, 0, true);
            }
            Path filler = disk.fill(0);
            assertThatThrownBy(() -> log.truncateTo(1))
                    .isInstanceOf(KafkaStorageException.class)
                    .hasMessageContaining("is full");
            assertThat(Batches.values(log)).containsExactly("0", "1", "2");
            Files.delete(filler);
            assertThat(log.truncateTo(1)).isEqualTo(1);
            assertThat(Batches.values(log)).containsExactly("0");
        }
    }
}
