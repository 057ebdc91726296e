package io.millrace.streams.job;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.streams.checkpoint.ChangelogPosition;
import io.millrace.streams.checkpoint.ChangelogTail;
import io.millrace.streams.checkpoint.CheckpointSchedule;
import io.millrace.streams.flow.AnotherLifeException;
import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.flow.StoreCheckpoint;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.UnusableCheckpointException;
import io.millrace.streams.local.CheckpointDirectory;
import io.millrace.streams.local.LocalCheckpoints;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores the stores of one thread's tasks from local checkpoints and changelogs, and then checkpoints them. */
final class LocalState implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LocalState.class);

    /** How long a fenced task on this node may take to release its checkpoints. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(10);

    /** What depends on whether the tasks are going to run or only warm up. */
    interface Changelogs {

        /** Returns the offset up to which a partition is restored. */
        long end(TopicPartition changelog, LogReader reader);

        /** Starts to track a partition that was restored up to the given offset. */
        ChangelogProgress track(Task task, TopicPartition changelog, long offset);
    }

    private final String job;
    private final LocalLogs logs;
    private final LocalCheckpoints checkpoints;
    private final Changelogs changelogs;
    private final BooleanSupplier stopping;
    private final Map<TopicPartition, CheckpointDirectory> directories = new HashMap<>();
    private final List<StoreCheckpointer> stores = new ArrayList<>();
    private long replayedBytes;

    /** Read by the thread that reports the job's status. */
    private volatile boolean foundDamage;

    /** @param stopping ends a restoration early; the incomplete store is then never checkpointed */
    LocalState(
            String job, LocalLogs logs, LocalCheckpoints checkpoints, Changelogs changelogs, BooleanSupplier stopping) {
        this.job = job;
        this.logs = logs;
        this.checkpoints = checkpoints;
        this.changelogs = changelogs;
        this.stopping = stopping;
    }

    /**
     * Creates and restores the task's stores.
     *
     * @throws AnotherLifeException if a checkpoint proved unusable after it was loaded. It has been removed.
     */
    void restore(Task task) throws InterruptedException {
        Map<String, Long> offsets = new HashMap<>();
        try {
            task.prepare(changelog -> find(new TopicPartition(changelog, task.partition()), offsets));
            for (String changelog : task.changelogs()) {
                CheckpointedStore store = task.checkpointedStores().get(changelog);
                boolean loaded = store != null && store.isLoaded();
                replay(task, changelog, store, loaded ? offsets.get(changelog) : -1);
            }
        } catch (UnusableCheckpointException e) {
            TopicPartition partition = new TopicPartition(e.changelog(), task.partition());
            discard(partition, e.getMessage());
            throw new AnotherLifeException("the checkpoint of " + partition + " is unusable");
        }
    }

    /** @param offsets receives the offset of the checkpoint that is returned */
    private Optional<StoreCheckpoint> find(TopicPartition changelog, Map<String, Long> offsets) {
        try {
            Optional<CheckpointDirectory> directory = checkpoints.open(job, changelog, RELEASE_TIMEOUT);
            directory.ifPresent(opened -> directories.put(changelog, opened));
            Optional<ChangelogPosition> position =
                    directory.isPresent() ? directory.get().position() : Optional.empty();
            if (position.isEmpty()) {
                return Optional.empty();
            }
            LogReader reader = reader(changelog);
            Optional<String> problem =
                    position.get().problem(topicId(changelog), reader, changelogs.end(changelog, reader));
            if (problem.isPresent()) {
                discard(changelog, problem.get());
                return Optional.empty();
            }
            offsets.put(changelog.topic(), position.get().offset());
            return Optional.of(directory.get().verify());
        } catch (IOException e) {
            foundDamage = true;
            discard(changelog, "it is damaged: " + (e.getClass() == IOException.class ? e.getMessage() : e));
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private void discard(TopicPartition changelog, String reason) {
        CheckpointDirectory directory = directories.get(changelog);
        LOG.warn(
                "job {}: discarding the checkpoint {} and restoring from the changelog, because {}",
                job,
                directory.path(),
                reason);
        try {
            directory.discard();
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot delete the checkpoint " + directory.path() + ": " + e + "; delete it and restart the job",
                    e);
        }
    }

    /**
     * @param store      null if the store has no checkpoints
     * @param checkpoint the offset of the checkpoint that the store has loaded, or -1
     */
    private void replay(Task task, String topic, CheckpointedStore store, long checkpoint) throws InterruptedException {
        TopicPartition changelog = new TopicPartition(topic, task.partition());
        String topicId = topicId(changelog);
        LogReader reader = reader(changelog);
        long end = changelogs.end(changelog, reader);
        AtomicLong bytes = new AtomicLong();
        Replay.between(
                reader,
                checkpoint < 0 ? reader.startOffset() : checkpoint,
                end,
                stopping,
                checkpoint < 0 ? _ -> {} : requireNoGaps(topic, checkpoint, end),
                record -> {
                    bytes.setPlain(bytes.getPlain() + CheckpointSchedule.RECORD_OVERHEAD_BYTES + record.sizeInBytes());
                    task.restore(topic, record);
                });
        if (store == null || stopping.getAsBoolean() || !directories.containsKey(changelog)) {
            return;
        }
        if (checkpoint >= 0) {
            LOG.info(
                    "job {} restored {} from its checkpoint at offset {} up to offset {}",
                    job,
                    changelog,
                    checkpoint,
                    end);
        }
        replayedBytes += bytes.get();
        stores.add(new StoreCheckpointer(
                store,
                directories.get(changelog),
                topicId,
                reader,
                changelogs.track(task, changelog, end),
                bytes.get()));
    }

    private static Consumer<LogSlice> requireNoGaps(String topic, long checkpoint, long end) {
        if (checkpoint > end) {
            throw new UnusableCheckpointException(topic, "the committed state ends before it, at offset " + end, null);
        }
        ChangelogTail tail = new ChangelogTail(checkpoint, end);
        return slice -> tail.problem(slice).ifPresent(problem -> {
            throw new UnusableCheckpointException(topic, problem, null);
        });
    }

    private String topicId(TopicPartition changelog) {
        return logs.topicId(changelog.topic()).orElse("");
    }

    private LogReader reader(TopicPartition changelog) {
        return logs.reader(changelog.topic(), changelog.partition())
                .orElseThrow(() -> new IllegalStateException(
                        "partition " + changelog + " is not on this node; it was deleted, or is being moved"));
    }

    /** Returns whether a checkpoint was discarded because its files were damaged. Thread-safe. */
    boolean foundDamage() {
        return foundDamage;
    }

    /** Returns the size of the changelog records that were replayed into stores with checkpoints. */
    long replayedBytes() {
        return replayedBytes;
    }

    /** Returns the store to checkpoint after the next commit, or empty if none is due. */
    Optional<StoreCheckpointer> due(long now) {
        OptionalInt due = CheckpointSchedule.due(backlogs(now));
        return due.isPresent()
                ? Optional.of(stores.get(due.getAsInt())).filter(store -> !store.isPublishing())
                : Optional.empty();
    }

    /** Returns the stores to checkpoint before the tasks stop. */
    List<StoreCheckpointer> dueAtStop() {
        return CheckpointSchedule.dueAtStop(backlogs(System.nanoTime())).stream()
                .map(stores::get)
                .toList();
    }

    private List<CheckpointSchedule.Backlog> backlogs(long now) {
        return stores.stream().map(store -> store.backlog(now)).toList();
    }

    /** Returns all stores whose checkpoint is missing or behind. */
    List<StoreCheckpointer> changed() {
        long now = System.nanoTime();
        return stores.stream()
                .filter(store -> store.backlog(now).isWorthSaving())
                .toList();
    }

    /** Waits until the checkpoints are durable, and releases their directories. */
    @Override
    public void close() {
        try {
            for (StoreCheckpointer store : stores) {
                store.awaitPublished();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stores.clear();
            directories.values().forEach(CheckpointDirectory::close);
            directories.clear();
        }
    }
}
