package io.millrace.broker.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.broker.config.SchemaValidationKeys;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.RefusedRecordsException.Refused;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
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
    /** The byte 1 and a GUID, which only a header has. */
    private static final int GUID_BYTES = 17;

    private static final byte[] KEY_HEADER = "__key_schema_id".getBytes(UTF_8);
    private static final byte[] VALUE_HEADER = "__value_schema_id".getBytes(UTF_8);

    private final TopicPartition partition;
    private final LogConfig config;
    private final SchemaIdValidator registry;
    private final Set<Object> keyIds = new HashSet<>();
    private final Set<Object> valueIds = new HashSet<>();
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
        byte[] key = readStart(in, PREFIX_BYTES);
        byte[] value = readStart(in, PREFIX_BYTES);
        byte[] keyHeader = null;
        byte[] valueHeader = null;
        for (int headers = ByteUtils.readVarint(in); headers > 0; headers--) {
            byte[] name = readStart(in, VALUE_HEADER.length + 1);
            byte[] header = readStart(in, GUID_BYTES);
            keyHeader = Arrays.equals(name, KEY_HEADER) ? header : keyHeader;
            valueHeader = Arrays.equals(name, VALUE_HEADER) ? header : valueHeader;
        }
        checkField(SchemaValidationKeys.KEY, keyHeader, key, keyIds);
        checkField(SchemaValidationKeys.VALUE, valueHeader, value, valueIds);
    }

    /** Returns the first bytes of a field, and skips the others. Returns null for a null field. */
    private static byte[] readStart(DataInputStream in, int limit) throws IOException {
        int length = ByteUtils.readVarint(in);
        if (length < 0) {
            return null;
        }
        byte[] start = new byte[Math.min(length, limit)];
        in.readFully(start);
        in.skipNBytes(length - start.length);
        return start;
    }

    private void checkField(SchemaValidationKeys field, byte[] header, byte[] data, Set<Object> seenIds) {
        if (data == null || !field.isEnabled(config.overrides())) {
            return;
        }
        byte[] prefix = header == null ? data : header;
        Object id;
        if (prefix.length == GUID_BYTES && prefix[0] == 1) {
            id = new UUID(
                    ByteBuffer.wrap(prefix).getLong(1), ByteBuffer.wrap(prefix).getLong(1 + Long.BYTES));
        } else if (prefix.length >= PREFIX_BYTES && prefix[0] == 0) {
            id = ByteBuffer.wrap(prefix).getInt(1);
        } else {
            throw rejection(field, "has no schema id");
        }
        if (seenIds.add(id) && !isRegistered(id, field)) {
            throw rejection(field, "has schema id " + id + ", which is not registered for this topic");
        }
    }

    private boolean isRegistered(Object id, SchemaValidationKeys field) {
        boolean isKey = field == SchemaValidationKeys.KEY;
        try {
            return id instanceof UUID guid
                    ? registry.isGuidRegistered(guid, partition.topic(), isKey, field.strategy(config.overrides()))
                    : registry.isRegistered((Integer) id, partition.topic(), isKey, field.strategy(config.overrides()));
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
