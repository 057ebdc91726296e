package io.millrace.streams.job;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogReader.Isolation;
import io.millrace.api.plugin.PluginScope;
import io.millrace.streams.checkpoint.Checkpoint;
import io.millrace.streams.checkpoint.CheckpointSchedule;
import io.millrace.streams.flow.AnotherLifeException;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.Tasks;
import io.millrace.streams.heap.HeapAbortError;
import io.millrace.streams.heap.HeapGate;
import io.millrace.streams.heap.HeapGuard;
import io.millrace.streams.local.LocalCheckpoints;
import io.millrace.streams.plan.Plan;
import io.millrace.streams.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds local checkpoints for a shard that another node is still running, so that this node can take it over without
 * replaying the changelogs. It writes to no topic and does not fence the shard's owner.
 */
final class ShardWarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(ShardWarmUp.class);

    /** Ends the warm-up if the owner writes faster than this node restores. */
    private static final int MAX_ROUNDS = 5;

    private static final Output NO_OUTPUT = (topic, _, _, _, _, _) -> {
        throw new IllegalStateException("a task that is warming up wrote to the topic " + topic);
    };

    private final String job;
    private final String owner;
    private final Flow flow;
    private final Shard shard;
    private final LocalLogs logs;
    private final LocalCheckpoints checkpoints;
    private final Thread thread;
    private volatile boolean cancelled;
    private boolean lacksHeap;

    /**
     * @param owner  the name under which the heap guard knows the job
     * @param loader the class loader of the job's plugin
     */
    ShardWarmUp(
            String job,
            String owner,
            Flow flow,
            Shard shard,
            ClassLoader loader,
            LocalLogs logs,
            LocalCheckpoints checkpoints) {
        this.job = job;
        this.owner = owner;
        this.flow = flow;
        this.shard = shard;
        this.logs = logs;
        this.checkpoints = checkpoints;
        this.thread = PluginScope.threads(
                        loader,
                        Thread.ofPlatform()
                                .name(job + "-warm-up-" + shard.number())
                                .daemon()
                                .factory())
                .newThread(this::run);
    }

    ShardWarmUp start() {
        thread.start();
        return this;
    }

    /** Returns immediately. */
    void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }

    /** Returns whether it has finished, failed or been cancelled. It then holds no files. */
    boolean hasEnded() {
        return !thread.isAlive();
    }

    void join() throws InterruptedException {
        thread.join();
    }

    private void run() {
        HeapGate heap = HeapGuard.get().acquire(owner);
        heap.enter();
        heap.beginAttempt();
        try {
            Flow resolved = JobTopics.among(flow, logs);
            boolean hasRun = logs.partitions(Plan.checkpointTopic(job)).isPresent();
            if (!hasRun || resolved.stores().isEmpty()) {
                return;
            }
            LOG.info("job {} is warming up the state of shard {} before it moves here", job, shard.number() + 1);
            for (int round = 0; round < MAX_ROUNDS && !mustStop(); round++) {
                if (catchUp(resolved)) {
                    return;
                }
            }
        } catch (InterruptedException | RuntimeException | LinkageError | HeapAbortError e) {
            LOG.warn(
                    "job {} cannot warm up shard {}, which will restore its state after the move: {}",
                    job,
                    shard.number() + 1,
                    Run.message(e));
        } finally {
            heap.endAttempt();
            HeapGuard.get().release(owner);
        }
    }

    /** Once true, it stays true, so that an incomplete store is never taken for a restored one. */
    private boolean mustStop() {
        lacksHeap = lacksHeap || !HeapGate.passCurrent();
        return cancelled || lacksHeap;
    }

    /** Restores and checkpoints all tasks, and returns whether their previous checkpoints were nearly current. */
    private boolean catchUp(Flow resolved) throws InterruptedException {
        Checkpoint committed = Positions.read(logs, Plan.checkpointTopic(job), () -> cancelled);
        List<Task> tasks = new ArrayList<>();
        try (Tasks factory = resolved.begin(this::partitions);
                LocalState state = new LocalState(
                        job, logs, checkpoints, new CommittedChangelogs(resolved, committed), this::mustStop)) {
            try {
                List<Integer> counts = resolved.layout(this::partitions).tasks();
                for (int part = 0; part < counts.size(); part++) {
                    for (int partition = 0; partition < counts.get(part) && !cancelled; partition++) {
                        if (shard.contains(partition)) {
                            tasks.add(factory.make(part, partition, this::partitions, NO_OUTPUT));
                            state.restore(tasks.getLast());
                        }
                    }
                }
                for (StoreCheckpointer store : state.changed()) {
                    store.save();
                }
                return state.replayedBytes() < CheckpointSchedule.REPLAY_BYTES;
            } finally {
                tasks.forEach(Task::close);
            }
        } catch (AnotherLifeException e) {
            LOG.info("job {} restarts the warm-up of shard {}: {}", job, shard.number() + 1, e.getMessage());
            return false;
        }
    }

    private int partitions(String topic) {
        return logs.partitions(topic).orElse(0);
    }

    /** Changelogs that another node is writing. They are restored up to its last commit. */
    private record CommittedChangelogs(Flow flow, Checkpoint committed) implements LocalState.Changelogs {

        @Override
        public long end(TopicPartition changelog, LogReader reader) {
            long stable = reader.endOffset(Isolation.READ_COMMITTED);
            if (flow.parts().stream().noneMatch(part -> part.sources().contains(changelog.topic()))) {
                return stable;
            }
            Checkpoint.Position position = committed.positions().get(changelog);
            return position == null ? 0 : Math.min(stable, position.offset());
        }

        @Override
        public ChangelogProgress track(Task task, TopicPartition changelog, long offset) {
            return new ChangelogProgress.Fixed(offset);
        }
    }
}
