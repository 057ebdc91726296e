package io.millrace.cdc.binlog;

import java.lang.reflect.Field;

/**
 * The private fields of Debezium's binlog connectors that are needed for fixes without an extension point.
 * {@code UpstreamInternalsTest} resolves each of them.
 */
public enum Internals {
    TASK_CONNECTION("connection"),
    TASK_COORDINATOR("coordinator"),
    SNAPSHOT_SOURCE("snapshotSource"),
    LOCK_KEEP_ALIVE_EXECUTOR("lockKeepAliveExecutor"),
    CHUNK_QUERY_BUILDER("chunkQueryBuilder"),
    SCHEMA_BUILDER("schemaBuilder"),
    VALUE_CONVERTER_PROVIDER("valueConverterProvider"),
    DDL_PARSER("ddlParser"),
    DISPATCHER_QUEUE("queue"),
    FIELD_READER("fieldReader");

    private final String fieldName;

    Internals(String fieldName) {
        this.fieldName = fieldName;
    }

    public Object get(Object owner) throws ReflectiveOperationException {
        return field(owner.getClass()).get(owner);
    }

    public void set(Object owner, Object value) throws ReflectiveOperationException {
        field(owner.getClass()).set(owner, value);
    }

    Field field(Class<?> owner) throws NoSuchFieldException {
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(fieldName)) {
                    field.setAccessible(true);
                    return field;
                }
            }
        }
        throw new NoSuchFieldException(owner.getName() + "." + fieldName);
    }

    /** Returns the warning for a plugin whose classes are not as expected. */
    public static String unsupported(String consequence, Throwable cause) {
        return "this version of Debezium's plugin is not fully supported (" + cause + "), so " + consequence
                + "; install the version that the documentation names";
    }
}
