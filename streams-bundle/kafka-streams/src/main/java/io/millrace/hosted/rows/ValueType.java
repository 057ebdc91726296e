package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A supported Java type and its JSON form inside a job. The form is stored, so it must not change. */
sealed interface ValueType permits ScalarType, RecordType, EnumType, ListType {

    /** Returns the name that the type has in Java source. */
    String javaName();

    void writeNonNull(JsonGenerator out, Object value) throws IOException;

    Object readNonNull(JsonParser in) throws IOException;

    default void write(JsonGenerator out, Object value) throws IOException {
        if (value == null) {
            out.writeNull();
        } else {
            writeNonNull(out, value);
        }
    }

    default Object read(JsonParser in) throws IOException {
        return in.hasToken(JsonToken.VALUE_NULL) ? null : readNonNull(in);
    }

    default void require(boolean fits, JsonParser in) throws IOException {
        if (!fits) {
            throw new RowException("expected " + javaName() + " but found " + in.getText());
        }
    }

    static ValueType of(Class<?> type) {
        return of(type, "the key or value", Set.of());
    }

    /**
     * @param usage where the type is used, for the error message
     * @param enclosing the records that contain this value
     */
    static ValueType of(Type type, String usage, Set<Class<?>> enclosing) {
        return switch (type) {
            case Class<?> plain when ScalarType.of(plain) != null -> ScalarType.of(plain);
            case Class<?> plain when plain.isEnum() -> EnumType.of(plain);
            case Class<?> plain when plain.isRecord() -> new RecordType(plain, enclosing);
            case ParameterizedType list
            when list.getRawType() == List.class ->
                new ListType(of(list.getActualTypeArguments()[0], "an element of " + usage, enclosing));
            default ->
                throw new IllegalArgumentException(usage + " has the unsupported type " + type.getTypeName()
                        + "; use a record, an enum, a List or one of "
                        + Arrays.stream(ScalarType.values())
                                .map(ScalarType::javaName)
                                .collect(Collectors.joining(", ")));
        };
    }
}
