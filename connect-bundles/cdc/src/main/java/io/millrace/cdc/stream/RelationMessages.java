package io.millrace.cdc.stream;

import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.MessageDecoder;
import io.debezium.connector.postgresql.connection.PostgresReplicationConnection;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.connector.postgresql.connection.ReplicationStream.ReplicationMessageProcessor;
import io.debezium.connector.postgresql.connection.WalPositionLocator;
import io.debezium.connector.postgresql.connection.pgoutput.PgOutputMessageDecoder;
import io.millrace.api.capture.CaptureOwner.RelationMessage;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.postgresql.replication.fluent.logical.ChainedLogicalStreamBuilder;

/** Reports pgoutput's Relation messages, of which Debezium passes on neither the OID nor the replica identity. */
final class RelationMessages implements MessageDecoder {

    private static final byte BEGIN = 'B';
    private static final byte RELATION = 'R';

    private final MessageDecoder decoder;
    private final Consumer<RelationMessage> listener;
    private long preceding;
    private long commit;

    private RelationMessages(MessageDecoder decoder, Consumer<RelationMessage> listener) {
        this.decoder = decoder;
        this.listener = listener;
    }

    /** Call before the connection streams. */
    static void listen(ReplicationConnection connection, Consumer<RelationMessage> listener) {
        try {
            Field field = decoderField();
            if (field.get(connection) instanceof PgOutputMessageDecoder original) {
                field.set(connection, new RelationMessages(original, listener));
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot access Debezium's message decoder", e);
        }
    }

    static Field decoderField() throws NoSuchFieldException {
        Field field = PostgresReplicationConnection.class.getDeclaredField("messageDecoder");
        field.setAccessible(true);
        return field;
    }

    /** Debezium has skipped the Type messages, which may stand between those of a table and its partition. */
    @Override
    public void processMessage(ByteBuffer buffer, ReplicationMessageProcessor processor, TypeRegistry types)
            throws SQLException, InterruptedException {
        long oid = 0;
        byte type = buffer.get(buffer.position());
        if (type == BEGIN) {
            commit = buffer.getLong(buffer.position() + 1);
        } else if (type == RELATION) {
            ByteBuffer message = buffer.slice().position(1);
            oid = Integer.toUnsignedLong(message.getInt());
            // The schema and the name each end with a zero.
            for (int strings = 2; strings > 0; ) {
                strings -= message.get() == 0 ? 1 : 0;
            }
            listener.accept(new RelationMessage(oid, preceding, (char) message.get(), commit));
        }
        preceding = oid;
        decoder.processMessage(buffer, processor, types);
    }

    @Override
    public ChainedLogicalStreamBuilder defaultOptions(
            ChainedLogicalStreamBuilder builder, Function<Integer, Boolean> hasVersion) {
        return decoder.defaultOptions(builder, hasVersion);
    }

    @Override
    public boolean shouldMessageBeSkipped(ByteBuffer buffer, Lsn received, Lsn start, WalPositionLocator position) {
        return decoder.shouldMessageBeSkipped(buffer, received, start, position);
    }

    @Override
    public void close() {
        decoder.close();
    }
}
