package io.millrace.sql.job;

import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.Operation;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.Receiver;
import io.millrace.sql.operator.SourceOperator;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.RelationName;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.RecordException;
import io.millrace.streams.flow.UnrecoverableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.Record;

/** A partition that a task of a view reads. For a table of a database, it follows the schema changes. */
final class ViewInput extends InputPartition {

    /** How long an event that does not fit waits for its source to notice the change. */
    private static final long MISMATCH_MILLIS = 15_000;

    private final List<Consumer<Record>> readers = new ArrayList<>();
    /** Each gives one read a decoder for the table's state, and returns whether it can continue. */
    private final List<Predicate<SourceTable>> followers = new ArrayList<>();

    private Supplier<Optional<SourceTable>> tables = Optional::empty;
    private SourceTable table;
    private boolean held;
    /** Null unless the topic is that of a table or view whose rows can change. */
    private TombstoneWatch tombstones;

    private SchemaGuard.MismatchException mismatch;
    private long mismatchAt;
    private Record record;
    private long processed;
    private long flushedPosition = -1;
    private String metadata = "";

    ViewInput(String topic, int partition) {
        super(topic, partition);
    }

    void watchTombstones(TombstoneWatch watch) {
        tombstones = watch;
    }

    void addReader(Consumer<Record> reader) {
        readers.add(reader);
    }

    /** Adds the steps that read the topic. @param receivers returns who takes the rows of a step */
    void addSources(ViewJob job, Host host, Context context, BiFunction<Integer, Operation.Read, Receiver> receivers) {
        List<Dataflow.Step> steps = job.dataflow().steps();
        Map<Operation.Read, List<Receiver>> shared = new HashMap<>();
        for (int id = 0; id < steps.size(); id++) {
            if (steps.get(id).operation() instanceof Operation.Read read
                    && read.format().topic().equals(topic())) {
                // Equal reads decode a record once, unless each has a state of its own.
                List<Receiver> outs = read.format().isAppendOnly()
                        ? shared.computeIfAbsent(read, _ -> new ArrayList<>())
                        : new ArrayList<>();
                outs.add(receivers.apply(id, read));
                if (outs.size() == 1) {
                    addSource(id, read, job, host, context, read.format().isAppendOnly() ? all(outs) : outs.getFirst());
                }
            }
        }
    }

    private void addSource(int id, Operation.Read read, ViewJob job, Host host, Context context, Receiver out) {
        RegistryJson registry = host.registry(job.creator());
        Function<SchemaGuard, RecordDecoder> decoder =
                guard -> new RecordDecoder(read.format(), read.columns(), partition(), registry, guard);
        Optional<RelationName> name = host.databaseTable(job, read.format());
        SourceOperator source = new SourceOperator(
                id,
                decoder.apply(name.map(SchemaGuard::new).orElse(null)),
                read.format().isAppendOnly(),
                context,
                out);
        source.forgetExpiredRows(read.format().envelope() == TopicFormat.Envelope.DEBEZIUM);
        readers.add(source::read);
        if (name.isPresent()) {
            String topicId = host.epochs().id(topic());
            tables = () -> host.epochs().timeline().table(topicId);
            followers.add(now -> {
                source.use(decoder.apply(now.guard(name.get(), job.dataflow().isTransactional())));
                return now.obstacle(name.get(), job.name(), read.format(), read.columns())
                        .isEmpty();
            });
        }
    }

    private static Receiver all(List<Receiver> receivers) {
        return (row, weight) -> {
            for (int i = 0; i < receivers.size(); i++) {
                receivers.get(i).accept(row, weight);
            }
        };
    }

    /**
     * Applies the table's schema changes.
     *
     * @return false while one is under way, or stops the view
     * @throws UnrecoverableException if an event does not fit, and no change explains it
     */
    boolean follow(long now) {
        SourceTable current = tables.get().orElse(table);
        if (!Objects.equals(current, table)) {
            table = current;
            mismatch = null;
            held = !followers.stream().allMatch(follower -> follower.test(current))
                    || current.phase() != SourceTable.Phase.CURRENT;
        }
        if (mismatch == null) {
            mismatchAt = now;
        } else if (now - mismatchAt > MISMATCH_MILLIS) {
            throw new UnrecoverableException(mismatch.getMessage());
        }
        return !held && mismatch == null;
    }

    /** Processes one record if it can. An event that does not fit stays, and repeating it is harmless. */
    boolean processNext() {
        if (held || mismatch != null || !hasHead()) {
            return false;
        }
        if (tombstones != null) {
            tombstones.read(record.timestamp());
        }
        try {
            processHead();
            processed++;
            return true;
        } catch (SchemaGuard.MismatchException e) {
            mismatch = e;
            return false;
        }
    }

    /** Only while {@link #hasHead}. */
    Record head() {
        return record;
    }

    long processed() {
        return processed;
    }

    boolean isCompacted() {
        return tombstones != null;
    }

    boolean isDatabaseTable() {
        return !followers.isEmpty();
    }

    boolean precedesSnapshot(long end) {
        return table != null && table.offsets().precedesSnapshot(end);
    }

    boolean hasMoved() {
        return position() != flushedPosition;
    }

    void flush(String newMetadata) {
        flushedPosition = position();
        metadata = newMetadata;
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
        if (e instanceof UnrecoverableException || e instanceof SchemaGuard.MismatchException) {
            throw e;
        }
        return super.failure(offset, e);
    }

    @Override
    public void onRecordsLost(long from, long to) {
        throw new UnrecoverableException("offsets " + from + " to " + (to - 1) + " of " + topic() + "-" + partition()
                + " were deleted before they were read; drop the view or sink and create it again");
    }

    /** It is never empty once the task has committed, which FLUSH waits for. */
    @Override
    public String metadata() {
        return metadata;
    }
}
