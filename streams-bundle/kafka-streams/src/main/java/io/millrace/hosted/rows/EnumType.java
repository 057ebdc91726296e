package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** An enum, written as the name of its constant. */
record EnumType(String javaName, Map<String, Object> constants) implements ValueType {

    static EnumType of(Class<?> type) {
        return new EnumType(
                type.getSimpleName(),
                Arrays.stream(type.getEnumConstants())
                        .collect(Collectors.toMap(constant -> ((Enum<?>) constant).name(), constant -> constant)));
    }

    Object constant(String name) {
        Object constant = constants.get(name);
        if (constant == null) {
            throw new RowException("enum " + javaName + " has no constant \"" + name + "\"; add it, or use a String");
        }
        return constant;
    }

    @Override
    public void writeNonNull(JsonGenerator out, Object value) throws IOException {
        out.writeString(((Enum<?>) value).name());
    }

    @Override
    public Object readNonNull(JsonParser in) throws IOException {
        require(in.hasToken(JsonToken.VALUE_STRING), in);
        return constant(in.getText());
    }
}
