package io.millrace.kernel.metrics;

import static io.millrace.api.http.Permission.VIEW;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import io.millrace.api.plugin.PluginScope;
import java.util.Map;
import java.util.Set;

/** {@code GET /metrics}, for Prometheus. Nothing of it is loaded before the first scrape. */
final class MetricsResource implements HttpResource, AutoCloseable {

    private static final RouteTable<MetricsResource> ROUTES = RouteTable.of(routes -> routes
            .on("GET /metrics", VIEW, (self, call, _) -> self.scrape(call)));

    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final String OPEN_METRICS = "application/openmetrics-text; version=1.0.0; charset=utf-8";

    private final Sources sources;
    private Registry registry;

    MetricsResource(Sources sources) {
        this.sources = sources;
    }

    @Override
    public Set<String> paths() {
        return Set.of("metrics");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private HttpAnswer scrape(HttpCall call) {
        String type = call.headers().getOrDefault("accept", "").contains("application/openmetrics-text") ? OPEN_METRICS : TEXT;
        // The registry's libraries look for their settings with the context class loader.
        try (var _ = PluginScope.of(MetricsResource.class.getClassLoader())) {
            return new HttpAnswer(200, Map.of("Content-Type", type), registry().scrape(type));
        }
    }

    private synchronized Registry registry() {
        if (registry == null) {
            registry = new Registry(sources);
        }
        return registry;
    }

    @Override
    public synchronized void close() {
        if (registry != null) {
            registry.close();
        }
    }
}
