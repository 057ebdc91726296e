package io.millrace.cdc.binlog;

import java.lang.reflect.Field;

/** Private fields of Debezium's, for corrections that it has no extension point for. */
public final class Internals {

    private Internals() {}

    public static Object get(Object owner, String name) throws ReflectiveOperationException {
        return field(owner, name).get(owner);
    }

    public static void set(Object owner, String name, Object value) throws ReflectiveOperationException {
        field(owner, name).set(owner, value);
    }

    static Field field(Object owner, String name) throws NoSuchFieldException {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return field;
                }
            }
        }
        throw new NoSuchFieldException(owner.getClass().getName() + "." + name);
    }

    /** The warning for a plugin whose classes are not as expected. */
    public static String unsupported(String consequence, Throwable cause) {
        return "this version of Debezium's plugin is not fully supported (" + cause + "), so " + consequence + "; install the version that the documentation names";
    }
}
