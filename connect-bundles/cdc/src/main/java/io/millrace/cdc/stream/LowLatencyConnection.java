package io.millrace.cdc.stream;

import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.debezium.connector.postgresql.connection.WalPositionLocator;
import io.debezium.connector.postgresql.spi.SlotCreationResult;
import io.debezium.jdbc.JdbcConnection;
import java.lang.reflect.Field;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replication connection whose streams are {@link LowLatencyStream}s. */
final class LowLatencyConnection implements ReplicationConnection {

    private static final Logger LOG = LoggerFactory.getLogger(LowLatencyConnection.class);

    private final ReplicationConnection connection;
    private final Consumer<ReplicationStream> betweenMessages;
    private ResumeFilter filter;

    /** @param betweenMessages runs between two messages, on the streaming thread */
    LowLatencyConnection(ReplicationConnection connection, Consumer<ReplicationStream> betweenMessages) {
        this.connection = connection;
        this.betweenMessages = betweenMessages;
    }

    @Override
    public ReplicationStream startStreaming(WalPositionLocator position) throws SQLException, InterruptedException {
        return new LowLatencyStream(connection.startStreaming(position), socket(), betweenMessages);
    }

    @Override
    public ReplicationStream startStreaming(Lsn from, WalPositionLocator position)
            throws SQLException, InterruptedException {
        filter = filter == null ? new ResumeFilter(position) : filter.next(position);
        return new LowLatencyStream(connection.startStreaming(from, filter), socket(), betweenMessages);
    }

    /** @return null if the user has configured another socket factory */
    private StreamSocket socket() throws SQLException {
        BaseConnection driver = ((JdbcConnection) connection).connection().unwrap(BaseConnection.class);
        try {
            return StreamSocket.underlying(((PGStream) streamField().get(driver.getQueryExecutor())).getSocket())
                    .orElse(null);
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "cannot access the PostgreSQL driver's socket, so changes are polled every few milliseconds: {}",
                    e.toString());
            return null;
        }
    }

    /** The driver has no API for its socket. */
    private static Field streamField() throws NoSuchFieldException {
        Field stream = QueryExecutorBase.class.getDeclaredField("pgStream");
        stream.setAccessible(true);
        return stream;
    }

    @Override
    public Optional<SlotCreationResult> createReplicationSlot() throws SQLException {
        return connection.createReplicationSlot();
    }

    @Override
    public void initConnection() throws SQLException, InterruptedException {
        connection.initConnection();
    }

    @Override
    public boolean isConnected() throws SQLException {
        return connection.isConnected();
    }

    @Override
    public void reconnect() throws SQLException {
        connection.reconnect();
    }

    @Override
    public void close() throws Exception {
        connection.close();
    }
}
