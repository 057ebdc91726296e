package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A Java record, written as a JSON object with the components in declaration order. Instances are not cached globally,
 * because that would keep a replaced plugin's classes from being unloaded.
 */
final class RecordType implements ValueType {

    /** @param qualifiedName such as {@code Order.amount} */
    record Component(String name, String qualifiedName, ValueType type, Method accessor) {

        Object valueIn(Object record) {
            try {
                return accessor.invoke(record);
            } catch (ReflectiveOperationException e) {
                throw failure(qualifiedName + "()", e);
            }
        }

        void requireAssignable(Object value) {
            if (value == null && accessor.getReturnType().isPrimitive()) {
                throw new RowException("the value is null, but " + qualifiedName + " is a primitive "
                        + accessor.getReturnType() + "; declare it as " + type.javaName());
            }
        }
    }

    private final String name;
    private final Constructor<?> constructor;
    private final List<Component> components = new ArrayList<>();
    private final Map<String, Integer> indexes = new HashMap<>();

    RecordType(Class<?> type, Set<Class<?>> enclosing) {
        name = type.getSimpleName();
        Set<Class<?>> path = new HashSet<>(enclosing);
        if (!path.add(type)) {
            throw new IllegalArgumentException("record " + name + " contains itself; use a serde of your own for it");
        }
        RecordComponent[] declared = type.getRecordComponents();
        for (RecordComponent component : declared) {
            String qualifiedName = name + "." + component.getName();
            Method accessor = component.getAccessor();
            // Row types are usually not public.
            accessor.setAccessible(true);
            indexes.put(component.getName(), components.size());
            components.add(new Component(
                    component.getName(),
                    qualifiedName,
                    ValueType.of(component.getGenericType(), qualifiedName, path),
                    accessor));
        }
        try {
            constructor = type.getDeclaredConstructor(
                    Arrays.stream(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("record " + name + " has no canonical constructor", e);
        }
        constructor.setAccessible(true);
    }

    static RecordType of(Class<?> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type.getName() + " is not a record; declare the row type as a record");
        }
        return new RecordType(type, Set.of());
    }

    List<Component> components() {
        return components;
    }

    /** Returns -1 if the record has no such component. */
    int indexOf(String component) {
        return indexes.getOrDefault(component, -1);
    }

    Object create(Object[] values) {
        for (int i = 0; i < values.length; i++) {
            components.get(i).requireAssignable(values[i]);
        }
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw failure("the constructor of " + name, e);
        }
    }

    @Override
    public String javaName() {
        return name;
    }

    @Override
    public void writeNonNull(JsonGenerator out, Object value) throws IOException {
        out.writeStartObject();
        for (Component component : components) {
            out.writeFieldName(component.name());
            component.type().write(out, component.valueIn(value));
        }
        out.writeEndObject();
    }

    @Override
    public Object readNonNull(JsonParser in) throws IOException {
        return create(readComponents(in));
    }

    /** Reads a JSON object. Unknown fields are skipped, and missing components are null. */
    Object[] readComponents(JsonParser in) throws IOException {
        require(in.hasToken(JsonToken.START_OBJECT), in);
        Object[] values = new Object[components.size()];
        for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
            in.nextToken();
            int index = indexOf(field);
            if (index < 0) {
                in.skipChildren();
                continue;
            }
            try {
                values[index] = components.get(index).type().read(in);
            } catch (RowException e) {
                throw e.in(components.get(index).qualifiedName());
            }
        }
        return values;
    }

    private static RowException failure(String code, ReflectiveOperationException e) {
        return new RowException(code + " threw " + (e instanceof InvocationTargetException ? e.getCause() : e));
    }
}
