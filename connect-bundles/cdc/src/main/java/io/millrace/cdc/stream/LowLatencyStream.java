package io.millrace.cdc.stream;

import io.debezium.connector.base.EventGroup;
import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.ReplicationMessage;
import io.debezium.connector.postgresql.connection.ReplicationStream;
import java.io.IOException;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/** Blocks on the socket when no message is pending. Debezium would sleep after a few empty polls, adding latency. */
final class LowLatencyStream implements ReplicationStream {

    /** Debezium sends heartbeats and checks for a stop between two waits. */
    private static final int WAIT_MS = 50;

    private static final int POLL_INTERVAL_MS = 2;
    private static final Set<ReplicationMessage.Operation> CHANGES = EnumSet.of(
            ReplicationMessage.Operation.INSERT,
            ReplicationMessage.Operation.UPDATE,
            ReplicationMessage.Operation.DELETE,
            ReplicationMessage.Operation.TRUNCATE);

    private final ReplicationStream stream;
    private final StreamSocket socket;
    private final EventGroup group = new EventGroup();
    private Lsn groupLsn;
    private final Consumer<ReplicationStream> betweenMessages;

    /**
     * @param socket null if the socket is not accessible
     * @param betweenMessages runs between two messages, on the streaming thread
     */
    LowLatencyStream(ReplicationStream stream, StreamSocket socket, Consumer<ReplicationStream> betweenMessages) {
        this.stream = stream;
        this.socket = socket;
        this.betweenMessages = betweenMessages;
    }

    @Override
    public boolean readPending(ReplicationMessageProcessor processor) throws SQLException, InterruptedException {
        betweenMessages.accept(stream);
        ReplicationMessageProcessor grouping = message -> process(message, processor);
        return stream.readPending(grouping) || awaitData() && stream.readPending(grouping);
    }

    /** Within a transaction, only the next message shows that a WAL record has no more events. */
    private void process(ReplicationMessage message, ReplicationMessageProcessor processor)
            throws SQLException, InterruptedException {
        Lsn lsn = stream.lastReceivedLsn();
        boolean changesRows = CHANGES.contains(message.getOperation());
        if (!lsn.equals(groupLsn) || message.getOperation() == ReplicationMessage.Operation.COMMIT) {
            group.end();
        }
        if (changesRows) {
            group.begin();
            groupLsn = lsn;
        }
        processor.process(message);
    }

    private boolean awaitData() throws InterruptedException {
        if (socket == null) {
            Thread.sleep(POLL_INTERVAL_MS);
            return false;
        }
        try {
            return socket.await(WAIT_MS);
        } catch (IOException _) {
            // The driver will hit the same error and report it with more context.
            return true;
        }
    }

    @Override
    public void read(ReplicationMessageProcessor processor) throws SQLException, InterruptedException {
        stream.read(processor);
    }

    @Override
    public void flushLsn(Lsn position) throws SQLException {
        stream.flushLsn(position);
    }

    @Override
    public Lsn lastReceivedLsn() {
        return stream.lastReceivedLsn();
    }

    @Override
    public Lsn startLsn() {
        return stream.startLsn();
    }

    @Override
    public void startKeepAlive(ExecutorService service) {
        stream.startKeepAlive(service);
    }

    @Override
    public void stopKeepAlive() {
        stream.stopKeepAlive();
    }

    @Override
    public void close() throws Exception {
        stream.close();
    }
}
