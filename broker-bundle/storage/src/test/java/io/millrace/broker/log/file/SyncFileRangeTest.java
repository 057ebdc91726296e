package io.millrace.broker.log.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncFileRangeTest {

    @TempDir
    private Path directory;

    @Test
    void theKernelAcceptsTheRangeAndTheFileIsClosedAgain() throws IOException {
        Path file =
                Files.write(directory.resolve("segment.log"), new byte[1 << 20]).toRealPath();

        assertThat(SyncFileRange.startWriteback(file, 4096, 1 << 18)).isTrue();
        assertThat(openFiles()).isNotEmpty().doesNotContain(file);
    }

    @Test
    void aDeletedFileAndAnInvalidRangeAreReported() throws IOException {
        Path file = directory.resolve("segment.log");

        assertThat(SyncFileRange.startWriteback(file, 0, 4096)).isFalse();
        assertThat(SyncFileRange.startWriteback(Files.createFile(file), -1, 4096))
                .isFalse();
    }

    private static List<Path> openFiles() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.flatMap(SyncFileRangeTest::target).toList();
        }
    }

    private static Stream<Path> target(Path descriptor) {
        try {
            return Stream.of(Files.readSymbolicLink(descriptor));
        } catch (IOException closedMeanwhile) {
            return Stream.empty();
        }
    }
}
