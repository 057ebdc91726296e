package io.millrace.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataLossTest {

    private static final MetadataRecord FIRST = new MetadataRecord.LeaderStarted(1);
    private static final MetadataRecord LAST = new MetadataRecord.LeaderStarted(2);

    private Path file;
    private MetadataLoss loss;
    private byte[] intact;
    private int lastStart;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = directory.resolve("metadata.journal");
        loss = new MetadataLoss(file);
        WrittenJournal.write(file, List.of(FIRST));
        lastStart = (int) Files.size(file);
        WrittenJournal.write(file, List.of(LAST));
        intact = Files.readAllBytes(file);
    }

    @Test
    void anyDamageOfTheLastRecordAfterACleanShutdownIsReportedUntilTheFlagIsDeleted() throws IOException {
        for (byte[] damaged : damagedVersions()) {
            Files.write(file, damaged);
            assertThat(replay(true)).containsExactly(FIRST);
            assertThat(loss.findings()).hasSize(1);

            assertThat(replay(true)).containsExactly(FIRST);
            assertThat(loss.findings()).hasSize(1);

            Files.delete(file.resolveSibling("metadata.journal.incomplete"));
            assertThat(loss.findings()).isEmpty();
        }
    }

    @Test
    void aCrashExplainsADamagedLastRecord() throws IOException {
        for (byte[] damaged : damagedVersions()) {
            Files.write(file, damaged);
            assertThat(replay(false)).containsExactly(FIRST);
            assertThat(loss.findings()).isEmpty();
        }
    }

    @Test
    void anIntactJournalIsNotReported() throws IOException {
        assertThat(replay(true)).containsExactly(FIRST, LAST);
        assertThat(loss.findings()).isEmpty();
    }

    /** For each byte of the last record: the file with that byte flipped, and the file that ends before it. */
    private List<byte[]> damagedVersions() {
        List<byte[]> versions = new ArrayList<>();
        for (int position = lastStart; position < intact.length; position++) {
            byte[] flipped = intact.clone();
            flipped[position] ^= 1;
            versions.add(flipped);
            if (position > lastStart) {
                versions.add(Arrays.copyOf(intact, position));
            }
        }
        return versions;
    }

    private List<MetadataRecord> replay(boolean afterCleanShutdown) throws IOException {
        try (FileJournal journal = FileJournal.open(file, afterCleanShutdown)) {
            return journal.replay();
        }
    }
}
