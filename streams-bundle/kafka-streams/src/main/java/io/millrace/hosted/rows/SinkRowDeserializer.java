package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonToken;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;

/** Reads a plain row with a schema, such as {@link SinkRowSerializer} writes. */
final class SinkRowDeserializer<T> implements Deserializer<T> {

    private final Class<T> type;
    private final RecordType row;
    private final SchemaCache<RowBinding> schemas;

    SinkRowDeserializer(Class<T> type, RecordType row) {
        this.type = type;
        this.row = row;
        schemas = new SchemaCache<>(schema -> {
            if (ChangeEventDeserializer.isEnvelope(schema)) {
                throw new RowException("the record is a change event; read the topic with Rows.table");
            }
            return RowBinding.ofRow(schema, row);
        });
    }

    @Override
    public T deserialize(String topic, byte[] bytes) {
        return deserialize(topic, null, bytes);
    }

    @Override
    public T deserialize(String topic, Headers headers, byte[] bytes) {
        if (bytes == null) {
            return null;
        }
        SchemaCache.Entry<RowBinding> schema = schemas.lookUp(topic, bytes);
        return JsonBytes.read(
                topic,
                bytes,
                schema.payloadOffset(),
                in -> in.hasToken(JsonToken.VALUE_NULL)
                        ? null
                        : type.cast(row.create(schema.binding().readComplete(in, headers))));
    }
}
