package io.millrace.streams.task;

import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.RecordException;
import io.millrace.streams.flow.Task;
import io.millrace.streams.plan.Operator;
import io.millrace.streams.plan.SubTopology;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** One sub-topology of a plan over one partition of each of its inputs. */
public final class PlannedTask implements Task {

    private final TaskId id;
    private final Counters counters = new Counters();
    private final Chain chain;
    private final List<SourcePartition> inputs = new ArrayList<>();
    private boolean tablesRead;
    /** Read by the workers of other tasks. */
    private volatile boolean readFromStart;

    /** @param partitions of each topic that the sub-topology reads */
    public PlannedTask(String job, SubTopology part, int partition, ToIntFunction<String> partitions, Output output) {
        this.id = new TaskId(part.number(), partition);
        this.chain = new Chain(job, part, partition, counters, output);
        for (Operator operator : part.sources()) {
            String topic = SubTopology.topic(job, operator);
            if (partition < partitions.applyAsInt(topic)) {
                inputs.add(switch (operator) {
                    case Operator.Source source -> new SourcePartition(topic, partition, source.key(), source.value(), source.extractor(),
                            source.table(), chain.of(source), counters);
                    case Operator.Repartition source -> new SourcePartition(topic, partition, source.key(), source.value(), null, source.table(),
                            chain.of(source), counters);
                    default -> throw new IllegalArgumentException(operator + " reads no topic");
                });
            }
        }
    }

    @Override
    public int partition() {
        return id.partition();
    }

    @Override
    public List<? extends InputPartition> inputs() {
        return inputs;
    }

    @Override
    public long processed() {
        return counters.processed;
    }

    @Override
    public long late() {
        return counters.late;
    }

    @Override
    public long dropped() {
        return counters.dropped;
    }

    @Override
    public Set<String> changelogs() {
        return chain.stores().keySet();
    }

    @Override
    public void restore(String changelog, Record record) {
        restore(changelog, Utils.toArray(record.key()), record.hasValue() ? Utils.toArray(record.value()) : null, record.timestamp());
    }

    public void restore(String changelog, byte[] key, byte[] value, long timestamp) {
        chain.stores().get(changelog).restore(key, value, timestamp);
    }

    @Override
    public long stateEntries() {
        return chain.stores().values().stream().mapToLong(StateStore::entries).sum();
    }

    /**
     * Always takes the record with the smallest timestamp (a table's before an event's), as long as every input has one or is known to have none now;
     * tables are read to their end first when the task starts.
     */
    @Override
    public int process(int max) {
        int done = 0;
        while (done < max) {
            SourcePartition input = choose();
            if (input == null) {
                return done;
            }
            long limit = limit(input);
            do {
                input.processHead();
                done++;
            } while (done < max && input.hasHead() && input.headTimestamp() < limit);
        }
        return done;
    }

    /** Notes whether all that the inputs held at the start is behind that commit. */
    @Override
    public void committed() {
        readFromStart = readFromStart || inputs.stream().allMatch(InputPartition::isReadFromStart);
    }

    @Override
    public boolean isReadFromStart() {
        return readFromStart;
    }

    private SourcePartition choose() {
        if (!tablesRead) {
            for (SourcePartition input : inputs) {
                if (input.isTable() && !input.isReadFromStart()) {
                    return input.hasHead() ? input : null;
                }
            }
            tablesRead = true;
        }
        SourcePartition chosen = null;
        for (SourcePartition input : inputs) {
            if (!input.hasHead()) {
                if (!input.isCaughtUp()) {
                    return null;
                }
            } else if (chosen == null || input.headTimestamp() < chosen.headTimestamp()
                    || input.headTimestamp() == chosen.headTimestamp() && input.isTable()) {
                chosen = input;
            }
        }
        return chosen;
    }

    /** Up to where the chosen input may run on without looking at the others again. */
    private long limit(SourcePartition chosen) {
        long limit = Long.MAX_VALUE;
        for (SourcePartition input : inputs) {
            if (input != chosen && input.hasHead()) {
                limit = Math.min(limit, input.headTimestamp());
            }
        }
        return limit;
    }

    @Override
    public void flush() {
        try {
            chain.flush();
        } catch (RuntimeException e) {
            throw new RecordException("task " + id + ", while forwarding its aggregates: " + e, e);
        }
    }
}
