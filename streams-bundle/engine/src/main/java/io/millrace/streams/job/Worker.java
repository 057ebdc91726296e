package io.millrace.streams.job;

import io.millrace.api.job.ThreadProgress;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.streams.checkpoint.BatchIdentity;
import io.millrace.streams.checkpoint.TruncationDetector;
import io.millrace.streams.checkpoint.UnfitStateException;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.RunningTask;
import io.millrace.streams.flow.Task;
import io.millrace.streams.heap.HeapGate;
import io.millrace.streams.heap.HeapGuard;
import io.millrace.streams.local.LocalCheckpoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives some of a job's tasks on one thread, in one transaction at a time: restores their state, then processes and commits until told to stop.
 * A platform thread: the chains are bound to the CPU and would keep a carrier to themselves.
 */
final class Worker {

    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    /** What a task may process before it is the others' turn. */
    private static final int TURN = 1_000;
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CHECKPOINT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Without a commit for days, the broker forgets the group's offsets and the transactional id. */
    private static final long REFRESH_NANOS = TimeUnit.HOURS.toNanos(1);
    /** Who has nothing to commit hears only by trying that another node does its tasks. */
    private static final long LEAVING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final String job;
    private final Transactions transactions;
    private final List<Task> tasks;
    private final LocalLogs logs;
    private final JobStart.Ready ready;
    private final Predicate<String> settled;
    private final CommitPace pace;
    private final JobCounters counters;
    private final LocalState state;
    private final List<Feeder> feeders = new ArrayList<>();
    private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    private final Semaphore signals = new Semaphore(0);
    private boolean restored;
    private long checkpointCheckedAt = System.nanoTime();
    private final TaskCalls calls = new TaskCalls(signals::release);
    private volatile boolean stopping;
    private volatile boolean leaving;
    /** Set while it processes. */
    private volatile Thread thread;
    /** When a task last had its turn. */
    private volatile long turnAt;
    private volatile Progress progress = Progress.NONE;

    /**
     * @param ready   with the positions of all inputs
     * @param settled of an input topic, see {@link InputPartition#start}
     */
    Worker(String job, Transactions transactions, List<Task> tasks, LocalLogs logs, JobStart.Ready ready, Predicate<String> settled, CommitPace pace,
            JobCounters counters, LocalCheckpoints checkpoints) {
        this.job = job;
        this.state = new LocalState(job, logs, checkpoints, new ActiveChangelogs(ready.beginning().positions(), transactions), this::mustStop);
        this.transactions = transactions;
        this.tasks = tasks;
        this.logs = logs;
        this.ready = ready;
        this.settled = settled;
        this.counters = counters;
        this.pace = pace;
    }

    /** Reads the changelogs to their end. */
    void restore() throws InterruptedException {
        for (Task task : tasks) {
            state.restore(task);
            task.begin(ready.metadata());
            task.useWakeup(signals::release);
        }
        calls.open(tasks);
        restored = !stopping;
    }

    private LogReader reader(String topic, int partition) {
        return logs.reader(topic, partition).orElseThrow(() -> new IllegalStateException(
                "partition " + topic + "-" + partition + " is not on this node; it was deleted, or is being moved"));
    }

    /** Until {@link #stop}, ending with a commit, or a failure, ending with nothing. */
    void process(String job) throws InterruptedException {
        try {
            for (Task task : tasks) {
                for (InputPartition input : task.inputs()) {
                    TopicPartition partition = new TopicPartition(input.topic(), input.partition());
                    long position = ready.beginning().positions().get(partition);
                    TruncationDetector reader = ready.positions().input(partition, reader(input.topic(), input.partition()), position);
                    committed.put(partition, new OffsetAndMetadata(position, ready.metadata().get(partition)));
                    feeders.add(new Feeder(reader, input, position, () -> settled.test(input.topic()), signals::release));
                }
            }
            feeders.forEach(feeder -> feeder.start(job));
            turnAt = System.nanoTime();
            thread = Thread.currentThread();
            loop();
        } catch (OutOfMemoryError e) {
            // Stopping the feeders needs memory, and until then they keep the tasks reachable.
            HeapGuard.get().onFailure(e);
            throw e;
        } finally {
            thread = null;
            for (Feeder feeder : feeders) {
                feeder.stop();
            }
        }
    }

    /** Blocks while the heap guard examines other jobs. On the worker's thread. */
    private boolean mustStop() {
        if (!stopping && !HeapGate.passCurrent()) {
            stopping = true;
        }
        return stopping;
    }

    private void loop() throws InterruptedException {
        long committedAt = System.nanoTime();
        while (!mustStop()) {
            int done = 0;
            deliver();
            checkpointIfDue();
            calls.runPending();
            for (Task task : tasks) {
                done += turn(task);
            }
            if (done > 0) {
                committedAt = System.nanoTime();
                continue;
            }
            long now = System.nanoTime();
            if (isCommitDue(now)) {
                commit();
                continue;
            }
            if (!pace.isPending()) {
                tasks.forEach(Task::committed);
                if (now - committedAt > (leaving ? LEAVING_NANOS : REFRESH_NANOS)) {
                    committed.clear();
                    commit();
                    committedAt = now;
                }
            }
            publish();
            long idle = leaving ? LEAVING_NANOS : IDLE_NANOS;
            signals.tryAcquire(Math.min(pace.isPending() ? pace.untilDue(now) : idle, untilTick()), TimeUnit.NANOSECONDS);
            signals.drainPermits();
        }
        if (!restored) {
            // Processors may have written to incomplete stores in init(), which must not be committed.
            return;
        }
        if (pace.isPending() || !state.dueAtStop().isEmpty()) {
            commit();
        }
        for (StoreCheckpointer store : state.dueAtStop()) {
            store.save();
        }
    }

    private boolean isCommitDue(long now) {
        return pace.isDue(now) && !pace.postpone(lag());
    }

    private long lag() {
        return feeders.stream().mapToLong(Feeder::lag).sum();
    }

    private void checkpointIfDue() throws InterruptedException {
        long now = System.nanoTime();
        if (now - checkpointCheckedAt < CHECKPOINT_CHECK_NANOS) {
            return;
        }
        checkpointCheckedAt = now;
        Optional<StoreCheckpointer> due = state.due(now);
        if (due.isPresent()) {
            commit();
            due.get().save();
        }
    }

    /** Whether a damaged local checkpoint was found during restoration. Thread-safe. */
    boolean foundDamagedCheckpoint() {
        return state.foundDamage();
    }

    /** Skipped records, their dead letters and the output of a processor's {@code init} need a commit even if no record follows. */
    private void deliver() {
        boolean skipped = false;
        for (Feeder feeder : feeders) {
            try {
                skipped |= feeder.deliver();
            } catch (UnfitStateException truncated) {
                // Stores the loss with the unchanged position.
                committed.clear();
                commit();
                throw truncated;
            }
        }
        if (!pace.isPending() && (skipped || transactions.isOpen())) {
            pace.requireCommit(System.nanoTime());
        }
    }

    private long untilTick() {
        long next = Long.MAX_VALUE;
        for (Task task : tasks) {
            next = Math.min(next, task.nextTick());
        }
        return next == Long.MAX_VALUE ? next : TimeUnit.MILLISECONDS.toNanos(Math.max(0, next - System.currentTimeMillis()));
    }

    List<RunningTask> runningTasks() {
        return calls.tasks();
    }

    /** Commits between any two records, if it is time to. @return how many it processed */
    private int turn(Task task) {
        long began = System.nanoTime();
        turnAt = began;
        long before = began;
        int done = 0;
        if (task.tick(System.currentTimeMillis())) {
            long now = System.nanoTime();
            pace.processed(1, now - began, now);
            before = now;
        }
        while (done < TURN && before - began < TURN_NANOS && !mustStop()) {
            int stride = pace.stride();
            int processed = task.process(stride);
            long now = System.nanoTime();
            pace.processed(processed, now - before, now);
            done += processed;
            if (processed > 0 && (isCommitDue(now) || task.wantsCommit())) {
                commit();
                now = System.nanoTime();
            }
            if (processed < stride) {
                stopAtUnreadable(task);
                break;
            }
            before = now;
        }
        return done;
    }

    /** After a commit, so that whoever moves the position past the record loses none before it. */
    private void stopAtUnreadable(Task task) {
        for (InputPartition input : task.inputs()) {
            if (input.failure().isPresent()) {
                commit();
                throw input.failure().get();
            }
        }
    }

    private void commit() {
        long began = System.nanoTime();
        tasks.forEach(Task::flush);
        pace.committed(System.nanoTime() - began);
        Map<TopicPartition, OffsetAndMetadata> moved = new HashMap<>();
        Map<TopicPartition, Optional<BatchIdentity>> lastBatches = new HashMap<>();
        for (Feeder feeder : feeders) {
            InputPartition input = feeder.input();
            TopicPartition partition = new TopicPartition(input.topic(), input.partition());
            OffsetAndMetadata now = new OffsetAndMetadata(input.position(), input.metadata());
            if (!now.equals(committed.put(partition, now))) {
                moved.put(partition, now);
                lastBatches.put(partition, feeder.lastBatch());
            }
        }
        long sent = System.nanoTime();
        long written = ready.positions().commit(transactions, moved, lastBatches::get);
        pace.acknowledged(System.nanoTime() - sent);
        counters.committed(System.nanoTime() - began, written);
        tasks.forEach(Task::committed);
        publish();
    }

    private void publish() {
        long processed = 0;
        long late = 0;
        long dropped = 0;
        long entries = 0;
        for (Task task : tasks) {
            processed += task.processed();
            late += task.late();
            dropped += task.dropped();
            entries += task.stateEntries();
        }
        // At the first one and whenever their number has doubled, so that a flood does not fill the log.
        if (Long.highestOneBit(late) > progress.late()) {
            LOG.warn("job {} has dropped {} late records, so results of their windows are incomplete; raise the grace period, or the delay of "
                    + "a view's WATERMARK, above the age of the oldest record in a snapshot or backlog", job, late);
        }
        counters.processed(processed - progress.processed(), late - progress.late(), dropped - progress.dropped());
        Map<TopicPartition, Long> offsets = new HashMap<>();
        committed.forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        progress = new Progress(processed, late, dropped, entries, lag(), offsets);
    }

    void stop() {
        stopping = true;
        signals.release();
    }

    /** Whether another node is to do its tasks: it goes on until that one has begun, which a commit tells. */
    void leave(boolean soon) {
        leaving = soon;
        signals.release();
    }

    /** Without a commit. */
    void abandon() {
        stop();
        transactions.abandon();
    }

    /** Lets go of what the tasks hold. On the worker's thread, as its last act. */
    void end() {
        stopping = true;
        calls.close();
        state.close();
        for (Task task : tasks) {
            try {
                task.close();
            } catch (RuntimeException e) {
                LOG.warn("the job's task for partition {} did not close cleanly: {}", task.partition(), e.toString());
            }
        }
    }

    void close() {
        transactions.close();
    }

    /** Empty unless it is processing. Thread-safe. @param prefix makes the names of its partitions unique in the job */
    Optional<ThreadProgress> thread(String prefix, boolean holdsBackInput, long commitMillis) {
        Thread running = thread;
        if (running == null) {
            return Optional.empty();
        }
        Progress now = progress;
        Map<String, Long> offsets = new HashMap<>();
        for (Feeder feeder : feeders) {
            TopicPartition partition = new TopicPartition(feeder.input().topic(), feeder.input().partition());
            offsets.put(prefix + "/" + partition, now.committed().getOrDefault(partition, -1L));
        }
        return Optional.of(new ThreadProgress(offsets, !holdsBackInput && now.lag() > 0, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - turnAt),
                commitMillis, () -> List.of(running.getStackTrace())));
    }

    Progress progress() {
        return progress;
    }

    /** As of the last commit, or later. @param lag records that could be read and are not yet processed */
    record Progress(long processed, long late, long dropped, long stateEntries, long lag, Map<TopicPartition, Long> committed) {
        static final Progress NONE = new Progress(0, 0, 0, 0, 0, Map.of());

        static Progress of(List<Progress> parts) {
            Map<TopicPartition, Long> committed = new HashMap<>();
            parts.forEach(part -> committed.putAll(part.committed()));
            return new Progress(sum(parts, Progress::processed), sum(parts, Progress::late), sum(parts, Progress::dropped), sum(parts, Progress::stateEntries),
                    sum(parts, Progress::lag), committed);
        }

        private static long sum(List<Progress> parts, ToLongFunction<Progress> figure) {
            return parts.stream().mapToLong(figure).sum();
        }
    }
}
