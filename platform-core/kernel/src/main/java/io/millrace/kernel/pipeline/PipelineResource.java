package io.millrace.kernel.pipeline;

import static io.millrace.api.http.Permission.VIEW;

import io.millrace.api.health.PipelineReporter;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import io.millrace.api.metrics.MeterSource;
import io.millrace.kernel.http.PeerNodes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.util.tracker.ServiceTracker;

/** {@code GET /pipeline}, and the thread that samples this node's objects for their history. */
public final class PipelineResource implements HttpResource, AutoCloseable {

    private static final RouteTable<PipelineResource> ROUTES = RouteTable.of(routes -> routes.on(
                    "GET /pipeline", VIEW, (self, call, _) -> self.cluster(call).objects())
            .on(
                    "GET /pipeline/*/*/history",
                    VIEW,
                    (self, call, _) -> self.cluster(call)
                            .history(new Id(call.path().get(1), call.path().get(2)))));

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final PeerNodes peers;
    private final ServiceTracker<PipelineReporter, PipelineReporter> reporters;
    private final Sampler sampler;
    private final Thread timer;

    public PipelineResource(BundleContext context, PeerNodes peers) {
        this.peers = peers;
        ServiceTracker<PipelineReporter, PipelineReporter> tracker =
                new ServiceTracker<>(context, PipelineReporter.class, null);
        tracker.open();
        reporters = tracker;
        sampler = new Sampler(() -> tracker.getTracked().values(), InstantSource.system());
        context.registerService(MeterSource.class, new PipelineMeters(sampler), null);
        timer = Thread.ofVirtual().name("pipeline-sampler").start(this::sampleUntilClosed);
    }

    private void sampleUntilClosed() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                sampler.sample(Duration.ZERO);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private ClusterPipeline cluster(HttpCall call) {
        return new ClusterPipeline(sampler, peers, call);
    }

    @Override
    public Set<String> paths() {
        return Set.of("pipeline");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    @Override
    public void close() {
        timer.interrupt();
        reporters.close();
    }
}
