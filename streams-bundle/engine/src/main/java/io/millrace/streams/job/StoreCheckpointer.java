package io.millrace.streams.job;

import io.millrace.api.log.LogReader;
import io.millrace.streams.checkpoint.ChangelogPosition;
import io.millrace.streams.checkpoint.CheckpointSchedule.Backlog;
import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.local.CheckpointDirectory;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the local checkpoints of one restored store. The store writes its files on the task's thread, and a background
 * thread makes them durable. A failure is only logged, because the changelog has the state.
 */
final class StoreCheckpointer {

    private static final Logger LOG = LoggerFactory.getLogger(StoreCheckpointer.class);

    private final CheckpointedStore store;
    private final CheckpointDirectory directory;
    private final String topicId;
    private final LogReader changelog;
    private final ChangelogProgress progress;

    /** The value of {@link ChangelogProgress#bytes} at the last checkpoint. Negative if that preceded the restoration. */
    private long savedBytes;

    private long savedAtNanos = System.nanoTime();
    private boolean hasCheckpoint;

    /** Null until the first checkpoint. While it runs, it alone uses the directory. */
    private Thread publisher;

    /** @param replayedBytes the size of the changelog records that the restoration replayed */
    StoreCheckpointer(
            CheckpointedStore store,
            CheckpointDirectory directory,
            String topicId,
            LogReader changelog,
            ChangelogProgress progress,
            long replayedBytes) {
        this.store = store;
        this.directory = directory;
        this.topicId = topicId;
        this.changelog = changelog;
        this.progress = progress;
        this.savedBytes = -replayedBytes;
        this.hasCheckpoint = store.isLoaded();
    }

    Backlog backlog(long now) {
        return new Backlog(progress.bytes() - savedBytes, store.copyBytes(), hasCheckpoint, now - savedAtNanos);
    }

    boolean isPublishing() {
        return publisher != null && publisher.isAlive();
    }

    /** Call it only while the store has no uncommitted changes. */
    void save() throws InterruptedException {
        awaitPublished();
        savedBytes = progress.bytes();
        savedAtNanos = System.nanoTime();
        try {
            Optional<ChangelogPosition> position = ChangelogPosition.of(topicId, changelog, progress.offset());
            if (position.isPresent()) {
                Map<String, String> properties = store.save(directory.begin());
                hasCheckpoint = true;
                publisher = Thread.ofPlatform()
                        .name("checkpoint-" + directory.path().getFileName())
                        .daemon()
                        .start(() -> publish(position.get(), properties));
            }
        } catch (IOException | RuntimeException e) {
            abort(e);
        }
    }

    private void publish(ChangelogPosition position, Map<String, String> properties) {
        try {
            directory.publish(position, properties);
        } catch (IOException e) {
            abort(e);
        }
    }

    private void abort(Exception failure) {
        LOG.warn(
                "cannot write the checkpoint {}, so a restart will replay more of the changelog: {}",
                directory.path(),
                failure.toString());
        try {
            directory.abort();
        } catch (IOException e) {
            LOG.debug("cannot remove the unfinished checkpoint in {}", directory.path(), e);
        }
    }

    void awaitPublished() throws InterruptedException {
        if (publisher != null) {
            publisher.join();
        }
    }
}
