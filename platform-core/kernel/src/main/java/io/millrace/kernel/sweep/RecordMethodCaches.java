package io.millrace.kernel.sweep;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Proxy;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/**
 * The JDK links the {@code equals} and {@code hashCode} of all records through shared method handles. Each handle keeps
 * a soft reference to the last type that it was adapted to, and so to that type's class loader.
 */
final class RecordMethodCaches {

    private RecordMethodCaches() {}

    /** Links both methods for a placeholder, because the references cannot be cleared. */
    static void overwrite() {
        // A class of a built-in loader would go into another cache.
        Class<?> placeholder = Proxy.newProxyInstance(new ClassLoader(null) {}, new Class<?>[0], (_, _, _) -> null)
                .getClass();
        MethodHandle component = MethodHandles.identity(placeholder);
        for (String method : List.of("equals", "hashCode")) {
            try {
                ObjectMethods.bootstrap(MethodHandles.lookup(), method, MethodHandle.class, placeholder, "", component);
            } catch (Throwable e) {
                throw new IllegalStateException("cannot clear the JDK's cache for " + method + " of records: " + e, e);
            }
        }
    }
}
