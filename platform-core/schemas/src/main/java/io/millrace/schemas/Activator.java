package io.millrace.schemas;

import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpResource;
import io.millrace.api.schema.SchemaRegistry;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Registers the registry's services. They are only stubs until their first call. */
public final class Activator implements BundleActivator {

    private LazyRegistry registry;

    @Override
    public void start(BundleContext context) {
        registry = new LazyRegistry(context);
        context.registerService(
                new String[] {
                    HttpResource.class.getName(),
                    SchemaRegistry.class.getName(),
                    SchemaIdValidator.class.getName(),
                    HealthCheck.class.getName()
                },
                registry,
                null);
    }

    @Override
    public void stop(BundleContext context) {
        registry.close();
    }
}
