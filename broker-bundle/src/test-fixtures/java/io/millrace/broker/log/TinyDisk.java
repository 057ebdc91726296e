package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A small tmpfs, for tests that need a disk to be really full. */
public final class TinyDisk implements AutoCloseable {

    private final Path path;

    private TinyDisk(Path path) {
        this.path = path;
    }

    /** Skips the test where it cannot be mounted. */
    public static TinyDisk mount(Path directory, int bytes) throws IOException, InterruptedException {
        assumeTrue(
                "root".equals(System.getProperty("user.name")),
                "a full disk is not tested: mounting a small tmpfs needs root");
        Files.createDirectories(directory);
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + bytes, "tmpfs", directory.toString()),
                "a full disk is not tested: a tmpfs cannot be mounted here");
        return new TinyDisk(directory);
    }

    static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    /** Fills the disk until at most {@code freeBytes} are free, and returns the filler file. */
    public Path fill(long freeBytes) throws IOException {
        Path file = path.resolve("others");
        byte[] block = new byte[4096];
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (path.toFile().getUsableSpace() > freeBytes) {
                out.write(block);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space");
        }
        return file;
    }

    @Override
    public void close() throws InterruptedException {
        run("umount", "-l", path.toString());
    }
}
