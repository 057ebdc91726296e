package io.millrace.sql;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.metrics.MeterSource;
import io.millrace.sql.backend.SqlService;
import io.millrace.sql.endpoint.SqlEndpoints;
import io.millrace.streams.flow.FlowHost;
import java.io.IOException;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Registers the SQL services. They load nothing until a client connects or a view runs. */
public final class Activator implements BundleActivator {

    private SqlService service;
    private SqlEndpoints endpoints;

    @Override
    public void start(BundleContext context) throws IOException {
        service = new SqlService(context);
        endpoints = new SqlEndpoints(context, service);
        context.registerService(FlowHost.class, service, null);
        context.registerService(CaptureOwner.class, service, null);
        context.registerService(HealthCheck.class, service, null);
        context.registerService(PipelineReporter.class, service, null);
        context.registerService(MeterSource.class, service, null);
    }

    @Override
    public void stop(BundleContext context) throws IOException {
        try {
            endpoints.close();
        } finally {
            service.close();
        }
    }
}
