package io.millrace.kernel.sweep;

import java.lang.reflect.Field;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The framework notes which thread defines a class. If another thread was quicker, the note stays for good, and with it the thread, dead or not, and all
 * that the thread knew of a plugin.
 */
public final class ClassLocks {

    private static final Logger LOG = LoggerFactory.getLogger(ClassLocks.class);
    private static final String LOCKS = "m_classLocks";

    private ClassLocks() {}

    /**
     * Drops the notes of threads that have ended.
     *
     * @param bundle the class loader of a bundle that stays
     */
    public static void sweep(ClassLoader bundle) {
        try {
            for (Class<?> type = bundle.getClass(); type != ClassLoader.class; type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (field.getName().equals(LOCKS)) {
                        field.setAccessible(true);
                        ((ConcurrentMap<?, ?>) field.get(bundle)).values().removeIf(holder -> holder instanceof Thread thread && !thread.isAlive());
                    }
                }
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("cannot clear the framework's references to threads that defined classes: {}", e.toString());
        }
    }
}
