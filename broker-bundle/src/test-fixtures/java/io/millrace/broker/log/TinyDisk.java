package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A real file system that is soon really full: a tmpfs. */
public final class TinyDisk implements AutoCloseable {

    private final Path path;

    private TinyDisk(Path path) {
        this.path = path;
    }

    /** Skips the test where it cannot be mounted. */
    public static TinyDisk mount(Path folder, int bytes) throws IOException, InterruptedException {
        assumeTrue("root".equals(System.getProperty("user.name")), "a full disk is not tested: mounting a small tmpfs needs root");
        Files.createDirectories(folder);
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=" + bytes, "tmpfs", folder.toString()), "a full disk is not tested: a tmpfs cannot be mounted here");
        return new TinyDisk(folder);
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    /** Takes all the space there is but for so many bytes. @return the file that has it */
    public Path fill(long left) throws IOException {
        Path file = path.resolve("others");
        byte[] block = new byte[4096];
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (path.toFile().getUsableSpace() > left) {
                out.write(block);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space");
        }
        return file;
    }

    @Override
    public void close() throws InterruptedException {
        run("umount", "-l", path.toString());
    }
}
