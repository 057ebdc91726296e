package io.millrace.kernel.sweep;

import java.lang.reflect.Field;
import java.util.concurrent.ConcurrentMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works around a leak in Felix 8.1.0. Its service registry keeps a bundle's usage count, even at zero, until the
 * service is unregistered. The platform's services stay, and so would every plugin version that has used one.
 */
public final class ServiceUsageCounts {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceUsageCounts.class);

    private ServiceUsageCounts() {}

    /** Does nothing unless the bundle is uninstalled, because only then can it use no service again. */
    public static void remove(FrameworkWiring framework, Bundle bundle) {
        if (bundle.getState() != Bundle.UNINSTALLED) {
            return;
        }
        try {
            ((ConcurrentMap<?, ?>) field(field(framework, "m_registry"), "m_inUseMap")).remove(bundle);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("the metadata of plugin bundle {} may stay in memory until a restart: {}", bundle, e.toString());
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
