package io.debezium.relational;

import io.debezium.data.Envelope.FieldName;
import io.debezium.data.Envelope.Operation;
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.pipeline.spi.Partition;
import io.debezium.util.Clock;
import io.millrace.cdc.type.UncheckedStruct;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.data.Struct;

/**
 * Creates the record for a snapshot row. Replaces Debezium's class of this name: a bundle's own classes take precedence
 * over those of its embedded jars. With the original, Connect validates the row and the {@code source} struct a second
 * time for each record, which takes a quarter of the snapshot thread's time.
 */
public final class SnapshotChangeRecordEmitter<P extends Partition> extends RelationalChangeRecordEmitter<P> {

    private final Object[] row;

    public SnapshotChangeRecordEmitter(
            P partition, OffsetContext offset, Object[] row, Clock clock, RelationalDatabaseConnectorConfig config) {
        super(partition, offset, clock, config);
        this.row = row;
    }

    @Override
    public Operation getOperation() {
        return Operation.READ;
    }

    @Override
    protected void emitReadRecord(Receiver<P> receiver, TableSchema table) throws InterruptedException {
        Struct key = table.keyFromColumnData(row);
        Struct after = table.valueFromColumnData(row);
        Instant now = getClock().currentTimeAsInstant();
        long nanos = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
        UncheckedStruct record = new UncheckedStruct(table.getEnvelopeSchema().schema())
                .set(FieldName.OPERATION, Operation.READ.code())
                .set(FieldName.AFTER, after)
                .set(FieldName.SOURCE, getOffset().getSourceInfo())
                .set(FieldName.TIMESTAMP, now.toEpochMilli())
                .set(FieldName.TIMESTAMP_US, nanos / 1_000)
                .set(FieldName.TIMESTAMP_NS, nanos);
        receiver.changeRecord(getPartition(), table, Operation.READ, key, record, getOffset(), null);
    }

    @Override
    protected Object[] getOldColumnValues() {
        throw new UnsupportedOperationException("a snapshot row has no old values");
    }

    @Override
    protected Object[] getNewColumnValues() {
        return row;
    }
}
