package io.millrace.cdc.chunk;

import io.debezium.connector.postgresql.PostgresOffsetContext;
import io.debezium.connector.postgresql.PostgresPartition;
import io.debezium.pipeline.notification.NotificationService;
import io.debezium.pipeline.source.snapshot.incremental.IncrementalSnapshotContext;
import io.debezium.pipeline.source.snapshot.incremental.SignalBasedIncrementalSnapshotChangeEventSource;
import io.debezium.pipeline.source.spi.SnapshotProgressListener;
import io.debezium.pipeline.spi.ChangeRecordEmitter;
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.relational.TableId;
import io.debezium.spi.schema.DataCollectionId;
import io.debezium.util.Clock;

/** An incremental snapshot that uses watermarks in a signal table to find the changes that supersede a chunk. */
public final class SignalledSnapshot
        extends SignalBasedIncrementalSnapshotChangeEventSource<PostgresPartition, TableId> {

    private final Chunks chunks;

    public SignalledSnapshot(
            Chunks chunks,
            Clock clock,
            SnapshotProgressListener<PostgresPartition> progress,
            NotificationService<PostgresPartition, PostgresOffsetContext> notifications) {
        super(
                chunks.config,
                chunks.schema.database(),
                chunks.dispatcher,
                chunks.schema,
                clock,
                progress,
                chunks.listener,
                notifications);
        this.chunks = chunks;
    }

    @Override
    protected void preReadChunk(IncrementalSnapshotContext<TableId> snapshot) {
        super.preReadChunk(snapshot);
        chunks.begin();
    }

    @Override
    protected void postReadChunk(IncrementalSnapshotContext<TableId> snapshot) {
        chunks.end(window);
    }

    @Override
    protected void deduplicateWindow(DataCollectionId table, Object key) {
        super.deduplicateWindow(table, RowKey.of(key));
    }

    @Override
    protected ChangeRecordEmitter<PostgresPartition> getChangeRecordEmitter(
            PostgresPartition partition, TableId table, OffsetContext offset, Object[] row) {
        return chunks.emitter(table, super.getChangeRecordEmitter(partition, table, offset, row));
    }
}
