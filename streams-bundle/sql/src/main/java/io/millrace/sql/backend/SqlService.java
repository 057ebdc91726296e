package io.millrace.sql.backend;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.streams.flow.FlowHost;
import io.millrace.streams.flow.FlowProgram;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** The entry to views and the catalog. It opens nothing before its first use. Thread-safe. */
public final class SqlService
        implements Backend.Factory, FlowHost, CaptureOwner, HealthCheck, PipelineReporter, MeterSource, AutoCloseable {

    private final BundleContext context;
    private Resources resources;
    private Future<?> lookup;
    private boolean closed;

    public SqlService(BundleContext context) {
        this.context = context;
    }

    private synchronized Resources resources() {
        if (resources == null) {
            if (closed) {
                throw new IllegalStateException("the SQL service has stopped");
            }
            resources = new Resources(context);
            resources.health.start();
        }
        return resources;
    }

    @Override
    public Backend open(Caller caller) {
        return LogBackend.open(resources(), caller);
    }

    @Override
    public Optional<CaptureOwner.Session> open(Map<String, String> config, boolean hasOffset) {
        return SourceSession.open(resources(), config, hasOffset);
    }

    @Override
    public String kind() {
        return ViewJob.KIND;
    }

    @Override
    public FlowProgram define(String job, Map<String, String> config) {
        return resources().define(job, config);
    }

    @Override
    public List<Finding> findings() {
        return monitor().map(HealthMonitor::findings).orElse(List.of());
    }

    @Override
    public List<PipelineObject> objects() {
        return monitor().map(HealthMonitor::objects).orElse(List.of());
    }

    @Override
    public void tell(Meters meters) {
        monitor().ifPresent(monitor -> monitor.tell(meters));
    }

    /** No meter has an MBean. */
    @Override
    public Object shape() {
        return List.of();
    }

    /** After a restart, nothing else may start the checks. With --kafka, looking for the catalog can block. */
    private synchronized Optional<HealthMonitor> monitor() {
        if (resources == null && (lookup == null || lookup.isDone())) {
            lookup = CompletableFuture.runAsync(this::startIfUsed, Thread::startVirtualThread);
        }
        return Optional.ofNullable(resources).map(started -> started.health);
    }

    private void startIfUsed() {
        ServiceReference<LocalLogs> logs = context.getServiceReference(LocalLogs.class);
        if (logs != null
                && context.getService(logs).partitions(CatalogTopic.NAME).isPresent()) {
            resources();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (resources != null) {
            resources.close();
        }
    }
}
