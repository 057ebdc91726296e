package io.millrace.connect.rest;

import static io.millrace.api.http.Permission.OPERATE;
import static io.millrace.api.http.Permission.VIEW_CONFIGS;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import io.millrace.connect.herder.ConnectorDetails;
import io.millrace.connect.herder.TaskHost;
import io.millrace.connect.herder.TaskReports;
import io.millrace.connect.store.PlainJson;
import java.lang.management.PlatformLoggingMXBean;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;

/** The part of Kafka Connect's REST API that each node serves itself: its log levels and the reports of its tasks. */
public final class NodeRest implements HttpResource, AutoCloseable {

    private static final RouteTable<NodeRest> ROUTES = RouteTable.<NodeRest>of(routes -> {
                LoggersRest.declare(routes.within(self -> self.loggers));
                routes.on(
                        "GET /connect-tasks",
                        VIEW_CONFIGS,
                        (self, _, _) -> HttpAnswer.json(200, self.started().encodeReports()));
                routes.on("POST /connect-tasks/calls", OPERATE, (self, call, _) -> self.callConnector(call));
            })
            .withJaxRsErrors();

    private final Supplier<TaskHost> tasks;
    private final LoggersRest loggers;
    private final Cluster.Subscription subscription;

    /**
     * @param tasks supplies null while the runtime is starting
     * @param levels supplies null if the platform does not use its bundled logging
     */
    public NodeRest(Cluster cluster, Supplier<TaskHost> tasks, Supplier<PlatformLoggingMXBean> levels) {
        this.tasks = tasks;
        loggers = new LoggersRest(levels, cluster);
        subscription = cluster.onChange(loggers::applyClusterChanges);
    }

    private HttpAnswer callConnector(HttpCall call) throws InterruptedException {
        return ConnectorDetails.serve(
                started(),
                call.parameter("connector").orElseThrow(() -> new HttpError(400, "the parameter connector is missing")),
                call.parameter("signal").map(NodeRest::signal).orElse(null));
    }

    private TaskHost started() {
        TaskHost host = tasks.get();
        if (host == null) {
            throw new HttpError(503, "the connect runtime is still starting on this node");
        }
        return host;
    }

    private static Map<?, ?> signal(String json) {
        try {
            if (PlainJson.read(json.getBytes(StandardCharsets.UTF_8)) instanceof Map<?, ?> signal) {
                return signal;
            }
        } catch (ConnectException e) {
            throw new HttpError(400, "the parameter signal is " + e.getMessage());
        }
        throw new HttpError(400, "the parameter signal must be a JSON object");
    }

    @Override
    public Set<String> paths() {
        return Set.of("admin", TaskReports.PATH);
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        MediaTypes.check(ROUTES, call);
        return ROUTES.dispatch(this, call);
    }

    @Override
    public void close() {
        subscription.close();
    }
}
