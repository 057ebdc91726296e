package io.millrace.connect.sink;

import io.millrace.api.plugin.PluginScope;
import io.millrace.connect.pipeline.Pipeline;
import io.millrace.connect.task.PluginMeters;
import io.millrace.connect.task.StepListener.Step;
import io.millrace.connect.task.TaskHooks;
import io.millrace.connect.task.TaskSetup;
import io.millrace.connect.task.WorkerTask;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a sink task: polls, converts, transforms, puts; flushes and then commits offsets, so that what was not delivered is delivered
 * again. All on one thread.
 */
public final class SinkWorker implements WorkerTask {

    private static final Logger LOG = LoggerFactory.getLogger(SinkWorker.class);
    private static final long MAX_POLL_MS = 1_000;
    /** The consumer counts whole milliseconds, so a poll can end this early. Another one for the rest would double the cost of an idle task. */
    private static final long EARLY_MS = 2;

    private final TaskSetup setup;
    // Set by the controlling threads, read by the task's.
    private volatile boolean stopping;
    private volatile boolean pauseWanted;
    // Set by the task's thread, read by the one that stops it.
    private volatile SinkConsumer consumer;
    private volatile boolean stoppingPlugin;
    private volatile PollDeadline deadline;

    // The rest belongs to the task's thread.
    private SinkTask task;
    private TaskHooks hooks;
    private SinkContext context;
    private SinkBatch batch;
    private SinkOffsets offsets;
    private Assignment assignment;
    private final Redelivery redelivery = new Redelivery();
    private boolean pauseApplied;
    private boolean held;
    /** Why the last flush failed, or null. */
    private Exception unflushed;
    private boolean putSinceFlush;
    /** The steps that failed on records. Their success without any records resolves nothing. */
    private final Set<Step> failedOnRecords = EnumSet.noneOf(Step.class);

    public SinkWorker(TaskSetup setup, boolean paused) {
        this.setup = setup;
        this.pauseWanted = paused;
    }

    @Override
    public void run(Progress progress) throws Exception {
        try (PluginMeters meters = new PluginMeters(Map.of("connector", setup.id().connector(), "task", Integer.toString(setup.id().task())));
                Pipeline<SinkRecord> pipeline = Pipeline.open(setup.config(), setup.catalog(), setup.uses());
                RecordErrors recordErrors = new RecordErrors(setup);
                UnassignedPartitionCheck unread = new UnassignedPartitionCheck(setup)) {
            consumer = SinkGroup.consumer(setup);
            batch = new SinkBatch(setup, recordErrors);
            offsets = new SinkOffsets(setup, consumer, recordErrors);
            boolean clean = false;
            try {
                task = (SinkTask) setup.taskClass().getDeclaredConstructor().newInstance();
                context = new SinkContext(setup.settings(), consumer, recordErrors, new ReportedRecords(pipeline), meters.metrics());
                assignment = new Assignment(consumer, task, context, offsets, batch, this::onAssigned);
                hooks = new TaskHooks(setup, task);
                hooks.offerPlugins();
                hooks.offerPartitionCounts(topic -> consumer.partitionsFor(topic).size());
                hooks.offerEndOffsets((topic, number) -> consumer.endOffsets(Set.of(new TopicPartition(topic, number))).values().iterator().next());
                hooks.offerPositions((topic, number) -> consumer.position(new TopicPartition(topic, number)));
                task.initialize(context);
                task.start(setup.settings());
                SinkGroup.join(consumer, setup.config(), assignment);
                progress.running(task.version());
                work(pipeline, recordErrors, unread, progress);
                clean = true;
            } finally {
                end(clean);
            }
        }
    }

    private void work(Pipeline<SinkRecord> pipeline, RecordErrors errors, UnassignedPartitionCheck unread, Progress progress) throws Exception {
        pipeline.reportTo(progress);
        offsets.reportTo(progress);
        long patience = 0;
        deadline = new PollDeadline(SinkGroup.settings(setup), System.nanoTime());
        while (!stopping) {
            deadline.polled(System.nanoTime());
            hooks.refreshWarnings();
            applyPause();
            poll(pipeline, patience);
            assignment.check();
            if (assignment.isGiven()) {
                unread.check(consumer);
            }
            patience = MAX_POLL_MS;
            if (!redelivery.isOwed() || redelivery.isDue(System.nanoTime())) {
                deliver(errors, progress);
            }
            if (redelivery.isOwed()) {
                patience = Math.clamp(redelivery.msUntilDue(System.nanoTime()), 1, MAX_POLL_MS);
            }
            assignment.rewind();
            boolean asked = mayCommitNow() && context.takeCommitRequest();
            if (asked || offsets.msSinceCommit() + EARLY_MS >= setup.options().flushIntervalMs()) {
                commit(progress);
            }
            long timeout = context.takeTimeout();
            patience = Math.min(timeout >= 0 && !redelivery.isOwed() ? Math.min(timeout, patience) : patience,
                    Math.max(1, setup.options().flushIntervalMs() - offsets.msSinceCommit()));
        }
    }

    private void applyPause() {
        boolean wanted = pauseWanted;
        if (wanted && !pauseApplied) {
            context.requestCommit();
        }
        pauseApplied = wanted;
        hold();
    }

    private void onAssigned() {
        hold();
        consumer.endPendingFetches();
    }

    /** Nothing is fetched while the connector is paused, or the task has a batch to take again; what the task itself has paused stays so. */
    private void hold() {
        boolean holds = pauseApplied || redelivery.isOwed();
        if (holds) {
            // Also what has been assigned or resumed by the task meanwhile.
            consumer.pause(consumer.assignment());
        } else if (held) {
            Set<TopicPartition> partitions = new HashSet<>(consumer.assignment());
            partitions.removeAll(context.paused());
            consumer.resume(partitions);
        }
        held = holds;
    }

    private void poll(Pipeline<SinkRecord> pipeline, long patienceMs) throws InterruptedException {
        ConsumerRecords<byte[], byte[]> records;
        try {
            records = consumer.poll(Duration.ofMillis(patienceMs));
        } catch (WakeupException e) {
            return;
        } catch (org.apache.kafka.common.errors.InterruptException e) {
            throw (InterruptedException) new InterruptedException().initCause(e);
        }
        if (!records.isEmpty()) {
            batch.add(records, pipeline);
        }
    }

    private void deliver(RecordErrors errors, Progress progress) {
        long began = System.nanoTime();
        boolean hasRecords = !batch.isUntouched();
        try {
            task.put(batch.records());
            setup.counters().called(System.nanoTime() - began);
        } catch (RetriableException e) {
            if (!redelivery.isOwed()) {
                LOG.warn("task {}: put of {} records failed, will retry: {}", setup.id(), batch.records().size(), e.toString());
            }
            setup.counters().retriedAfter(e);
            setup.counters().retried();
            report(progress, Step.PUT, e, hasRecords);
            redelivery.owe(context.takeTimeout(), System.nanoTime());
            return;
        }
        errors.check();
        redelivery.done();
        if (!batch.isUntouched()) {
            offsets.delivered(batch.delivered());
        }
        putSinceFlush |= hasRecords;
        report(progress, Step.PUT, null, hasRecords);
        if (assignment.isGiven() && unflushed == null && !pauseApplied) {
            progress.progressed();
        }
    }

    private void report(Progress progress, Step step, Exception error, boolean hasRecords) {
        if (hasRecords && error != null) {
            failedOnRecords.add(step);
        } else if (hasRecords) {
            failedOnRecords.remove(step);
        }
        if (error != null || !failedOnRecords.contains(step)) {
            progress.completed(step, error);
        }
    }

    /** A task that cannot flush, but asks for it with every batch, would be given the same records again without a pause. */
    private boolean mayCommitNow() {
        return unflushed == null || offsets.msSinceCommit() >= MAX_POLL_MS;
    }

    private void commit(Progress progress) throws InterruptedException {
        unflushed = offsets.commit(task);
        report(progress, Step.FLUSH, unflushed, putSinceFlush);
        putSinceFlush = false;
        if (unflushed != null) {
            // It is polled again, in its order.
            batch.drop(consumer.assignment());
            redelivery.done();
        }
        assignment.rewind();
        setup.counters().lag(assignment.lag());
        setup.counters().partitions(assignment.size());
    }

    private void end(boolean clean) throws InterruptedException {
        // An interrupt has done its job by ending the call that hung. Left set, it would fail the plugin's cleanup.
        Thread.interrupted();
        try {
            if (assignment != null) {
                closeAll(clean);
            }
        } finally {
            Thread.interrupted();
            stopTask();
            Consumer<byte[], byte[]> closed = consumer;
            consumer = null;
            task = null;
            closed.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP).withTimeout(Duration.ofSeconds(2)));
        }
    }

    private void closeAll(boolean clean) throws InterruptedException {
        try {
            // What went well before a failure need not be delivered again; a task that had to be interrupted is not asked for more.
            assignment.end(clean || !stopping);
        } catch (RuntimeException | Error e) {
            if (clean) {
                throw e;
            }
            LOG.warn("task {}: cannot close its partitions after the failure: {}", setup.id(), e.toString());
        }
    }

    @Override
    public void requestStop() {
        stopping = true;
        wake();
    }

    @Override
    public void pause(boolean paused) {
        // Seen after the current poll: a wake-up could hit a rebalance.
        pauseWanted = paused;
    }

    @Override
    public String stall() {
        return deadline == null ? "" : deadline.check(System.nanoTime(), MAX_POLL_MS);
    }

    private void wake() {
        Consumer<byte[], byte[]> polling = consumer;
        if (polling != null) {
            polling.wakeup();
        }
    }

    @Override
    public void stopPlugin() {
        // Unlike a source's, a sink task's stop() may not come while put() runs: its own thread calls it.
    }

    @Override
    public boolean isStoppingPlugin() {
        return stoppingPlugin;
    }

    private void stopTask() {
        SinkTask running = task;
        if (running != null) {
            stoppingPlugin = true;
            try (var _ = PluginScope.of(setup.loader())) {
                running.stop();
            } catch (RuntimeException | Error e) {
                LOG.warn("task {}: stop failed: {}", setup.id(), e.toString());
            } finally {
                stoppingPlugin = false;
            }
        }
    }
}
