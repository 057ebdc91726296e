package io.millrace.sql.backend;

import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.job.ViewJob;
import io.millrace.streams.flow.FlowHost;
import io.millrace.streams.flow.FlowProgram;
import java.util.Map;
import org.osgi.framework.BundleContext;

/** The entry to views and the catalog. It opens nothing before its first use. Thread-safe. */
public final class SqlService implements Backend.Factory, FlowHost, AutoCloseable {

    private final BundleContext context;
    private Resources resources;

    public SqlService(BundleContext context) {
        this.context = context;
    }

    private synchronized Resources resources() {
        if (resources == null) {
            resources = new Resources(context);
        }
        return resources;
    }

    @Override
    public Backend open(Caller caller) {
        return LogBackend.open(resources(), caller);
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
    public synchronized void close() {
        if (resources != null) {
            resources.close();
        }
    }
}
