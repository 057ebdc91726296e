package io.millrace.sql.job;

import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.Operation;
import io.millrace.sql.epoch.Ticks;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.operator.Receiver;
import io.millrace.sql.operator.TimeBound;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.RowCodec;
import io.millrace.streams.flow.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** A task of an eventually consistent view: it processes records as they arrive. */
final class ViewTask extends StageTask {

    private final Stage stage;
    private final List<Sender> senders = new ArrayList<>();
    private final Watermarks watermarks;

    /** The stages that this one sends its watermark to. */
    private final int[] laterStages;

    private final int advanceRecords;

    private final boolean usesClock;
    /** Null unless this task has lookup joins. */
    private final LookupFeed lookups;

    private long flushedClock;
    private byte[] saved;
    private Shuffle.Progress announced;
    private boolean readSinceFlush;
    private boolean commitRequested;
    private long processed;
    private long advancedAt;
    private long lateAtStart;
    private int turn;

    /** Where a watermark comes from: a source that this task reads, or a task of an earlier stage. */
    private static final class Sender {
        final ViewInput input;
        final int stage;
        final int task;

        /** As a task has last reported it. */
        boolean caughtUp;

        long delayMicros;
        /** Whether a source has had a record since the last tick. */
        boolean heard = true;

        long silentSince;

        Sender(ViewInput input, int stage, int task) {
            this.input = input;
            this.stage = stage;
            this.task = task;
            this.caughtUp = stage < 0;
        }
    }

    ViewTask(ViewJob job, int stageNumber, int partition, ToIntFunction<String> partitions, Output output, Host host) {
        super(job, stageNumber, partition, partitions, output, host);
        this.advanceRecords = host.advanceRecords();
        Dataflow dataflow = job.dataflow();
        this.usesClock = dataflow.usesClock(stageNumber);
        this.lookups = stageNumber == 0 && !dataflow.lookupTopics().isEmpty()
                ? new LookupFeed(inputs, dataflow.lookupTopics(), host.epochs())
                : null;
        RowFormat result = dataflow.output();
        int target =
                dataflow.partitions() == 1 || !result.isKeyed() ? partition % dataflow.partitions() : Output.BY_KEY;
        this.stage = new Stage(
                job,
                stageNumber,
                partition,
                context,
                (later, task, value) -> output.send(job.shuffleTopic(later), task, null, value, now),
                (key, _, value) -> output.send(result.topic(), target, key, value, now));
        if (stageNumber == 0) {
            inputs.forEach(input -> input.addSources(
                    job,
                    host,
                    context,
                    (id, read) ->
                            read.time() < 0 ? stage.receiver(id) : observingTime(read, input, stage.receiver(id))));
        } else {
            addShuffles(inputs.getFirst());
        }
        watermarks = new Watermarks(senders.size(), job.idleTimeoutMillis());
        laterStages = IntStream.range(0, dataflow.stages())
                .filter(later -> dataflow.hasWatermark() && dataflow.shuffles(stageNumber, later))
                .toArray();
    }

    private Receiver observingTime(Operation.Read read, ViewInput input, Receiver out) {
        int sender = senders.size();
        Sender source = new Sender(input, -1, partition);
        senders.add(source);
        long delay = read.format().watermark().delayMicros();
        source.delayMicros = delay;
        return (row, weight) -> {
            source.heard = true;
            if (row[read.time()] instanceof Long time && !DateTimes.isInfinite(time)) {
                watermarks.observeRecord(sender, TimeBound.plus(time, -delay), now);
            }
            out.accept(row, weight);
        };
    }

    private void addShuffles(ViewInput input) {
        for (int earlier = 0; earlier < stageNumber && job.dataflow().hasWatermark(); earlier++) {
            for (int task = 0;
                    task < job.dataflow().tasks(earlier) && job.dataflow().shuffles(earlier, stageNumber);
                    task++) {
                senders.add(new Sender(input, earlier, task));
            }
        }
        input.addReader(record -> Shuffle.receive(record.value().duplicate(), stage::receiver, this::observe));
    }

    private void observe(Shuffle.Progress progress) {
        for (int i = 0; i < senders.size(); i++) {
            if (senders.get(i).stage == progress.stage() && senders.get(i).task == progress.task()) {
                senders.get(i).caughtUp = progress.caughtUp();
                watermarks.observe(i, progress.watermark());
            }
        }
    }

    @Override
    public void begin(Map<TopicPartition, String> committed) {
        stage.restoreClock();
        watchTombstones();
        saved = state.get(TASK_STATE);
        context.setWatermark(watermarks.current());
        if (saved != null) {
            Object[] fields = RowCodec.decode(saved);
            context.restore(Problems.decode((String) fields[0]));
            watermarks.restore((List<?>) fields[1]);
            context.setWatermark(watermarks.current());
            for (int i = 0; i < senders.size(); i++) {
                senders.get(i).caughtUp = (Boolean) ((List<?>) fields[2]).get(i);
            }
        }
        lateAtStart = context.problems().lateRows();
    }

    @Override
    public boolean tick(long time) {
        tickInputs(time);
        stage.moveClock(time);
        if (job.idleAdvance()) {
            advanceIdleSources(time);
        }
        watermarks.tick(
                time, i -> senders.get(i).caughtUp && senders.get(i).input.isCaughtUp());
        if (commitRequested) {
            return false;
        }
        commitRequested = watermarks.current() > context.watermark()
                || hasMoved()
                || (usesClock && Ticks.floor(time) > flushedClock)
                || (announced != null && !announced.caughtUp() && isCaughtUp());
        return commitRequested;
    }

    /** A silent source's watermark follows the clock, one timeout behind. It moves once a second, to save commits. */
    private void advanceIdleSources(long time) {
        for (int i = 0; i < senders.size() && stageNumber == 0; i++) {
            Sender source = senders.get(i);
            if (source.heard || !source.input.isCaughtUp()) {
                source.heard = false;
                source.silentSince = time;
            } else if (time - source.silentSince >= job.idleTimeoutMillis()) {
                watermarks.observe(i, 1000 * Ticks.floor(time - job.idleTimeoutMillis()) - source.delayMicros);
            }
        }
    }

    @Override
    public long nextTick() {
        return usesClock ? Ticks.floor(now) + Ticks.INTERVAL_MILLIS : Long.MAX_VALUE;
    }

    private boolean isCaughtUp() {
        return stageNumber == 0 && inputs.stream().allMatch(ViewInput::isCaughtUp);
    }

    @Override
    public int process(int max) {
        int done = 0;
        while (done < max && stage.followClock()) {
            done++;
        }
        while (lookups != null && done < max && lookups.processNext(now)) {
            done++;
        }
        for (int tried = 0; lookups == null && tried < inputs.size() && done < max; tried++) {
            turn = (turn + 1) % inputs.size();
            ViewInput input = inputs.get(turn);
            while (done < max && input.processNext()) {
                done++;
            }
        }
        processed += done;
        readSinceFlush |= done > 0;
        if (processed - advancedAt >= advanceRecords && watermarks.current() > context.watermark()) {
            advancedAt = processed;
            stage.advance(watermarks.current());
        }
        return done;
    }

    @Override
    public void flush() {
        if (saved == null && partition == 0) {
            stage.initialize();
        }
        stage.flush(watermarks.current());
        announce();
        byte[] current = RowCodec.encode(new Object[] {
            context.problems().encode(), watermarks.save(), Exprs.map(senders, sender -> sender.caughtUp)
        });
        if (!Arrays.equals(current, saved)) {
            state.put(TASK_STATE, current);
            saved = current;
        }
        flushedClock = stage.clock();
        flushStateAndInputs(flushedClock);
        readSinceFlush = false;
        commitRequested = false;
        advancedAt = processed;
    }

    private void announce() {
        if (laterStages.length == 0) {
            return;
        }
        Shuffle.Progress progress = new Shuffle.Progress(stageNumber, partition, context.watermark(), isCaughtUp());
        if (!progress.equals(announced) || (readSinceFlush && stageNumber == 0)) {
            for (int later : laterStages) {
                for (int task = 0; task < job.dataflow().partitions(); task++) {
                    output.send(job.shuffleTopic(later), task, null, progress.encode(), now);
                }
            }
            announced = progress;
        }
    }

    @Override
    public void committed() {}

    @Override
    public long late() {
        return context.problems().lateRows() - lateAtStart;
    }
}
