package io.millrace.kernel.status;

import static io.millrace.api.http.Permission.AUTHENTICATED;
import static io.millrace.api.http.Permission.VIEW;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.broker.Broker;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import io.millrace.api.plugin.PluginManager;
import io.millrace.kernel.plugin.RetiredLoaders;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.util.tracker.ServiceTracker;

/** {@code GET /status}: what runs on this node and how it fares. {@code GET /status/kafka}: its Kafka cluster. */
public final class StatusResource implements HttpResource, AutoCloseable {

    private static final RouteTable<StatusResource> ROUTES = RouteTable.of(routes -> routes
            .on("GET /status", VIEW, (self, call, _) -> self.status(call))
            .on("GET /status/peers", VIEW, (self, call, _) -> self.peers(call))
            .on("GET /status/tiers", VIEW, (self, call, _) -> self.tiers(call))
            .on("GET /status/kafka", AUTHENTICATED, (self, _, _) -> self.kafka()));

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String SQL_ADDRESS = "millrace.sql.address";

    private final BundleContext context;
    private final PluginManager plugins;
    private final RetiredLoaders retired;
    private final String http;
    private final InstantSource clock;
    private final Instant started;
    private final ServiceTracker<HealthCheck, HealthCheck> checks;
    private final ServiceTracker<Broker, Broker> brokers;
    /** Null as long as this node is alone. */
    private volatile ClusterStatus nodes;

    /**
     * @param http    the address this is served at
     * @param started when the process started
     */
    public StatusResource(BundleContext context, PluginManager plugins, RetiredLoaders retired, String http, InstantSource clock,
            Instant started) {
        this.context = context;
        this.plugins = plugins;
        this.retired = retired;
        this.http = http;
        this.clock = clock;
        this.started = started;
        this.checks = new ServiceTracker<>(context, HealthCheck.class, null);
        this.brokers = new ServiceTracker<>(context, Broker.class, null);
        checks.open();
        brokers.open();
    }

    /** This node is one of several from now on. */
    public void nodes(ClusterStatus others) {
        nodes = others;
    }

    @Override
    public Set<String> paths() {
        return Set.of("status");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private HttpAnswer status(HttpCall call) throws IOException, InterruptedException {
        ObjectNode root = JSON.createObjectNode();
        root.put("version", context.getBundle().getVersion().toString());
        root.put("pid", ProcessHandle.current().pid());
        root.put("uptime_ms", Duration.between(started, clock.instant()).toMillis());
        listeners(root.putObject("listen"));
        ArrayNode findings = JSON.createArrayNode();
        root.put("state", health(findings).name());
        root.set("health", findings);
        ClusterStatus others = nodes;
        if (others != null) {
            others.write(root);
        }
        new TierStatus(context, JSON).write(root, call);
        root.set("plugins", JSON.valueToTree(plugins.list()));
        ArrayNode loaders = root.putArray("unreclaimed_loaders");
        for (RetiredLoaders.Unreclaimed loader : retired.unreclaimed()) {
            loaders.addObject().put("plugin", loader.plugin()).put("version", loader.version()).put("age_ms", loader.age().toMillis())
                    .put("swept", String.join("; ", loader.swept()));
        }
        root.put("retired_loaders", retired.retiredInAll());
        ArrayNode stuck = root.putArray("stuck_plugin_threads");
        for (RetiredLoaders.StuckThread thread : retired.stuck()) {
            stuck.addObject().put("plugin", thread.plugin()).put("version", thread.version()).put("thread", thread.thread()).put("place", thread.place());
        }
        ArrayNode bundles = root.putArray("bundles");
        for (Bundle bundle : context.getBundles()) {
            bundles.addObject().put("name", bundle.getSymbolicName()).put("version", bundle.getVersion().toString())
                    .put("state", stateName(bundle.getState()));
        }
        return HttpAnswer.json(200, JSON.writeValueAsBytes(root));
    }

    @Override
    public void close() {
        checks.close();
        brokers.close();
    }

    private HttpAnswer peers(HttpCall call) throws IOException, InterruptedException {
        ClusterStatus others = nodes;
        ArrayNode findings = others == null ? JSON.createArrayNode() : new PeerFindings(JSON).fetch(others.peers(), call);
        return HttpAnswer.json(200, JSON.writeValueAsBytes(JSON.createObjectNode().set("health", findings)));
    }

    private HttpAnswer tiers(HttpCall call) throws IOException, InterruptedException {
        return HttpAnswer.json(200, JSON.writeValueAsBytes(JSON.createObjectNode().set("partitions", new TierStatus(context, JSON).partitions(call))));
    }

    /** What a Kafka client needs to reach this node's cluster and to recognize it. It holds no more than a Metadata response does. */
    private HttpAnswer kafka() throws IOException {
        Broker broker = brokers.getService();
        if (broker == null) {
            throw new HttpError(503, "the node has no Kafka listener at the moment; see 'millrace status'");
        }
        return HttpAnswer.json(200, JSON.writeValueAsBytes(JSON.createObjectNode().put("cluster_id", broker.clusterId()).put("bootstrap", broker.advertised())
                .put("external", broker.isForeign())));
    }

    private void listeners(ObjectNode listen) {
        listen.put("http", http);
        Broker broker = brokers.getService();
        if (broker != null) {
            listen.put("kafka", broker.advertised());
        }
        try {
            context.getServiceReferences(HttpResource.class, "(" + SQL_ADDRESS + "=*)")
                    .forEach(resource -> listen.put("sql", (String) resource.getProperty(SQL_ADDRESS)));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @return the worst state found */
    private HealthCheck.State health(ArrayNode findings) {
        HealthCheck.State worst = HealthCheck.State.OK;
        for (HealthCheck check : checks.getTracked().values()) {
            for (Finding finding : check.findings()) {
                findings.addObject().put("kind", finding.kind()).put("name", finding.name()).put("state", finding.state().name())
                        .put("detail", finding.detail());
                worst = finding.state().compareTo(worst) > 0 ? finding.state() : worst;
            }
        }
        return worst;
    }

    private static String stateName(int state) {
        return switch (state) {
            case Bundle.INSTALLED -> "INSTALLED";
            case Bundle.RESOLVED -> "RESOLVED";
            case Bundle.STARTING -> "STARTING";
            case Bundle.ACTIVE -> "ACTIVE";
            case Bundle.STOPPING -> "STOPPING";
            default -> "UNINSTALLED";
        };
    }
}
