package io.debezium.connector.postgresql;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.SnapshotRecord;
import io.debezium.connector.postgresql.connection.Lsn;
import io.millrace.cdc.type.UncheckedStruct;
import java.time.Instant;
import java.util.Objects;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/**
 * Creates the {@code source} struct of records, and reuses the last one while its contents are unchanged. Debezium asks
 * for the struct twice per change (the second time for a single number), and once per snapshot row although it is the
 * same for nearly all rows of a table.
 *
 * <p>Debezium instantiates this class from {@code sourceinfo.struct.maker}. It is in this package because it needs
 * package-private accessors of {@link SourceInfo}.
 */
public final class SharedSource extends PostgresSourceInfoStructMaker {

    /**
     * The schema shared by all instances. Schemas that are equal but not identical would be compared field by field for
     * every record. Guarded by the class.
     */
    private static Schema sharedSchema;

    /**
     * The last struct and its inputs. Most are compared by identity: Debezium assigns a new object on every change.
     *
     * @param plain whether it describes a streamed change without a replication origin or xmin
     */
    private record Cached(
            SourceInfo info,
            Lsn lsn,
            Instant timestamp,
            Long transaction,
            String schema,
            String table,
            SnapshotRecord snapshot,
            boolean plain,
            Struct struct) {

        boolean matches(SourceInfo source) {
            return info == source
                    && lsn == source.lsn()
                    && timestamp == source.timestamp()
                    && Objects.equals(transaction, source.txId())
                    && schema == source.schemaName()
                    && table == source.tableName()
                    && snapshot == source.snapshot()
                    && timestamp != null;
        }

        /** The server sends a transaction's timestamp once, so its changes share one object. */
        boolean isSameTransaction(SourceInfo source) {
            return info == source
                    && lsn != null
                    && source.lsn() != null
                    && timestamp == source.timestamp()
                    && timestamp != null
                    && transaction != null
                    && transaction.equals(source.txId())
                    && schema.equals(source.schemaName())
                    && table.equals(source.tableName())
                    && snapshot == source.snapshot()
                    && isPlain(source)
                    && plain;
        }

        static boolean isPlain(SourceInfo source) {
            return source.xmin() == null
                    && source.originName() == null
                    && source.originLsn() == null
                    && source.snapshot() == SnapshotRecord.FALSE;
        }
    }

    private Schema schema;
    private volatile Cached latest;

    @Override
    public void init(String connector, String version, CommonConnectorConfig config) {
        super.init(connector, version, config);
        schema = intern(super.schema());
    }

    private static synchronized Schema intern(Schema schema) {
        if (!schema.equals(sharedSchema)) {
            sharedSchema = schema;
        }
        return sharedSchema;
    }

    @Override
    public Schema schema() {
        return schema;
    }

    @Override
    public Struct struct(SourceInfo source) {
        Cached cached = latest;
        if (cached == null || !cached.matches(source)) {
            Struct struct = cached != null && cached.isSameTransaction(source)
                    ? next(cached.struct, source.lsn())
                    : UncheckedStruct.copyOf(super.struct(source));
            cached = new Cached(
                    source,
                    source.lsn(),
                    source.timestamp(),
                    source.txId(),
                    source.schemaName(),
                    source.tableName(),
                    source.snapshot(),
                    Cached.isPlain(source),
                    struct);
            latest = cached;
        }
        return cached.struct;
    }

    /** Returns the struct for another change of the same transaction, which differs only in its LSN. */
    private static Struct next(Struct previous, Lsn lsn) {
        String sequence = previous.getString(SourceInfo.SEQUENCE_KEY);
        // The first element is the commit LSN of the previous transaction.
        return UncheckedStruct.copyOf(previous)
                .set(SourceInfo.LSN_KEY, lsn.asLong())
                .set(
                        SourceInfo.SEQUENCE_KEY,
                        sequence.substring(0, sequence.indexOf(',') + 1) + '"' + lsn.asLong() + "\"]");
    }
}
