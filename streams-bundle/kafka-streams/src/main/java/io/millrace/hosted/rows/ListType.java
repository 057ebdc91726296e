package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A list, which may contain nulls. */
record ListType(ValueType element) implements ValueType {

    static List<Object> readElements(JsonParser in, JsonBytes.Reader<?> element) throws IOException {
        if (!in.hasToken(JsonToken.START_ARRAY)) {
            throw new RowException("expected an array but found " + in.getText());
        }
        List<Object> elements = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            elements.add(in.hasToken(JsonToken.VALUE_NULL) ? null : element.read(in));
        }
        return Collections.unmodifiableList(elements);
    }

    @Override
    public String javaName() {
        return "List<" + element.javaName() + ">";
    }

    @Override
    public void writeNonNull(JsonGenerator out, Object value) throws IOException {
        out.writeStartArray();
        for (Object item : (List<?>) value) {
            element.write(out, item);
        }
        out.writeEndArray();
    }

    @Override
    public Object readNonNull(JsonParser in) throws IOException {
        return readElements(in, element::readNonNull);
    }
}
