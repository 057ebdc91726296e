package io.millrace.sql.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.RowEncoder;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Locks;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.SerialWriter;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.Key;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.state.State;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.Record;

/**
 * The record keys of one table, and the records that change it. The copies of a row without a primary key are numbered
 * from 0, so that each has a record key. The methods that take rows or keys must run within {@link #withKeys}.
 */
final class TableWriter implements AutoCloseable {

    private static final byte[] KEYS = State.group(0, 0);

    private final Resources resources;
    private final String id;
    private final Relation table;
    private final RowFormat format;
    private final SerialWriter writer;
    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final RowEncoder encoder;
    /** The offset of each record key that has a row, as far as {@link #reader} has read. */
    private State keys;

    private PartitionReader reader;
    private long readAt;

    TableWriter(Resources resources, CatalogEntry entry) {
        CatalogEntry.Member member = entry.members().getFirst();
        this.resources = resources;
        this.id = entry.id();
        this.table = member.relation();
        List<String> names = Exprs.map(table.columns(), Column::name);
        List<Integer> key = table.primaryKey().isEmpty() ? null : Exprs.map(table.primaryKey(), names::indexOf);
        this.format = new RowFormat(
                member.format().topic(), table.columns(), key, member.format().isAppendOnly(), false, false);
        this.encoder = new RowEncoder(format);
        this.writer = new SerialWriter(resources.node, format.topic());
    }

    String id() {
        return id;
    }

    String topic() {
        return format.topic();
    }

    /** The table may have been renamed. */
    private RelationName name() {
        return resources
                .catalog
                .read()
                .topicOwner(topic())
                .map(CatalogEntry::name)
                .orElse(table.name());
    }

    SerialWriter fence() {
        return writer;
    }

    long settledOffset(Cancellation cancellation) {
        return resources.epochs().reader(format.topic(), 0).settledOffset(cancellation);
    }

    /** Reads the topic to its end, and runs the action while no other thread uses the writer. */
    <T> T withKeys(Execution execution, Supplier<T> action) {
        Locks.acquire(lock, execution.cancellation(), execution.lockTimeoutMillis());
        try {
            catchUp(execution.cancellation());
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Returns null if the table has no primary key. */
    Key key(Object[] row) {
        return format.key() == null ? null : new Key(encoder.key(row));
    }

    /** Returns the offset of the record that has the key's row; -1 if it has none. */
    long writtenAt(Key key) {
        byte[] offset = keys.get(KEYS, key.bytes());
        return offset == null ? -1 : SortBytes.time(offset);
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
                keys.put(
                        KEYS,
                        RecordField.bytes(record.key()),
                        record.hasValue() ? SortBytes.ofTime(record.offset()) : null);
            }
        }
        readAt = System.nanoTime();
    }

    /** @param missing the error for a removed row that a table without a primary key lacks */
    List<SerialWriter.Write> records(List<Object[]> removed, List<Object[]> added, Supplier<SqlException> missing) {
        if (!format.isKeyed()) {
            return Exprs.map(added, row -> new SerialWriter.Write(null, value(row)));
        }
        // A null value is a deletion. All removals come first, so that keys may be exchanged.
        Map<Bytes, byte[]> changes = new LinkedHashMap<>();
        for (Object[] row : removed) {
            Bytes key = format.key() != null ? new Bytes(encoder.key(row)) : copy(row, changes, -1);
            if (key == null) {
                throw missing.get();
            }
            changes.put(key, null);
        }
        for (Object[] row : added) {
            byte[] value = value(row);
            Bytes key = format.key() != null ? new Bytes(encoder.key(row)) : copy(row, changes, 0);
            if (exists(key, changes)) {
                throw duplicate(key.value());
            }
            changes.put(key, value);
        }
        return changes.entrySet().stream()
                .map(change -> new SerialWriter.Write(change.getKey().value(), change.getValue()))
                .toList();
    }

    SqlException duplicate(byte[] key) {
        return SqlState.UNIQUE_VIOLATION.error(
                "duplicate key value violates the primary key of \"" + name() + "\": " + new String(key, UTF_8));
    }

    /** @throws SqlException if the table cannot hold the row */
    byte[] value(Object[] row) {
        for (int i = 0; i < row.length; i++) {
            Column column = table.columns().get(i);
            if (row[i] == null && (!column.nullable() || table.primaryKey().contains(column.name()))) {
                throw SqlState.NOT_NULL_VIOLATION.error("null value in column \"" + column.name() + "\" of relation \""
                        + name() + "\" violates not-null constraint");
            }
        }
        Bags.checked(RowCodec.encode(row));
        return encoder.value(row);
    }

    private boolean exists(Bytes key, Map<Bytes, byte[]> changes) {
        return changes.containsKey(key) ? changes.get(key) != null : keys.get(KEYS, key.value()) != null;
    }

    /** Returns the key of the next copy of a row, or with an offset of -1 that of the last; null if there is none. */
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
        return absent + offset < 0 ? null : key.apply(absent + offset);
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
