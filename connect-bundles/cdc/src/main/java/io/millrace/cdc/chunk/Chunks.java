package io.millrace.cdc.chunk;

import io.debezium.DebeziumException;
import io.debezium.connector.common.DebeziumHeaderProducer;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresPartition;
import io.debezium.data.Envelope.Operation;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.source.spi.DataChangeEventListener;
import io.debezium.pipeline.spi.ChangeRecordEmitter;
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.relational.TableId;
import io.debezium.schema.DataCollectionSchema;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.ConnectHeaders;

/** Reads and emits chunks with a {@link ChunkSchema}, for both kinds of incremental snapshot. Not thread-safe. */
public final class Chunks {

    final PostgresConnectorConfig config;
    final ChunkSchema schema;
    final EventDispatcher<PostgresPartition, TableId> dispatcher;
    final DataChangeEventListener<PostgresPartition> listener;
    private final ErrorHandler errors;
    /** The connection on which the chunk started. Debezium would silently reconnect if it is lost. */
    private Connection chunkConnection;

    public Chunks(
            PostgresConnectorConfig config,
            ChunkSchema schema,
            EventDispatcher<PostgresPartition, TableId> dispatcher,
            DataChangeEventListener<PostgresPartition> listener,
            ErrorHandler errors) {
        this.config = config;
        this.schema = schema;
        this.dispatcher = dispatcher;
        this.listener = listener;
        this.errors = errors;
    }

    void begin() {
        try {
            chunkConnection = schema.database().connection();
        } catch (SQLException e) {
            throw new DebeziumException(e);
        }
    }

    /** @param window the chunk's rows by key; this method replaces the keys with {@link RowKey}s */
    void end(Map<Struct, Object[]> window) {
        Map<Struct, Object[]> read = new LinkedHashMap<>(window);
        window.clear();
        read.forEach((key, row) -> window.put(RowKey.of(key), row));
        try {
            if (chunkConnection == null) {
                throw new SQLException("the server is unreachable");
            }
            ChunkSchema.release(chunkConnection);
        } catch (SQLException e) {
            // Debezium would skip the rest of the table. Restart the task instead, at the last emitted row.
            errors.setProducerThrowable(e);
        } finally {
            chunkConnection = null;
        }
    }

    /** Returns an emitter that uses the columns that the row was read with. */
    ChangeRecordEmitter<PostgresPartition> emitter(TableId table, ChangeRecordEmitter<PostgresPartition> row) {
        return new ChangeRecordEmitter<>() {
            @Override
            public void emitChangeRecords(DataCollectionSchema streamed, Receiver<PostgresPartition> streamReceiver)
                    throws InterruptedException {
                row.emitChangeRecords(
                        schema.schemaFor(table),
                        (partition, read, operation, key, value, offset, _) -> dispatcher
                                .getIncrementalSnapshotChangeEventReceiver(listener)
                                .changeRecord(partition, read, operation, key, value, offset, headers()));
            }

            @Override
            public PostgresPartition getPartition() {
                return row.getPartition();
            }

            @Override
            public OffsetContext getOffset() {
                return row.getOffset();
            }

            @Override
            public Operation getOperation() {
                return row.getOperation();
            }
        };
    }

    private ConnectHeaders headers() {
        return config.isExtendedHeadersEnabled()
                ? new ConnectHeaders(config.getServiceRegistry()
                        .getService(DebeziumHeaderProducer.class)
                        .contextHeaders())
                : null;
    }
}
