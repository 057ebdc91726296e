package io.millrace.sql.job;

import io.millrace.database.event.CommitMarker;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Epochs;
import io.millrace.sql.epoch.Snapshot;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.RowEncoder;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.state.SpillBuffer;
import io.millrace.sql.state.State;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.RowCodec;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.UnrecoverableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * Holds back the changes of a transactional view until their step is complete, writes their net effect, and then tells
 * the epoch log where it ends. A rebuilt or replaced view reads its topic before its first write, and so writes only the
 * differences.
 */
final class ResultWriter {

    /** A step up to this size is one Kafka transaction. A larger one could exceed its timeout. */
    private static final int MAX_ATOMIC_RECORDS = 100_000;

    private static final long MAX_ATOMIC_BYTES = 64 << 20;
    /** Longer values are compared by their digests. */
    private static final int MAX_COMPARED_BYTES = 512;
    /** The epoch log may have lost the last result, or have a fenced task's after it. */
    private static final long REPEAT_MILLIS = 2_000;

    /** A broker takes longer to restart. */
    private static final long CHECK_MILLIS = 1_000;

    private static final int LOADED_AT_ONCE = 1_000;

    enum Phase {
        /** Another job still writes the topic. The changes add up to the whole result. */
        STANDBY,
        LOADING,
        COLLECTING,
        WRITING
    }

    /**
     * The names of the components are stored.
     *
     * @param snapshot that of the last complete step
     * @param counts of what is written so far
     * @param sequence the number of append-only rows
     */
    record Saved(Phase phase, Snapshot snapshot, CommitMarker counts, long sequence) {
        static Saved first(ViewJob job) {
            return new Saved(
                    job.standby() ? Phase.STANDBY : Phase.LOADING, Snapshot.NONE, new CommitMarker(1, 0, 0), 0);
        }
    }

    private final String job;
    private final Dataflow dataflow;
    private final RowFormat format;
    private final RowEncoder encoder;
    private final Output output;
    private final Epochs epochs;
    private final String resultKey;
    /** By record key: the values before and after the step. Append-only rows are in their order, with key and value. */
    private final SpillBuffer changes;
    /** By partition, the last offset. */
    private List<LongSupplier> written;

    private final List<Supplier<EpochRecord>> uncommitted = new ArrayList<>();
    private Iterator<Record> existing;
    private Phase phase;
    private Snapshot snapshot;
    private long number;
    private long records;
    private long rows;
    private long sequence;
    private boolean flushed;
    private EpochRecord last;
    private long offeredAt;
    private long checkedAt;

    ResultWriter(ViewJob job, Output output, Epochs epochs, String resultKey, SpillBuffer changes, Saved saved) {
        this.job = job.name();
        this.dataflow = job.dataflow();
        this.format = dataflow.output();
        this.encoder = new RowEncoder(format);
        this.output = output;
        this.epochs = epochs;
        this.resultKey = resultKey;
        this.changes = changes;
        requireLastResult();
        this.written = lastOffsets();
        this.phase = saved.phase;
        this.snapshot = saved.snapshot;
        this.number = saved.counts.number();
        this.records = saved.counts.records();
        this.rows = saved.counts.rows();
        this.sequence = saved.sequence;
        if ((phase == Phase.COLLECTING || phase == Phase.STANDBY) && !snapshot.equals(Snapshot.NONE)) {
            // The commit proves that no successor had written when the end offsets were read.
            announce();
        }
    }

    /** Further records would take the offsets of the lost ones, and so hide the loss. */
    private void requireLastResult() {
        if (epochs.hasLostResult(format.topic(), dataflow.revisionNumber())) {
            throw new UnrecoverableException(
                    "topic " + format.topic() + " has lost records; drop the view or sink and create it again");
        }
    }

    private List<LongSupplier> lastOffsets() {
        return Exprs.map(epochs.ends(format.topic()), end -> () -> end - 1);
    }

    void add(byte[] key, byte[] before, byte[] after) {
        if (format.appendOnly()) {
            changes.put(ByteBuffer.allocate(Long.BYTES).putLong(sequence++).array(), pair(key, after));
        } else {
            byte[] known = changes.get(key);
            changes.put(key, pair(known == null ? comparable(before) : parts(known)[0], after));
        }
    }

    private byte[] comparable(byte[] value) {
        return value == null || value.length <= MAX_COMPARED_BYTES ? value : Utils.utf8(encoder.digest(value));
    }

    private static byte[] pair(byte[] first, byte[] second) {
        return RowCodec.encode(
                new Object[] {first == null ? null : new Bytes(first), second == null ? null : new Bytes(second)});
    }

    private static byte[][] parts(byte[] pair) {
        Object[] parts = RowCodec.decode(pair);
        return new byte[][] {
            parts[0] instanceof Bytes first ? first.value() : null,
            parts[1] instanceof Bytes second ? second.value() : null
        };
    }

    void complete(Snapshot reached) {
        snapshot = reached;
        if (phase != Phase.STANDBY) {
            phase = Phase.WRITING;
        } else if (epochs.syncedTimeline()
                .swapEpoch(resultKey, dataflow.revisionNumber())
                .filter(epoch -> reached.epoch() >= epoch)
                .isPresent()) {
            written = lastOffsets();
            phase = Phase.LOADING;
        } else {
            announce();
        }
    }

    /** Does some of the work that must precede further changes, and returns false if there is none. */
    boolean work(long now) {
        switch (phase) {
            case LOADING -> load();
            case WRITING -> write(now);
            case STANDBY, COLLECTING -> {
                return false;
            }
        }
        return true;
    }

    /** After a restart it begins again, with the same result. */
    private void load() {
        if (existing == null) {
            existing = dataflow.revisionNumber() > 0 ? epochs.read(format.topic()) : Collections.emptyIterator();
        }
        for (int i = 0; i < LOADED_AT_ONCE && existing.hasNext(); i++) {
            Record record = existing.next();
            if (!Utils.utf8(record.key()).equals(CommitMarker.KEY)) {
                byte[] key = RecordField.bytes(record.key());
                byte[] known = changes.get(key);
                changes.put(
                        key,
                        pair(comparable(RecordField.bytes(record.value())), known == null ? null : parts(known)[1]));
            }
        }
        if (!existing.hasNext()) {
            phase = snapshot.equals(Snapshot.NONE) ? Phase.COLLECTING : Phase.WRITING;
        }
    }

    private void write(long now) {
        if (Math.abs(now - checkedAt) > CHECK_MILLIS && changes.first() != null) {
            requireLastResult();
            checkedAt = now;
        }
        long bytes = 0;
        for (int i = 0; i < MAX_ATOMIC_RECORDS && bytes < MAX_ATOMIC_BYTES && changes.first() != null; i++) {
            State.Entry change = changes.poll();
            bytes += change.value().length;
            byte[][] parts = parts(change.value());
            write(format.appendOnly() ? parts[0] : change.item(), format.appendOnly() ? null : parts[0], parts[1], now);
        }
        if (changes.first() == null) {
            if (records > 0 || number == 1) {
                if (format.text()) {
                    send(
                            Utils.utf8(CommitMarker.KEY),
                            Utils.utf8("{}"),
                            now,
                            List.of(new RecordHeader(
                                    CommitMarker.HEADER,
                                    Utils.utf8(new CommitMarker(number, records, rows).header()))));
                }
                number++;
                records = 0;
            }
            phase = Phase.COLLECTING;
            announce();
        }
    }

    private void write(byte[] key, byte[] before, byte[] after, long now) {
        // The rows of an earlier revision were not counted.
        rows += (after == null ? 0 : 1) - (before == null || number == 1 ? 0 : 1);
        if (before == null ? after != null : !Arrays.equals(before, comparable(after))) {
            send(key, after, now, List.of());
            records++;
        }
    }

    private void send(byte[] key, byte[] value, long now, List<Header> headers) {
        int partition = key == null || dataflow.partitions() == 1
                ? 0
                : Utils.toPositive(Utils.murmur2(key)) % Math.min(written.size(), dataflow.partitions());
        written.set(partition, output.sendForOffset(format.topic(), partition, key, value, now, headers));
    }

    /** A standby job tells how far it is under its own name. */
    private void announce() {
        String key = phase == Phase.STANDBY ? job : resultKey;
        Snapshot reached = snapshot;
        List<LongSupplier> offsets = List.copyOf(written);
        uncommitted.add(() -> new EpochRecord.Result(
                key,
                dataflow.revisionNumber(),
                reached.epoch(),
                reached.roots(),
                Exprs.map(offsets, offset -> offset.getAsLong() + 1)));
    }

    boolean hasUncommittedResult() {
        return !uncommitted.isEmpty();
    }

    /** Called before each commit. */
    Saved save() {
        changes.spill();
        flushed = true;
        return new Saved(phase, snapshot, new CommitMarker(number, records, rows), sequence);
    }

    void committed(long now) {
        if (flushed) {
            for (Supplier<EpochRecord> result : uncommitted) {
                offer(result.get(), now);
            }
            uncommitted.clear();
            flushed = false;
        }
        if (last != null && Math.abs(now - offeredAt) > REPEAT_MILLIS) {
            offer(last, now);
        }
    }

    private void offer(EpochRecord result, long now) {
        last = result;
        offeredAt = now;
        epochs.offer(result);
    }
}
