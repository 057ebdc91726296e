package io.millrace.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Decodes the keys and values that carry a schema id, with the registry of a running node. Contacts the node only if a
 * record looks like that. Records that cannot be decoded stay as they are. Not thread-safe.
 */
final class SchemaDecoding {

    private final KafkaTarget target;
    private final boolean keys;
    private final boolean values;
    private boolean isAvailable = true;
    private TopicConverters converters;

    SchemaDecoding(KafkaTarget target, boolean keys, boolean values) {
        this.target = target;
        this.keys = keys;
        this.values = values;
    }

    boolean appliesTo(ConsumerRecord<byte[], byte[]> record) {
        return isAvailable
                && ((keys && (hasSchemaId(record.key()) || record.headers().lastHeader("__key_schema_id") != null))
                        || (values
                                && (hasSchemaId(record.value())
                                        || record.headers().lastHeader("__value_schema_id") != null)));
    }

    /** A zero byte and a positive id in four bytes. */
    private static boolean hasSchemaId(byte[] bytes) {
        return bytes != null
                && bytes.length >= 5
                && bytes[0] == 0
                && ByteBuffer.wrap(bytes).getInt(1) > 0;
    }

    List<ConsumerRecord<byte[], byte[]>> decode(List<ConsumerRecord<byte[], byte[]>> records) {
        try {
            if (converters == null) {
                converters = TopicConverters.ofRegistry(target.node(), keys, values);
            }
            return converters.read(records);
        } catch (IOException e) {
            System.err.println("warning: records with a schema id are printed as stored: " + e.getMessage());
            isAvailable = false;
            return records;
        }
    }
}
