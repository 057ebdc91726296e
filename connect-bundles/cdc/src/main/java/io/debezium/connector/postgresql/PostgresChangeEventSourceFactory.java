package io.debezium.connector.postgresql;

import io.debezium.DebeziumException;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.connector.postgresql.spi.SlotCreationResult;
import io.debezium.connector.postgresql.spi.SlotState;
import io.debezium.jdbc.MainConnectionProvidingConnectionFactory;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.notification.NotificationService;
import io.debezium.pipeline.source.snapshot.incremental.IncrementalSnapshotChangeEventSource;
import io.debezium.pipeline.source.spi.ChangeEventSourceFactory;
import io.debezium.pipeline.source.spi.DataChangeEventListener;
import io.debezium.pipeline.source.spi.SnapshotChangeEventSource;
import io.debezium.pipeline.source.spi.SnapshotProgressListener;
import io.debezium.pipeline.source.spi.StreamingChangeEventSource;
import io.debezium.relational.TableId;
import io.debezium.snapshot.SnapshotterService;
import io.debezium.spi.schema.DataCollectionId;
import io.debezium.util.Clock;
import io.millrace.cdc.chunk.ChunkSchema;
import io.millrace.cdc.chunk.Chunks;
import io.millrace.cdc.chunk.ReadOnlySnapshot;
import io.millrace.cdc.chunk.SignalledSnapshot;
import io.millrace.cdc.owned.KeylessTables;
import io.millrace.cdc.type.MetadataConnection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Creates a task's change event sources. Replaces Debezium's class of this name (a bundle's own classes take precedence
 * over those of its embedded jars), because there is no other way to give incremental snapshots a {@link ChunkSchema}.
 */
public record PostgresChangeEventSourceFactory(
        PostgresConnectorConfig config,
        SnapshotterService snapshots,
        MainConnectionProvidingConnectionFactory<PostgresConnection> connections,
        ErrorHandler errors,
        PostgresEventDispatcher<TableId> dispatcher,
        Clock clock,
        PostgresSchema streamed,
        PostgresTaskContext task,
        ReplicationConnection replication,
        SlotCreationResult newSlot,
        SlotState slot)
        implements ChangeEventSourceFactory<PostgresPartition, PostgresOffsetContext> {

    @Override
    public SnapshotChangeEventSource<PostgresPartition, PostgresOffsetContext> getSnapshotChangeEventSource(
            SnapshotProgressListener<PostgresPartition> progress,
            NotificationService<PostgresPartition, PostgresOffsetContext> notifications) {
        // This thread takes the snapshot and then streams, and reads the catalog for both.
        MetadataConnection.set(connections.mainConnection());
        return new PostgresSnapshotChangeEventSource(
                config, snapshots, connections, streamed, dispatcher, clock, progress, newSlot, slot, notifications) {
            @Override
            protected void determineSnapshotOffset(
                    RelationalSnapshotContext<PostgresPartition, PostgresOffsetContext> context,
                    PostgresOffsetContext previous)
                    throws Exception {
                super.determineSnapshotOffset(context, previous);
                KeylessTables.onSnapshot(
                        config.getConfig().getString("name", ""),
                        connections.mainConnection().connection());
            }
        };
    }

    @Override
    public StreamingChangeEventSource<PostgresPartition, PostgresOffsetContext> getStreamingChangeEventSource() {
        return new PostgresStreamingChangeEventSource(
                config,
                snapshots,
                connections.mainConnection(),
                dispatcher,
                errors,
                clock,
                streamed,
                task,
                replication) {
            /** Holding catalog locks while the replication connection opens would deadlock with VACUUM FULL. */
            @Override
            public void init(PostgresOffsetContext offset) {
                super.init(offset);
                // Streaming up to a snapshot needs the transaction of that snapshot.
                if (offset == null || offset.getStreamingStoppingLsn() == null) {
                    try {
                        connections.mainConnection().commit();
                    } catch (SQLException e) {
                        throw new DebeziumException("cannot commit after reading the catalog", e);
                    }
                }
            }
        };
    }

    @Override
    public Optional<IncrementalSnapshotChangeEventSource<PostgresPartition, ? extends DataCollectionId>>
            getIncrementalSnapshotChangeEventSource(
                    PostgresOffsetContext offset,
                    SnapshotProgressListener<PostgresPartition> progress,
                    DataChangeEventListener<PostgresPartition> listener,
                    NotificationService<PostgresPartition, PostgresOffsetContext> notifications) {
        boolean readOnly = config.isReadOnlyConnection();
        if (!readOnly && config.getSignalingDataCollectionIds().isEmpty()) {
            return Optional.empty();
        }
        Chunks chunks = new Chunks(
                config,
                new ChunkSchema(task, config, streamed, connections.mainConnection()),
                dispatcher,
                listener,
                errors);
        return Optional.of(
                readOnly
                        ? new ReadOnlySnapshot(chunks, clock, progress, notifications)
                        : new SignalledSnapshot(chunks, clock, progress, notifications));
    }
}
