package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A thin-provisioned disk: ext4 in a sparse file on a {@link TinyDisk}. While that pool is full, writes to new blocks
 * succeed in the page cache and fail in the writeback.
 */
public final class ThinDisk implements AutoCloseable {

    private final TinyDisk pool;
    private final String image;
    private final Path path;
    private Path filler;

    private ThinDisk(TinyDisk pool, String image, Path path) {
        this.pool = pool;
        this.image = image;
        this.path = path;
    }

    /** Skips the test where it cannot be mounted. */
    public static ThinDisk mount(Path directory) throws IOException, InterruptedException {
        Path path = Files.createDirectories(directory.resolve("disk"));
        TinyDisk pool = TinyDisk.mount(directory.resolve("pool"), 32 << 20);
        ThinDisk disk = new ThinDisk(pool, directory.resolve("pool/image").toString(), path);
        boolean formatted = disk.format();
        boolean mounted = formatted && TinyDisk.run("mount", "-o", "loop,noatime", disk.image, path.toString());
        if (!mounted) {
            pool.close();
        }
        assumeTrue(formatted, "a failed writeback is not tested: mkfs.ext4 failed or is not installed");
        assumeTrue(mounted, "a failed writeback is not tested: a loop file cannot be mounted here");
        return disk;
    }

    /** One block group, whose metadata is provisioned in advance so that only data is lost. */
    private boolean format() throws InterruptedException {
        String features = "^has_journal,^resize_inode,^flex_bg";
        return TinyDisk.run("truncate", "-s", "120M", image)
                && TinyDisk.run("mkfs.ext4", "-qF", "-b4096", "-N256", "-O", features, image)
                && TinyDisk.run("fallocate", "-l", "80K", image);
    }

    public Path path() {
        return path;
    }

    public void fillPool() throws IOException, InterruptedException {
        assertThat(TinyDisk.run("sync", "-f", path.toString())).isTrue();
        filler = pool.fill(0);
    }

    public void freePool() throws IOException {
        Files.delete(filler);
    }

    /** Evicts the clean pages of all files from the page cache, as a reboot does. */
    public void dropCaches() throws InterruptedException {
        String evict = "find \"$0\" -type f | xargs -I{} dd if={} iflag=nocache count=0 status=none";
        assertThat(TinyDisk.run("sh", "-c", evict, path.toString())).isTrue();
    }

    @Override
    public void close() throws InterruptedException {
        TinyDisk.run("umount", "-l", path.toString());
        pool.close();
    }
}
