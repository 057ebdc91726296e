package io.millrace.sql.job;

import io.millrace.sql.dataflow.StoredJson;
import io.millrace.sql.epoch.Ticks;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.state.SpillBuffer;
import io.millrace.sql.state.State;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.UnrecoverableException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * A task of a view that shows only whole transactions. It may commit in the middle of a step, so a step of any size fits
 * the heap and the transaction timeout. Only complete steps reach the view's topic.
 */
final class TransactionalTask extends StageTask {

    private static final int VERSION = 1;

    /** The names of the components are stored. @param result null unless this is the last stage */
    record Saved(int version, long step, Problems problems, StepFeed.Saved feed, ResultWriter.Saved result) {}

    private final Host host;
    private final Stage stage;
    private final int lastStage;
    /** Whether this is the first stage of a view that uses the clock. */
    private final boolean ticks;

    /** The last time that this run has told the stages. */
    private long clock;

    private StepFeed feed;
    /** Null unless this is the last stage. */
    private ResultWriter writer;

    private Runnable listener;
    /** Null until the first commit of this run. */
    private Saved saved;

    private long step;
    private long announcedStep;
    private boolean commitRequested;

    TransactionalTask(
            ViewJob job, int stageNumber, int partition, ToIntFunction<String> partitions, Output output, Host host) {
        super(job, stageNumber, partition, partitions, output, host);
        this.host = host;
        this.lastStage = job.dataflow().stages() - 1;
        this.ticks = stageNumber == 0 && job.dataflow().usesClock();
        this.stage = new Stage(
                job,
                stageNumber,
                partition,
                context,
                (later, task, value) -> send(later, task, ShuffleFeed.ROWS, value),
                (key, before, after) -> writer.add(key, before, after));
    }

    private void send(int later, int task, byte kind, byte[] content) {
        output.send(
                job.shuffleTopic(later),
                task,
                null,
                ShuffleFeed.message(ShuffleFeed.sender(stageNumber, partition), step, kind, content),
                now);
    }

    @Override
    public void begin(Map<TopicPartition, String> committed) {
        byte[] stored = state.get(TASK_STATE);
        Saved start = stored == null
                ? new Saved(VERSION, 1, Problems.NONE, StepFeed.Saved.NEW, ResultWriter.Saved.first(job))
                : StoredJson.read(Utils.utf8(stored), Saved.class);
        if (start.version != VERSION) {
            throw new UnrecoverableException("its state has version " + start.version + "; upgrade the node");
        }
        step = start.step;
        announcedStep = step;
        context.restore(start.problems);
        stage.restoreClock();
        watchTombstones();
        context.setWatermark(Watermarks.UNBOUNDED);
        if (stageNumber == 0) {
            inputs.forEach(input -> input.addSources(job, host, context, (id, _) -> stage.receiver(id)));
            feed = new EpochFeed(job.dataflow(), inputs, host.epochs(), host.resultKey(job), start.feed);
        } else {
            feed = new ShuffleFeed(
                    job.dataflow(),
                    stageNumber,
                    inputs.getFirst(),
                    stage,
                    new SpillBuffer(state, State.group(-1, 1)),
                    start.feed);
        }
        if (stageNumber == lastStage) {
            writer = new ResultWriter(
                    job,
                    output,
                    host.epochs(),
                    host.resultKey(job),
                    new SpillBuffer(state, State.group(-1, 2)),
                    start.result);
        }
    }

    @Override
    public void useWakeup(Runnable wakeup) {
        listener = feed instanceof EpochFeed first ? first.listen(wakeup) : null;
    }

    @Override
    public boolean tick(long time) {
        tickInputs(time);
        if (ticks && feed instanceof EpochFeed first) {
            first.requestTick(time);
        }
        boolean requests = !commitRequested && hasMoved();
        commitRequested |= requests;
        return requests;
    }

    @Override
    public long nextTick() {
        return ticks ? Ticks.floor(now) + Ticks.INTERVAL_MILLIS : Long.MAX_VALUE;
    }

    @Override
    public int process(int max) {
        for (int done = 0; done < max; done++) {
            if (writer != null && writer.work(now)) {
                return done + 1;
            }
            if (stage.followClock()) {
                continue;
            }
            StepFeed.Outcome outcome = feed.advance(step, now);
            if (ticks && outcome == StepFeed.Outcome.PROGRESS && Ticks.of(feed.snapshot()) > clock) {
                announceClock(Ticks.of(feed.snapshot()));
            }
            if (outcome == StepFeed.Outcome.WAITING) {
                return done;
            }
            if (outcome == StepFeed.Outcome.STEP_COMPLETE) {
                completeStep();
            }
        }
        return max;
    }

    /** The time of a step precedes its rows, so that those that have already expired cause no work. */
    private void announceClock(long time) {
        clock = time;
        stage.moveClock(time);
        for (int later = 1; later <= lastStage; later++) {
            int tasks = job.dataflow().usesClock(later) ? job.dataflow().tasks(later) : 0;
            for (int task = 0; task < tasks; task++) {
                send(
                        later,
                        task,
                        ShuffleFeed.CLOCK,
                        ByteBuffer.allocate(Long.BYTES).putLong(time).array());
            }
        }
    }

    private void completeStep() {
        if (step == 1 && partition == 0) {
            stage.initialize();
        }
        stage.flush(Watermarks.UNBOUNDED);
        if (writer != null) {
            writer.complete(feed.snapshot());
        } else if (stageNumber == 0) {
            send(lastStage, 0, ShuffleFeed.SNAPSHOT, Utils.utf8(StoredJson.write(feed.snapshot())));
        }
        step++;
    }

    /** The earlier stages have already waited for the commit interval. */
    @Override
    public boolean wantsCommit() {
        return writer != null
                && writer.hasUncommittedResult()
                && feed instanceof ShuffleFeed later
                && later.isDrained(step);
    }

    @Override
    public void flush() {
        stage.flush(Watermarks.UNBOUNDED);
        for (int later = stageNumber + 1; later <= lastStage && step > announcedStep; later++) {
            int tasks = ShuffleFeed.sends(job.dataflow(), stageNumber, later)
                    ? job.dataflow().tasks(later)
                    : 0;
            for (int task = 0; task < tasks; task++) {
                send(later, task, ShuffleFeed.PROGRESS, new byte[0]);
            }
        }
        announcedStep = step;
        Saved current =
                new Saved(VERSION, step, context.problems(), feed.save(), writer == null ? null : writer.save());
        if (!current.equals(saved)) {
            state.put(TASK_STATE, Utils.utf8(StoredJson.write(current)));
            saved = current;
        }
        flushStateAndInputs(0);
        commitRequested = false;
    }

    @Override
    public void committed() {
        if (writer != null) {
            writer.committed(now);
        }
    }

    @Override
    public long late() {
        return 0;
    }

    @Override
    public void close() {
        super.close();
        if (listener != null) {
            host.epochs().timeline().unlisten(listener);
        }
    }
}
