package io.millrace.hosted.rows;

import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;

/** Reads the key of a change event: a struct with the primary key columns. */
final class CapturedKeyDeserializer<K> implements Deserializer<K> {

    private final ValueType type;
    private final SchemaCache<RowBinding> schemas;

    CapturedKeyDeserializer(Class<K> keyType) {
        type = ValueType.of(keyType);
        schemas = new SchemaCache<>(schema -> RowBinding.ofKey(schema, type));
    }

    @Override
    public K deserialize(String topic, byte[] bytes) {
        return deserialize(topic, null, bytes);
    }

    @Override
    public K deserialize(String topic, Headers headers, byte[] bytes) {
        if (bytes == null) {
            throw new SerializationException("topic " + topic + ": the record has no key. If the table has no primary"
                    + " key, add one or set message.key.columns on the connector. If the record is a TRUNCATE, which a"
                    + " KTable cannot apply, start the job over after it");
        }
        SchemaCache.Entry<RowBinding> schema = schemas.lookUp(topic, bytes);
        return Rows.cast(JsonBytes.read(topic, bytes, schema.payloadOffset(), in -> {
            Object[] values = schema.binding().readComplete(in, headers);
            if (type instanceof RecordType record) {
                return record.create(values);
            }
            if (values[0] == null) {
                throw new RowException("the key column is null; use a record as the key type");
            }
            return values[0];
        }));
    }
}
