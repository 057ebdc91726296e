package io.millrace.sql.job;

import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.Operation;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.operator.Receiver;
import io.millrace.sql.operator.SourceOperator;
import io.millrace.sql.operator.TimeBound;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.state.State;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.RowCodec;
import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.RecordException;
import io.millrace.streams.flow.StoreCheckpoint;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.UnrecoverableException;
import io.millrace.streams.flow.UnusableCheckpointException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/** One stage of a view over one partition. */
final class ViewTask implements Task {

    /** No step has this index. */
    private static final byte[] TASK_STATE = State.group(-1, 0);

    private final ViewJob job;
    private final int stageNumber;
    private final int partition;
    private final Output output;
    private final String changelog;
    private final State state;
    private final Context context;
    private final Stage stage;
    private final List<Input> inputs = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();
    private final Watermarks watermarks;

    /** The stages that this one sends its watermark to. */
    private final int[] laterStages;

    private final int advanceRecords;

    private byte[] saved;
    private Shuffle.Progress announced;
    private String metadata = "";
    private boolean readSinceFlush;
    private boolean commitRequested;
    private long now;
    private long processed;
    private long advancedAt;
    private long lateAtStart;
    private int turn;

    /** Where a watermark comes from: a source that this task reads, or a task of an earlier stage. */
    private static final class Sender {
        final Input input;
        final int stage;
        final int task;

        /** As a task has last reported it. */
        boolean caughtUp;

        Sender(Input input, int stage, int task) {
            this.input = input;
            this.stage = stage;
            this.task = task;
            this.caughtUp = stage < 0;
        }
    }

    private final class Input extends InputPartition {
        final List<Consumer<Record>> readers = new ArrayList<>();
        Record record;
        long flushedPosition = -1;

        Input(String topic) {
            super(topic, partition);
        }

        @Override
        protected long decode(Record next) {
            record = next;
            return 0;
        }

        @Override
        protected void process(long offset, long timestamp) {
            for (int i = 0; i < readers.size(); i++) {
                readers.get(i).accept(record);
            }
        }

        @Override
        protected RecordException failure(long offset, RuntimeException e) {
            if (e instanceof UnrecoverableException) {
                throw e;
            }
            return super.failure(offset, e);
        }

        @Override
        public void onRecordsLost(long from, long to) {
            throw new UnrecoverableException("offsets " + from + " to " + (to - 1) + " of " + topic() + "-" + partition
                    + " were deleted before they were read; drop the view or sink and create it again");
        }

        /** It is never empty once the task has committed, which FLUSH waits for. One input has the counts. */
        @Override
        public String metadata() {
            return this == inputs.getFirst() ? metadata : Problems.NONE.encode();
        }
    }

    ViewTask(ViewJob job, int stageNumber, int partition, ToIntFunction<String> partitions, Output output, Host host) {
        this.job = job;
        this.stageNumber = stageNumber;
        this.partition = partition;
        this.output = output;
        this.advanceRecords = host.advanceRecords();
        this.changelog = job.changelog(stageNumber);
        this.state = new State(host.space(), (key, value) -> output.send(changelog, partition, key, value, now));
        this.context = new Context(state);
        this.stage = new Stage(
                job,
                stageNumber,
                partition,
                context,
                (topic, target, key, value) -> output.send(topic, target, key, value, now));
        for (String topic : job.sources().get(stageNumber)) {
            if (partition < partitions.applyAsInt(topic)) {
                inputs.add(new Input(topic));
            }
        }
        Dataflow dataflow = job.dataflow();
        if (stageNumber == 0) {
            inputs.forEach(input -> addSources(input, host));
        } else {
            addShuffles(inputs.getFirst());
        }
        watermarks = new Watermarks(senders.size(), job.idleTimeoutMillis());
        laterStages = IntStream.range(0, dataflow.stages())
                .filter(later -> dataflow.hasWatermark() && dataflow.shuffles(stageNumber, later))
                .toArray();
    }

    private void addSources(Input input, Host host) {
        RegistryJson registry = host.registry(job.creator());
        List<Dataflow.Step> steps = job.dataflow().steps();
        Map<Operation.Read, List<Receiver>> shared = new HashMap<>();
        for (int id = 0; id < steps.size(); id++) {
            if (steps.get(id).operation() instanceof Operation.Read read
                    && read.format().topic().equals(input.topic())) {
                // Equal reads decode a record once, unless each has a state of its own.
                List<Receiver> outs = read.format().isAppendOnly()
                        ? shared.computeIfAbsent(read, _ -> new ArrayList<>())
                        : new ArrayList<>();
                outs.add(read.time() < 0 ? stage.receiver(id) : observingTime(read, input, stage.receiver(id)));
                if (outs.size() == 1) {
                    SchemaGuard guard = host.databaseTable(read.format())
                            .map(table -> new SchemaGuard(table, UnrecoverableException::new))
                            .orElse(null);
                    RecordDecoder decoder =
                            new RecordDecoder(read.format(), read.columns(), partition, registry, guard);
                    input.readers.add(
                            new SourceOperator(id, decoder, read.format().isAppendOnly(), context, all(outs))::read);
                }
            }
        }
    }

    private static Receiver all(List<Receiver> receivers) {
        return (row, weight) -> {
            for (int i = 0; i < receivers.size(); i++) {
                receivers.get(i).accept(row, weight);
            }
        };
    }

    private Receiver observingTime(Operation.Read read, Input input, Receiver out) {
        int sender = senders.size();
        senders.add(new Sender(input, -1, partition));
        long delay = read.format().watermark().delayMicros();
        return (row, weight) -> {
            if (row[read.time()] instanceof Long time && !DateTimes.isInfinite(time)) {
                watermarks.observeRecord(sender, TimeBound.plus(time, -delay), now);
            }
            out.accept(row, weight);
        };
    }

    private void addShuffles(Input input) {
        for (int earlier = 0; earlier < stageNumber && job.dataflow().hasWatermark(); earlier++) {
            for (int task = 0;
                    task < job.dataflow().tasks(earlier) && job.dataflow().shuffles(earlier, stageNumber);
                    task++) {
                senders.add(new Sender(input, earlier, task));
            }
        }
        input.readers.add(record -> Shuffle.receive(record.value().duplicate(), stage::receiver, this::observe));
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
    public int partition() {
        return partition;
    }

    @Override
    public List<? extends InputPartition> inputs() {
        return inputs;
    }

    @Override
    public void prepare(Function<String, Optional<StoreCheckpoint>> checkpoints) {
        Optional<StoreCheckpoint> checkpoint = checkpoints.apply(changelog);
        try {
            if (checkpoint.isPresent()) {
                state.load(checkpoint.get());
            }
        } catch (IOException | RuntimeException e) {
            throw new UnusableCheckpointException(changelog, "it cannot be loaded: " + e.getMessage(), e);
        }
    }

    @Override
    public Map<String, CheckpointedStore> checkpointedStores() {
        return Map.of(changelog, state);
    }

    @Override
    public Set<String> changelogs() {
        return Set.of(changelog);
    }

    @Override
    public void restore(String topic, Record record) {
        state.restore(RecordField.bytes(record.key()), RecordField.bytes(record.value()));
    }

    @Override
    public void begin(Map<TopicPartition, String> committed) {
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
        now = time;
        watermarks.tick(
                time, i -> senders.get(i).caughtUp && senders.get(i).input.isCaughtUp());
        if (commitRequested) {
            return false;
        }
        // A position also moves without a record, past transaction markers.
        commitRequested = watermarks.current() > context.watermark()
                || inputs.stream().anyMatch(input -> input.position() != input.flushedPosition)
                || (announced != null && !announced.caughtUp() && isCaughtUp());
        return commitRequested;
    }

    private boolean isCaughtUp() {
        return stageNumber == 0 && inputs.stream().allMatch(Input::isCaughtUp);
    }

    @Override
    public int process(int max) {
        int done = 0;
        for (int tried = 0; tried < inputs.size() && done < max; tried++) {
            turn = (turn + 1) % inputs.size();
            for (Input input = inputs.get(turn); done < max && input.hasHead(); done++) {
                input.processHead();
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
        metadata = context.problems().encode();
        byte[] current = RowCodec.encode(
                new Object[] {metadata, watermarks.save(), Exprs.map(senders, sender -> sender.caughtUp)});
        if (!Arrays.equals(current, saved)) {
            state.put(TASK_STATE, current);
            saved = current;
        }
        inputs.forEach(input -> input.flushedPosition = input.position());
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

    /** Only global tables and the DSL's joins ask, and a view has neither. */
    @Override
    public boolean isReadFromStart() {
        return true;
    }

    @Override
    public long processed() {
        return processed;
    }

    @Override
    public long late() {
        return context.problems().lateRows() - lateAtStart;
    }

    @Override
    public long dropped() {
        return context.errors();
    }

    @Override
    public long stateEntries() {
        return Math.max(0, state.size() - 1);
    }

    @Override
    public void close() {
        state.close();
    }
}
