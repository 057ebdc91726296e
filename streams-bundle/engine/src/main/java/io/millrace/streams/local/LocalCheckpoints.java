package io.millrace.streams.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The local checkpoints of all jobs on this node, in one directory per job and changelog partition. Thread-safe. */
public final class LocalCheckpoints {

    private static final Logger LOG = LoggerFactory.getLogger(LocalCheckpoints.class);

    /** How long the checkpoint of a deleted job, or of a task that moved away, is kept. */
    static final Duration RETENTION = Duration.ofDays(1);

    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);

    private final Path root;

    /** Guarded by this object's monitor. */
    private final Set<Path> open = new HashSet<>();

    public LocalCheckpoints(Path root) {
        this.root = root;
    }

    /**
     * Opens the directory of a changelog partition for exclusive use.
     *
     * @param timeout how long to wait for a task that still uses it
     * @return empty if the timeout expired
     */
    public synchronized Optional<CheckpointDirectory> open(String job, TopicPartition changelog, Duration timeout)
            throws InterruptedException {
        Path path = root.resolve(job).resolve(changelog.toString());
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!open.add(path)) {
            long remaining = deadline - System.nanoTime();
            if (remaining <= 0) {
                return Optional.empty();
            }
            TimeUnit.NANOSECONDS.timedWait(this, remaining);
        }
        return Optional.of(new CheckpointDirectory(path, () -> close(path)));
    }

    private synchronized void close(Path path) {
        try {
            if (Files.isDirectory(path)) {
                Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
            }
        } catch (IOException e) {
            LOG.debug("cannot record the last use of {}", path, e);
        }
        open.remove(path);
        notifyAll();
    }

    /** Removes unused checkpoints periodically until the returned thread is interrupted. */
    public Thread startCleanup() {
        return Thread.ofVirtual().name("checkpoint-cleanup").start(() -> {
            try {
                while (true) {
                    Thread.sleep(CLEANUP_INTERVAL);
                    removeUnused(Instant.now());
                }
            } catch (InterruptedException _) {
                // The bundle is stopping.
            }
        });
    }

    /** Removes the checkpoints that no task has used for the retention period. */
    synchronized void removeUnused(Instant now) {
        try {
            for (Path job : FileTrees.list(root)) {
                for (Path path : FileTrees.list(job)) {
                    if (!open.contains(path)
                            && Files.getLastModifiedTime(path).toInstant().isBefore(now.minus(RETENTION))) {
                        FileTrees.delete(path);
                    }
                }
                if (FileTrees.list(job).isEmpty() && open.stream().noneMatch(path -> path.startsWith(job))) {
                    Files.delete(job);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot remove unused checkpoints from {}: {}", root, e.toString());
        }
    }
}
