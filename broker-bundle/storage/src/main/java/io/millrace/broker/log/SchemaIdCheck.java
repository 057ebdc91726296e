package io.millrace.broker.log;

import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.broker.config.SchemaValidationKeys;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.RefusedRecordsException.Refused;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Checks the schema ids of one partition's records in a produce request. It runs before the append and without the
 * log's lock, because the registry may block. Not thread-safe.
 */
public final class SchemaIdCheck {

    /** A zero byte and the id. */
    private static final int PREFIX_BYTES = 5;

    private final TopicPartition partition;
    private final LogConfig config;
    private final SchemaIdValidator registry;
    private final Set<Integer> keyIds = new HashSet<>();
    private final Set<Integer> valueIds = new HashSet<>();
    private int recordIndex;

    public SchemaIdCheck(TopicPartition partition, LogConfig config, SchemaIdValidator registry) {
        this.partition = partition;
        this.config = config;
        this.registry = registry;
    }

    public static boolean isEnabled(LogConfig config) {
        return SchemaValidationKeys.VALUE.isEnabled(config.overrides())
                || SchemaValidationKeys.KEY.isEnabled(config.overrides());
    }

    /**
     * Null keys and values pass.
     *
     * @throws RefusedRecordsException naming the first record without a registered id
     * @throws NotEnoughReplicasException if the registry cannot answer; every client retries this error
     */
    public void check(MemoryRecords records) {
        // Only well-formed batches of bounded size are read below.
        new BatchValidator(partition)
                .validate(records, Origin.CLIENT, LogLimits.of(config), System.currentTimeMillis());
        for (RecordBatch batch : records.batches()) {
            try (DataInputStream in =
                    new DataInputStream(((DefaultRecordBatch) batch).recordInputStream(UnpackingBuffers.SHARED))) {
                for (int left = batch.countOrNull(); left > 0; left--) {
                    checkRecord(in);
                    recordIndex++;
                }
            } catch (IOException e) {
                throw new InvalidRecordException(partition + ": a batch has malformed records: " + e.getMessage(), e);
            }
        }
    }

    /** Reads a record of Kafka's message format, magic 2, without copying its data. */
    private void checkRecord(DataInputStream in) throws IOException {
        ByteUtils.readVarint(in); // length
        in.readByte(); // attributes
        ByteUtils.readVarlong(in); // timestamp delta
        ByteUtils.readVarint(in); // offset delta
        checkField(in, SchemaValidationKeys.KEY, keyIds);
        checkField(in, SchemaValidationKeys.VALUE, valueIds);
        for (int headers = ByteUtils.readVarint(in); headers > 0; headers--) {
            in.skipNBytes(ByteUtils.readVarint(in));
            in.skipNBytes(ByteUtils.readVarint(in));
        }
    }

    private void checkField(DataInputStream in, SchemaValidationKeys field, Set<Integer> seenIds) throws IOException {
        int length = ByteUtils.readVarint(in);
        if (length < 0 || !field.isEnabled(config.overrides())) {
            in.skipNBytes(length);
            return;
        }
        if (length < PREFIX_BYTES || in.readByte() != 0) {
            throw rejection(field, "has no schema id");
        }
        int id = in.readInt();
        if (seenIds.add(id) && !isRegistered(id, field)) {
            throw rejection(field, "has schema id " + id + ", which is not registered for this topic");
        }
        in.skipNBytes(length - PREFIX_BYTES);
    }

    private boolean isRegistered(int id, SchemaValidationKeys field) {
        try {
            return registry.isRegistered(
                    id, partition.topic(), field == SchemaValidationKeys.KEY, field.strategy(config.overrides()));
        } catch (RuntimeException e) {
            throw new NotEnoughReplicasException(
                    partition + ": the schema registry cannot validate schema id " + id + " now: " + e.getMessage(), e);
        }
    }

    private RefusedRecordsException rejection(SchemaValidationKeys field, String problem) {
        String message =
                "the " + field.name().toLowerCase(Locale.ROOT) + " " + problem + " (" + field.validation() + "=true)";
        return new RefusedRecordsException(
                new InvalidRecordException(partition + ": record " + recordIndex + " was rejected: " + message),
                List.of(new Refused(recordIndex, message)));
    }
}
