package io.millrace.sql.backend;

import io.millrace.api.log.LogReader;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.Receiver;
import io.millrace.sql.operator.SourceOperator;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.state.State;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/** The rows of a relation at the start of a query. A record that cannot be read is an error, unless the session skips it. */
final class TopicScan implements Cursor {

    /** A partition, and the offset at which the scan ends. */
    record Part(int number, PartitionReader reader, SourceOperator source, long end) {}

    /** @param pin null to read all that is committed */
    record Target(RelationName name, TopicFormat format, List<Column> columns, ReadSnapshot.Pin pin) {}

    final Target target;
    final ScanAccount account;

    private final Resources resources;
    private final RegistryJson registry;
    private final boolean isDatabaseTable;
    private final TopicFormat format;
    private final ScanRange range;
    private final Cancellation cancellation;
    private final Execution execution;
    private final Context context;
    private final List<Part> parts = new ArrayList<>();
    private Receiver changes = (_, _) -> {};
    private List<Column> columns;
    private Object[] appended;
    private boolean skipping;
    private int index;
    private Cursor folded;
    /** Null unless it is known. */
    private SourceTable table;

    TopicScan(
            Resources resources, Permissions permissions, Target target, List<ScanBound> bounds, Execution execution) {
        this.target = target;
        this.columns = target.columns;
        this.resources = resources;
        this.format = target.format;
        this.range = ScanRange.of(format, bounds);
        this.execution = execution;
        this.cancellation = execution.cancellation();
        this.context = new Context(new State(resources.space(), null));
        this.account = new ScanAccount(permissions, execution, context.state());
        permissions.keepRequiringRead(format.topic(), cancellation);
        this.registry = permissions.registry();
        this.isDatabaseTable = format.envelope() == TopicFormat.Envelope.DEBEZIUM
                && resources
                        .catalog
                        .read()
                        .owner(target.name)
                        .filter(CatalogEntry::isDatabaseSource)
                        .isPresent();
        this.table = target.pin != null
                ? target.pin.table()
                : isDatabaseTable ? resources.tables.find(format.topic()).orElse(null) : null;
        int partitions = resources.topics.partitions(format.topic());
        for (int partition = 0; partition < partitions; partition++) {
            if (partition < range.min(RecordField.PARTITION) || partition > range.max(RecordField.PARTITION)) {
                continue;
            }
            LogReader log = resources.topics.reader(format.topic(), partition);
            // A commit returns before its marker is written, and a session must read its own writes.
            long end = target.pin != null && partition < target.pin.ends().size()
                    ? target.pin.ends().get(partition)
                    : log.endOffset(
                            format.own() ? LogReader.Isolation.READ_UNCOMMITTED : LogReader.Isolation.READ_COMMITTED);
            long start = table != null
                    ? table.offsets().start()
                    : Math.max(log.startOffset(), range.min(RecordField.OFFSET));
            if (range.min(RecordField.TIMESTAMP) > 0) {
                start = Math.max(
                        start,
                        resources
                                .topics
                                .offsetAt(
                                        new TopicPartition(format.topic(), partition),
                                        range.min(RecordField.TIMESTAMP) / 1000)
                                .orElse(end));
            }
            SourceOperator source =
                    new SourceOperator(partition, decoder(partition), format.isAppendOnly(), context, (row, weight) -> {
                        appended = row;
                        changes.accept(row, weight);
                    });
            PartitionReader reader =
                    new PartitionReader(log, start).waitingForStore().accountedTo(account.addPartition());
            parts.add(new Part(
                    partition,
                    table == null ? reader : reader.withoutGaps(),
                    source,
                    Math.min(end - 1, range.max(RecordField.OFFSET)) + 1));
        }
    }

    private RecordDecoder decoder(int partition) {
        SchemaGuard guard = !isDatabaseTable
                ? null
                : table == null ? new SchemaGuard(target.name) : table.guard(target.name, false);
        return new RecordDecoder(format, columns, partition, registry, guard);
    }

    /** Reads further records with these types. */
    void use(List<Column> widened) {
        if (!widened.equals(columns)) {
            columns = widened;
            parts.forEach(part -> part.source.use(decoder(part.number)));
        }
    }

    /** Applies the schema changes of a database's table, and fails if one stops this reader. Returns whether it may stop at the offset. */
    boolean followSchema(long end) {
        SourceTable now =
                isDatabaseTable ? resources.tables.find(format.topic()).orElse(table) : null;
        if (now != null) {
            now.obstacle(target.name, "", format, target.columns).ifPresent(reason -> {
                throw SqlState.DATATYPE_MISMATCH.error(reason);
            });
            if (!now.equals(table)) {
                table = now;
                parts.forEach(part -> part.source.use(decoder(part.number)));
            }
        }
        return now == null || (!now.isChanging() && now.offsets().allows(end));
    }

    @Override
    public Object[] next() {
        for (; index < parts.size(); index++) {
            Part part = parts.get(index);
            Object[] row = format.isAppendOnly() ? nextAppended(part) : nextFolded(part);
            if (row != null) {
                return row;
            }
            folded = null;
        }
        return null;
    }

    private Object[] nextAppended(Part part) {
        appended = null;
        boolean more = true;
        while (appended == null && more) {
            more = read(part, part.end);
            requireNoBadRows();
        }
        return appended;
    }

    private Object[] nextFolded(Part part) {
        if (folded == null) {
            readTo(part, part.end);
            if (target.pin != null
                    && !new ReadSnapshot(resources, execution).isIntact(target.name, format, part.number, part.end)) {
                readTo(part, part.reader.stableOffset());
            }
            requireNoBadRows();
            folded = part.source.rows();
        }
        return folded.next();
    }

    private void readTo(Part part, long end) {
        boolean more = true;
        while (more) {
            more = read(part, end);
        }
    }

    /** Reads one record, and returns false if there is none before the offset. */
    boolean read(Part part, long end) {
        return LogBackend.reporting(() -> {
            Record record = part.reader.next(end, cancellation);
            if (record == null) {
                part.reader.release();
                // A decoder keeps its last record, and with that the whole slice.
                part.source.use(decoder(part.number));
                account.settle();
                return false;
            }
            if (!range.excludes(record)) {
                part.source.read(record);
            }
            account.read(record.sizeInBytes());
            return true;
        });
    }

    /** Returns the partitions for reading on after the scan. The receiver takes the changes. */
    List<Part> follow(Receiver receiver) {
        changes = receiver;
        return parts;
    }

    void requireNoBadRows() {
        try {
            if (!skipping) {
                context.requireNoBadRows();
            }
        } catch (SqlException e) {
            if (!"on".equals(execution.setting("skip_bad_rows"))) {
                throw new SqlException(e.state(), e.getMessage() + "; SET skip_bad_rows = on leaves such rows out", e);
            }
            skipping = true;
            execution.notice("bad rows are left out, such as " + e.getMessage());
        }
    }

    @Override
    public void close() {
        context.state().close();
        account.close();
    }
}
