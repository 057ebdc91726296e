package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Syncs a log directory at intervals, so that {@link PendingSyncs} shows a hanging disk even if no commit is in progress.
 * An append or the creation of a file can block on the file system's journal before any record is synced. The sync of
 * a directory waits for that journal too, and writes no data of its own.
 */
final class DiskWatchdog {

    private static final long INTERVAL_SECONDS = 10;

    private final Path directory;
    private final LogThreads threads;
    private final Consumer<Exception> onFailure;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** @param onFailure receives the error of a sync, on the watchdog's thread */
    DiskWatchdog(Path directory, LogThreads threads, Consumer<Exception> onFailure) {
        this.directory = directory;
        this.threads = threads;
        this.onFailure = onFailure;
    }

    void start(PendingSyncs syncs) {
        threads.start("disk-watchdog", () -> {
            while (awaitNextSync()) {
                syncs.started(this, System.nanoTime());
                try {
                    DurableFile.syncFolder(directory);
                } catch (IOException e) {
                    onFailure.accept(e);
                } finally {
                    syncs.ended(this);
                }
            }
        });
    }

    private boolean awaitNextSync() {
        try {
            return !stopped.await(INTERVAL_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Does not wait for a sync in progress, which may never return. */
    void stop() {
        stopped.countDown();
    }
}
