package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class LostMetadataJournalTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandaloneNodeDoesNotStartUntilTheFileIsBack(boolean secured) throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, secured)) {
            nodes.start(1, 0);
            nodes.create("orders", 1);
            nodes.stop(1);
            Path journal = nodes.data(1).resolve("metadata.journal");
            byte[] content = Files.readAllBytes(journal);

            Files.delete(journal);
            assertThatThrownBy(() -> nodes.start(1, 0)).hasMessageContaining(journal + " is missing");
            Files.createFile(journal);
            assertThatThrownBy(() -> nodes.start(1, 0)).hasMessageContaining(journal + " is empty");

            Files.write(journal, content);
            nodes.start(1, 0);
            assertThat(nodes.read(1, "orders")).containsExactly("orders");
        }
    }

    @Test
    void partitionsThatAnOlderFileLacksAreReported() throws Exception {
        try (RestartableNodes nodes = new RestartableNodes(directory, false)) {
            nodes.start(1, 0);
            nodes.create("earlier", 1);
            nodes.stop(1);
            Path journal = nodes.data(1).resolve("metadata.journal");
            byte[] older = Files.readAllBytes(journal);
            nodes.start(1, 0);
            nodes.create("later", 1);
            nodes.stop(1);
            Files.write(journal, older);

            assertThat(nodes.start(1, 0).health().findings())
                    .filteredOn(finding -> finding.name().equals("of unknown topics"))
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.detail()).startsWith("later-0:"));
        }
    }
}
