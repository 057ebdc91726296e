package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** The new contents of a row, or its deletion. Unlike a row, it may lack large values that did not change. */
final class RowChange {

    /** Stands for a value that the database's log does not contain. */
    enum Marker {
        UNCHANGED
    }

    /** Not null, because Kafka Streams drops null values before an aggregation. */
    static final RowChange DELETE = new RowChange(null);

    private final Object[] values;

    /** @param values one for each component of the row type */
    RowChange(Object[] values) {
        this.values = values;
    }

    /** A deletion is {@code null}. Any other change is {@code [[NAMES OF UNCHANGED COMPONENTS], {OTHER COMPONENTS}]}. */
    static Serde<RowChange> serde(RecordType row) {
        return Serdes.serdeFrom(
                (topic, change) -> JsonBytes.write(topic, out -> change.write(out, row)),
                (topic, bytes) -> JsonBytes.read(topic, bytes, 0, in -> read(in, row)));
    }

    /**
     * Returns the row after this change, or null if it is deleted.
     *
     * @param previous null if the row is not known yet
     */
    Object applyTo(Object previous, RecordType row, String topic) {
        if (values == null) {
            return null;
        }
        try {
            Object[] merged = values.clone();
            for (int i = 0; i < merged.length; i++) {
                if (merged[i] == Marker.UNCHANGED) {
                    merged[i] = previousValue(previous, row.components().get(i));
                }
            }
            return row.create(merged);
        } catch (RowException e) {
            throw new SerializationException("topic " + topic + ": " + e.getMessage());
        }
    }

    private static Object previousValue(Object previous, RecordType.Component component) {
        if (previous == null) {
            throw new RowException("the change event omits the large (TOAST) value of " + component.qualifiedName()
                    + ", and no earlier event for this row has it; remove the component, or run ALTER TABLE ..."
                    + " REPLICA IDENTITY FULL, request a snapshot of the table and skip this record");
        }
        return component.valueIn(previous);
    }

    private void write(JsonGenerator out, RecordType row) throws IOException {
        if (values == null) {
            out.writeNull();
            return;
        }
        List<RecordType.Component> components = row.components();
        out.writeStartArray();
        out.writeStartArray();
        for (int i = 0; i < values.length; i++) {
            if (values[i] == Marker.UNCHANGED) {
                out.writeString(components.get(i).name());
            }
        }
        out.writeEndArray();
        out.writeStartObject();
        for (int i = 0; i < values.length; i++) {
            if (values[i] != Marker.UNCHANGED) {
                out.writeFieldName(components.get(i).name());
                components.get(i).type().write(out, values[i]);
            }
        }
        out.writeEndObject();
        out.writeEndArray();
    }

    private static RowChange read(JsonParser in, RecordType row) throws IOException {
        if (in.hasToken(JsonToken.VALUE_NULL)) {
            return DELETE;
        }
        in.nextToken();
        List<Object> unchanged = ListType.readElements(in, JsonParser::getText);
        in.nextToken();
        Object[] values = row.readComponents(in);
        for (Object name : unchanged) {
            int index = row.indexOf((String) name);
            if (index >= 0) {
                values[index] = Marker.UNCHANGED;
            }
        }
        return new RowChange(values);
    }
}
