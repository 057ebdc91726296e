package io.millrace.broker.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderMoveTest {

    @TempDir
    Path folder;

    /** As a folder of a container's image cannot be renamed, one cannot be renamed to another file system. */
    @Test
    void aFolderThatCannotBeRenamedGoesFileByFile() throws Exception {
        Path memory = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(memory) && !Files.getFileStore(memory).equals(Files.getFileStore(folder)), "no second file system");
        Path log = Files.createDirectory(folder.resolve("orders-0"));
        Files.writeString(log.resolve("partition.metadata"), "id");
        Files.writeString(log.resolve("00000000000000000000.log"), "records");
        Path elsewhere = Files.createTempDirectory(memory, "millrace");
        try {
            Path deleted = elsewhere.resolve("orders-0.x-delete");
            FolderMove.rename(log, deleted, "partition.metadata");
            assertThat(log).doesNotExist();
            assertThat(deleted.resolve("00000000000000000000.log")).hasContent("records");
            assertThat(deleted.resolve("partition.metadata")).hasContent("id");
            Files.delete(deleted.resolve("00000000000000000000.log"));
            Files.delete(deleted.resolve("partition.metadata"));
            Files.delete(deleted);
        } finally {
            Files.delete(elsewhere);
        }
    }
}
