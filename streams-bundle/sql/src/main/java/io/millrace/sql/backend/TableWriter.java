package io.millrace.sql.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.RowEncoder;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.platform.FencedWriter;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.Record;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs INSERT, UPDATE and DELETE on one table, each as one transaction and one at a time in the whole cluster. The copies
 * of a row without a primary key are numbered from 0, so that each has a record key. Thread-safe.
 */
final class TableWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);
    private static final byte[] KEYS = State.group(0, 0);
    private static final byte[] PRESENT = {1};

    private final Resources resources;
    private final Relation table;
    private final RowFormat format;
    private final FencedWriter writer;

    /** Guards the fields below against {@link #close}. */
    private final ReentrantLock lock = new ReentrantLock();

    private final RowEncoder encoder;

    /** The record keys that have a row, as far as {@link #reader} has read. */
    private State keys;

    private PartitionReader reader;
    private long readAt;

    TableWriter(Resources resources, CatalogEntry.Member member) {
        this.resources = resources;
        this.table = member.relation();
        List<String> names = Exprs.map(table.columns(), Column::name);
        List<Integer> key = table.primaryKey().isEmpty() ? null : Exprs.map(table.primaryKey(), names::indexOf);
        this.format = new RowFormat(
                member.format().topic(), table.columns(), key, member.format().isAppendOnly(), false, false);
        this.encoder = new RowEncoder(format);
        this.writer = new FencedWriter(resources.node, format.topic());
    }

    /**
     * Returns the number of rows.
     *
     * @param removes whether each row of the plan starts with a row to remove
     * @param adds    whether it ends with a row to add
     */
    long write(Plan plan, boolean removes, boolean adds, Execution execution) {
        List<Object[]> rows = new ArrayList<>();
        writer.write(execution.cancellation(), () -> {
            lock.lock();
            try {
                catchUp(execution.cancellation());
                rows.clear();
                try (Cursor cursor = execution.run(plan)) {
                    for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                        execution.reserve(2 * Values.size(row));
                        rows.add(row);
                    }
                }
                return records(rows, removes, adds);
            } finally {
                lock.unlock();
            }
        });
        endEpoch();
        return rows.size();
    }

    /** Before the statement returns, so that views see a session's statements on several tables in their order. */
    private void endEpoch() {
        try {
            Catalog catalog = resources.catalog.read();
            catalog.owner(table.name())
                    .filter(entry -> NodeEpochs.hasTransactionalReader(catalog, entry))
                    .ifPresent(entry -> resources.epochs().endEpoch(entry, new Cancellation()));
        } catch (KafkaException | UncheckedIOException | SqlException e) {
            LOG.debug("the statement on {} is committed, and its views will end the epoch", table.name(), e);
        }
    }

    private void catchUp(Cancellation cancellation) {
        if (resources.topics.partitions(format.topic()) != 1) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    "topic " + format.topic() + " of a table must have one partition");
        }
        // After a long pause, compaction may have removed tombstones.
        if (keys == null || System.nanoTime() - readAt > TimeUnit.DAYS.toNanos(1)) {
            release();
            keys = new State(resources.space(), null);
            reader = new PartitionReader(resources.topics.reader(format.topic(), 0), 0);
        }
        long end = format.isKeyed() ? reader.highWatermark() : 0;
        for (Record record = reader.next(end, cancellation); record != null; record = reader.next(end, cancellation)) {
            if (record.hasKey()) {
                keys.put(KEYS, RecordField.bytes(record.key()), record.hasValue() ? PRESENT : null);
            }
        }
        readAt = System.nanoTime();
    }

    private List<FencedWriter.Write> records(List<Object[]> rows, boolean removes, boolean adds) {
        int width = table.columns().size();
        if (!format.isKeyed()) {
            return Exprs.map(rows, row -> new FencedWriter.Write(null, value(row)));
        }
        // A null value is a deletion. All removals come first, so that keys may be exchanged.
        Map<Bytes, byte[]> changes = new LinkedHashMap<>();
        for (Object[] row : removes ? rows : List.<Object[]>of()) {
            Object[] old = Arrays.copyOf(row, width);
            changes.put(format.key() != null ? new Bytes(encoder.key(old)) : copy(old, changes, -1), null);
        }
        for (Object[] row : adds ? rows : List.<Object[]>of()) {
            Object[] added = Arrays.copyOfRange(row, row.length - width, row.length);
            byte[] value = value(added);
            Bytes key = format.key() != null ? new Bytes(encoder.key(added)) : copy(added, changes, 0);
            if (exists(key, changes)) {
                throw SqlState.UNIQUE_VIOLATION.error("duplicate key value violates the primary key of \""
                        + table.name() + "\": " + new String(key.value(), UTF_8));
            }
            changes.put(key, value);
        }
        return changes.entrySet().stream()
                .map(change -> new FencedWriter.Write(change.getKey().value(), change.getValue()))
                .toList();
    }

    private byte[] value(Object[] row) {
        for (int i = 0; i < row.length; i++) {
            Column column = table.columns().get(i);
            if (row[i] == null && (!column.nullable() || table.primaryKey().contains(column.name()))) {
                throw SqlState.NOT_NULL_VIOLATION.error("null value in column \"" + column.name() + "\" of relation \""
                        + table.name() + "\" violates not-null constraint");
            }
        }
        Bags.checked(RowCodec.encode(row));
        return encoder.value(row);
    }

    private boolean exists(Bytes key, Map<Bytes, byte[]> changes) {
        return changes.containsKey(key) ? changes.get(key) != null : keys.get(KEYS, key.value()) != null;
    }

    /** Returns the key of the next copy of a row, or with an offset of -1 that of the last. */
    private Bytes copy(Object[] row, Map<Bytes, byte[]> changes, int offset) {
        String digest = encoder.digest(encoder.value(row));
        Function<Long, Bytes> key = number -> new Bytes(RowEncoder.rowId(digest + "-" + number));
        long present = -1;
        long absent = 0;
        while (exists(key.apply(absent), changes)) {
            present = absent;
            absent = 2 * absent + 1;
        }
        while (absent - present > 1) {
            long middle = present + (absent - present) / 2;
            if (exists(key.apply(middle), changes)) {
                present = middle;
            } else {
                absent = middle;
            }
        }
        if (absent + offset < 0) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    "a row of \"" + table.name() + "\" was not written by SQL, and can be deleted only by a tombstone");
        }
        return key.apply(absent + offset);
    }

    private void release() {
        if (keys != null) {
            keys.close();
            keys = null;
        }
    }

    @Override
    public void close() {
        writer.close();
        if (lock.tryLock()) {
            try {
                release();
            } finally {
                lock.unlock();
            }
        }
    }
}
