package io.millrace.testing.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SimulatedDiskTest {

    /** Returns what the file holds after each of many power failures; "none" if it is gone. */
    private static Set<String> outcomes(boolean syncsFile, boolean syncsDirectory) throws IOException {
        Set<String> outcomes = new HashSet<>();
        for (int seed = 0; seed < 300; seed++) {
            SimulatedDisk disk = new SimulatedDisk(() -> 0);
            Path directory = disk.mount("data");
            Files.writeString(directory.resolve("file"), "ab");
            if (syncsFile) {
                sync(directory.resolve("file"));
            }
            if (syncsDirectory) {
                sync(directory);
            }
            disk.losePower(new SplittableRandom(seed));
            Path file = disk.mount("data").resolve("file");
            outcomes.add(Files.exists(file) ? Files.readString(file) : "none");
        }
        return outcomes;
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Test
    void contentAndNameAreDurableOnlyAfterTheirOwnSync() throws IOException {
        assertThat(outcomes(true, true)).containsOnly("ab");
        assertThat(outcomes(true, false)).containsOnly("ab", "none");
        assertThat(outcomes(false, true)).containsOnly("", "a", "ab", "\0", "\0\0");
    }

    @Test
    void randomIdsDoNotAffectTheOrderOfADirectory() throws IOException {
        Path directory = new SimulatedDisk(() -> 0).mount("data");
        String older = "orders-0.z3AFezoAvAmGzI-_DYdnyA-delete";
        String newer = "orders-0.A3AFezoAvAmGzI-_DYdnyA-delete";
        for (String name : List.of("orders-1", older, newer, "orders-0")) {
            Files.createDirectory(directory.resolve(name));
        }

        try (Stream<Path> listed = Files.list(directory)) {
            assertThat(listed.map(path -> path.getFileName().toString()))
                    .containsExactly("orders-0", older, newer, "orders-1");
        }
    }

    @Test
    void aCrashEndsAccessButKeepsThePageCache() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(() -> 0);
        Path file = disk.mount("data").resolve("file");
        disk.failAfter(2, () -> {});
        assertThatIOException().isThrownBy(() -> Files.writeString(file, "ab"));
        assertThatIOException().isThrownBy(() -> Files.readString(file));
        assertThat(Files.readString(disk.mount("data").resolve("file"))).isEqualTo("ab");
    }
}
