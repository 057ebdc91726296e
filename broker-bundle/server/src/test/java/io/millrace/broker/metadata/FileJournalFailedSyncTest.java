package io.millrace.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.ThinDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileJournalFailedSyncTest {

    @Test
    void aRecordThatARestartFindsInThePageCacheSurvivesAReboot(@TempDir Path directory) throws Exception {
        MetadataRecord first = new MetadataRecord.LeaderStarted(1);
        MetadataRecord unsynced = new MetadataRecord.TopicCreated(
                new Uuid(7, 9), "orders", 1, 1, Map.of("leader.replication.throttled.replicas", "0:1,".repeat(8_000)));
        MetadataRecord last = new MetadataRecord.PartitionsAdded(new Uuid(7, 9), 4);
        try (ThinDisk disk = ThinDisk.mount(directory)) {
            Path file = disk.path().resolve("metadata.journal");
            try (FileJournal journal = FileJournal.open(file)) {
                journal.append(List.of(first));
                disk.fillPool();
                assertThatThrownBy(() -> journal.append(List.of(unsynced))).isInstanceOf(KafkaStorageException.class);
            }
            disk.freePool();
            try (FileJournal journal = FileJournal.open(file)) {
                assertThat(journal.replay()).containsExactly(first, unsynced);
                journal.append(List.of(last));
            }

            disk.dropCaches();

            try (FileJournal journal = FileJournal.open(file)) {
                assertThat(journal.replay()).containsExactly(first, unsynced, last);
            }
        }
    }
}
