package io.millrace.cdc.stream;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorTask;
import io.debezium.connector.postgresql.PostgresOffsetContext;
import io.debezium.connector.postgresql.PostgresPartition;
import io.debezium.connector.postgresql.PostgresSchema;
import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.pipeline.spi.Partition;
import io.millrace.api.capture.CaptureOwner;
import io.millrace.cdc.type.MetadataConnection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Debezium's task, changed to receive changes as soon as the server sends them instead of polling. It also processes
 * {@link StreamSignals}, and acknowledges a committed offset to the server without reading it back from the offset
 * store, which Debezium does between any two polls.
 */
public final class LowLatencyTask extends PostgresConnectorTask {

    // Written by the starting thread; read by the streaming thread, which starts concurrently.
    private volatile Consumer<ReplicationStream> signals = _ -> {};
    /** Used by the committing thread only. */
    private Map<String, ?> latest;
    // Written by the committing thread; read by the thread that acknowledges the LSN to the server.
    private volatile Map<String, ?> committed;
    private volatile Thread acknowledgingThread;

    private final Runnable beforeReconnect;
    private volatile boolean startedBefore;
    private volatile Consumer<CaptureOwner.RelationMessage> relationListener;

    /** @param beforeReconnect runs before Debezium restarts after an error, and may throw to prevent that */
    public LowLatencyTask(Runnable beforeReconnect) {
        this.beforeReconnect = beforeReconnect;
    }

    /** Call before the start. */
    public void onRelationMessage(Consumer<CaptureOwner.RelationMessage> listener) {
        relationListener = listener;
    }

    @Override
    public ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> start(Configuration config) {
        if (startedBefore) {
            beforeReconnect.run();
        }
        startedBefore = true;
        ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> started = super.start(config);
        StreamSignals channel = StreamSignals.of(this);
        started.getSignalProcessor(null)
                .ifPresent(processor -> signals = stream -> channel.process(processor, () -> lastReceivedLsn(stream)));
        return started;
    }

    @Override
    protected ReplicationConnection buildReplicationConnection(
            PostgresConnection metadata, PostgresSchema schema, PostgresConnectorConfig config) throws SQLException {
        ReplicationConnection connection = super.buildReplicationConnection(metadata, schema, config);
        if (relationListener != null) {
            RelationMessages.listen(connection, relationListener);
        }
        return new LowLatencyConnection(connection, stream -> {
            MetadataConnection.set(metadata);
            signals.accept(stream);
        });
    }

    private static long lastReceivedLsn(ReplicationStream stream) {
        Lsn last = stream.lastReceivedLsn();
        return last == null ? 0 : last.asLong();
    }

    @Override
    public void commitRecord(SourceRecord record, RecordMetadata metadata) {
        latest = record.sourceOffset();
    }

    @Override
    public void commit() throws InterruptedException {
        committed = latest;
        super.commit();
    }

    @Override
    public void performCommit() {
        acknowledgingThread = Thread.currentThread();
        try {
            super.performCommit();
        } finally {
            acknowledgingThread = null;
        }
    }

    @Override
    protected Offsets<PostgresPartition, PostgresOffsetContext> getPreviousOffsets(
            Partition.Provider<PostgresPartition> provider, OffsetContext.Loader<PostgresOffsetContext> loader) {
        PostgresPartition partition =
                new SharedPartition(provider.getPartitions().iterator().next());
        Map<String, ?> known = committed;
        // A start must read the offset store, which may be ahead of the last commit that this task has seen.
        return known == null || acknowledgingThread != Thread.currentThread()
                ? super.getPreviousOffsets(() -> Set.of(partition), loader)
                : Offsets.of(partition, loader.load(known));
    }
}
