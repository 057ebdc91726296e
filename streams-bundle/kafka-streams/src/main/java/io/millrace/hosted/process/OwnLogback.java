package io.millrace.hosted.process;

import java.lang.constant.ClassDesc;
import java.lang.reflect.Method;
import java.util.Set;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.MDC;

/**
 * A context of the program's own copy of Logback. SLF4J returns the node's loggers, so a program that casts them to
 * Logback's classes, as Micronaut does to set levels, gets these instead. It cannot change the node's log. Thread-safe.
 */
final class OwnLogback {

    private static final String CONTEXT = "ch.qos.logback.classic.LoggerContext";

    /** The casts to these types are redirected. */
    static final Set<ClassDesc> TYPES = Set.of(ClassDesc.of(CONTEXT), ClassDesc.of("ch.qos.logback.classic.Logger"));

    private final ClassLoader loader;
    private final Environment environment;
    private ILoggerFactory context;

    OwnLogback(ClassLoader loader, Environment environment) {
        this.loader = loader;
        this.environment = environment;
    }

    /** Returns the program's counterpart of one of the node's loggers or of their factory, and any other value as it is. */
    Object counterpart(Object value) {
        if (value == null || value.getClass().getClassLoader() == loader) {
            return value;
        }
        return switch (value) {
            case ILoggerFactory _ -> context();
            case Logger logger -> context().getLogger(logger.getName());
            default -> value;
        };
    }

    private synchronized ILoggerFactory context() {
        if (context == null) {
            environment.ignore("Logback to configure SLF4J's loggers");
            try {
                Class<?> type = loader.loadClass(CONTEXT);
                // Set first, because its configuration may use a logger.
                context = (ILoggerFactory) type.getConstructor().newInstance();
                for (Method method : type.getMethods()) {
                    // Recent versions of Logback need it, and earlier ones lack it.
                    if (method.getName().equals("setMDCAdapter")) {
                        method.invoke(context, MDC.getMDCAdapter());
                    }
                }
                Class<?> initializer = loader.loadClass("ch.qos.logback.classic.util.ContextInitializer");
                initializer
                        .getMethod("autoConfig")
                        .invoke(initializer.getConstructor(type).newInstance(context));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot start the program's Logback", e);
            }
        }
        return context;
    }
}
