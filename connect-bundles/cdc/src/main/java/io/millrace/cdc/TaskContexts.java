package io.millrace.cdc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Wraps a task's context so that the task starts from an offset other than the stored one. */
public final class TaskContexts {

    private TaskContexts() {}

    /** Returns a context that has no stored offsets and the given settings. */
    public static SourceTaskContext withoutOffsets(SourceTaskContext context, Map<String, String> settings) {
        return (SourceTaskContext) Proxy.newProxyInstance(
                TaskContexts.class.getClassLoader(),
                new Class<?>[] {SourceTaskContext.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "offsetStorageReader" -> reader(context, _ -> null);
                    case "configs" -> settings;
                    default -> call(context, method, arguments);
                });
    }

    /** @param mapper maps the stored offset to the one that the task sees; null stands for no offset */
    public static SourceTaskContext withMappedOffsets(
            SourceTaskContext context, UnaryOperator<Map<String, Object>> mapper) {
        return (SourceTaskContext) Proxy.newProxyInstance(
                TaskContexts.class.getClassLoader(),
                new Class<?>[] {SourceTaskContext.class},
                (_, method, arguments) -> method.getName().equals("offsetStorageReader")
                        ? reader(context, mapper)
                        : call(context, method, arguments));
    }

    private static OffsetStorageReader reader(SourceTaskContext context, UnaryOperator<Map<String, Object>> mapper) {
        return new OffsetStorageReader() {
            @Override
            public <T> Map<String, Object> offset(Map<String, T> partition) {
                return mapper.apply(context.offsetStorageReader().offset(partition));
            }

            @Override
            public <T> Map<Map<String, T>, Map<String, Object>> offsets(Collection<Map<String, T>> partitions) {
                Map<Map<String, T>, Map<String, Object>> offsets = new HashMap<>();
                for (Map<String, T> partition : partitions) {
                    offsets.put(partition, offset(partition));
                }
                return offsets;
            }
        };
    }

    private static Object call(Object target, Method method, Object... arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
