package io.millrace.sql.job;

import io.millrace.sql.dataflow.Operation;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.state.State;
import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.StoreCheckpoint;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.UnusableCheckpointException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/** What the tasks of all views share: the state of one stage over one partition, and its changelog. */
abstract class StageTask implements Task {

    /** No step has this index. */
    static final byte[] TASK_STATE = State.group(-1, 0);

    final ViewJob job;
    final int stageNumber;
    final int partition;
    final Output output;
    final State state;
    final Context context;
    final List<ViewInput> inputs = new ArrayList<>();
    long now;

    private final String changelog;
    private final List<TombstoneWatch> watches = new ArrayList<>();

    StageTask(ViewJob job, int stageNumber, int partition, ToIntFunction<String> partitions, Output output, Host host) {
        this.job = job;
        this.stageNumber = stageNumber;
        this.partition = partition;
        this.output = output;
        this.changelog = job.changelog(stageNumber);
        this.state = new State(host.space(), (key, value) -> output.send(changelog, partition, key, value, now));
        this.context = new Context(state);
        for (String topic : job.sources().get(stageNumber)) {
            IntStream.range(0, partitions.applyAsInt(topic))
                    .filter(number -> job.taskOf(new TopicPartition(topic, number)) == partition)
                    .forEach(number -> inputs.add(new ViewInput(topic, number)));
        }
    }

    /** Called once the state is restored. */
    final void watchTombstones() {
        for (ViewInput input : inputs) {
            if (job.dataflow()
                    .reads()
                    .map(Operation.Read::format)
                    .anyMatch(
                            format -> format.topic().equals(input.topic()) && format.own() && !format.isAppendOnly())) {
                watches.add(new TombstoneWatch(input, state));
                input.watchTombstones(watches.getLast());
            }
        }
    }

    final void tickInputs(long time) {
        now = time;
        inputs.forEach(input -> input.follow(time));
        watches.forEach(watch -> watch.tick(time));
    }

    /** A position also moves without a record, past transaction markers. */
    final boolean hasMoved() {
        return inputs.stream().anyMatch(ViewInput::hasMoved) || watches.stream().anyMatch(TombstoneWatch::isUnsaved);
    }

    /** Ends a flush. The first input commits the counts. @param clock see {@link Problems#encode(long)} */
    final void flushStateAndInputs(long clock) {
        watches.forEach(TombstoneWatch::flush);
        state.flush();
        inputs.forEach(
                input -> input.flush((input == inputs.getFirst() ? context.problems() : Problems.NONE).encode(clock)));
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

    /** Only global tables and the DSL's joins ask, and a view has neither. */
    @Override
    public boolean isReadFromStart() {
        return true;
    }

    @Override
    public long processed() {
        return inputs.stream().mapToLong(ViewInput::processed).sum();
    }

    @Override
    public long dropped() {
        return context.errors();
    }

    @Override
    public long stateEntries() {
        return Math.max(0, state.size() - 1 - watches.size());
    }

    @Override
    public void close() {
        state.close();
    }
}
