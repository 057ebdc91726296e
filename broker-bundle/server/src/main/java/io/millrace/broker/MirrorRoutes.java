package io.millrace.broker;

import static io.millrace.api.http.Permission.ADMINISTER;
import static io.millrace.api.http.Permission.VIEW_CONFIGS;
import static io.millrace.api.http.Route.Body.JSON;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.api.plugin.PluginScope;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.mirror.control.MirrorControl;
import io.millrace.broker.mirror.control.MirrorRequests;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * {@code /mirrors}. Creates the {@link MirrorControl} only for a request or once the cluster has a mirror. Thread-safe.
 *
 * <p>A mirror writes topics, group offsets and ACLs with the platform's rights. So every change requires the permission
 * with which the caller could grant itself those.
 */
final class MirrorRoutes implements HttpResource, HealthCheck, MeterSource, PipelineReporter, AutoCloseable {

    private static final RouteTable<MirrorRoutes> ROUTES =
            RouteTable.of(routes -> routes.within((MirrorRoutes self) -> new MirrorRequests(self.control()))
                    .on("GET /mirrors", VIEW_CONFIGS, (it, _, _) -> it.list())
                    .on("POST /mirrors", ADMINISTER, JSON, (it, call, _) -> it.create(call))
                    .on("GET /mirrors/*", VIEW_CONFIGS, (it, _, path) -> it.status(path.getFirst()))
                    .on("PUT /mirrors/*", ADMINISTER, JSON, (it, call, path) -> it.update(path.getFirst(), call))
                    .on("DELETE /mirrors/*", ADMINISTER, (it, call, path) -> it.delete(path.getFirst(), call))
                    .on("GET /mirrors/*/operation", VIEW_CONFIGS, (it, _, path) -> it.operation(path.getFirst()))
                    .on("POST /mirrors/*/verify", ADMINISTER, (it, call, path) -> it.verify(path.getFirst(), call))
                    .on("POST /mirrors/*/cutover", ADMINISTER, (it, call, path) -> it.cutover(path.getFirst(), call))
                    .on("POST /mirrors/*/failover", ADMINISTER, (it, call, path) -> it.failover(path.getFirst(), call))
                    .on("POST /mirrors/*/failback", ADMINISTER, (it, call, path) -> it.failback(path.getFirst(), call))
                    .on("POST /mirrors/*/resync", ADMINISTER, (it, call, path) -> it.resync(path.getFirst(), call))
                    .on("POST /mirrors/*/cancel", ADMINISTER, (it, _, path) -> it.cancel(path.getFirst())));

    private final BrokerServer server;
    private final ClusterMetadata metadata;
    private final String schemasTopic;
    private final Cluster.Subscription subscription;
    private volatile MirrorControl control;

    MirrorRoutes(BrokerServer server, ClusterMetadata metadata, String schemasTopic) {
        this.server = server;
        this.metadata = metadata;
        this.schemasTopic = schemasTopic;
        subscription = server.shared().onChange(this::update);
        update();
    }

    private boolean hasMirrors() {
        return !metadata.image().values().of(MirrorMarks.MIRROR).isEmpty();
    }

    private void update() {
        if (control != null || hasMirrors()) {
            try (var _ = PluginScope.of(MirrorRoutes.class.getClassLoader())) {
                control().update();
            }
        }
    }

    private synchronized MirrorControl control() {
        if (control == null) {
            Map<String, String> client = server.clientSettings("Platform:mirror");
            control = new MirrorControl(new MirrorControl.Node(
                    metadata, server.shared(), client, server.access().isClosed(), schemasTopic));
        }
        return control;
    }

    @Override
    public Set<String> paths() {
        return Set.of("mirrors");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    /** A cluster without mirrors does not assign the role. */
    @Override
    public String duty() {
        return hasMirrors() ? MirrorControl.ROLE : null;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try (var _ = PluginScope.of(MirrorRoutes.class.getClassLoader())) {
            return ROUTES.dispatch(this, call);
        } catch (ApiException e) {
            throw new HttpError(e instanceof InvalidRequestException ? 409 : 503, e.getMessage());
        }
    }

    @Override
    public List<Finding> findings() {
        return control == null ? List.of() : control.findings();
    }

    @Override
    public List<PipelineObject> objects() {
        return control == null ? List.of() : control.objects();
    }

    @Override
    public void tell(Meters meters) {
        if (control != null) {
            control.tell(meters);
        }
    }

    /** The meters have no MBeans. */
    @Override
    public Object shape() {
        return "";
    }

    @Override
    public void close() {
        subscription.close();
        if (control != null) {
            control.close();
        }
    }
}
