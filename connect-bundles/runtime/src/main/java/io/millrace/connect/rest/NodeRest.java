package io.millrace.connect.rest;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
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

    private final Routes routes = new Routes();
    private final Cluster.Subscription subscription;

    /**
     * @param tasks supplies null while the runtime is starting
     * @param levels supplies null if the platform does not use its bundled logging
     */
    public NodeRest(Cluster cluster, Supplier<TaskHost> tasks, Supplier<PlatformLoggingMXBean> levels) {
        LoggersRest loggers = new LoggersRest(levels, cluster);
        loggers.serve(routes);
        subscription = cluster.onChange(loggers::applyClusterChanges);
        routes.on(
                "GET",
                "/connect-tasks",
                (_, _) -> HttpAnswer.json(200, started(tasks).encodeReports()));
        routes.on(
                "POST",
                "/connect-tasks/calls",
                (call, _) -> ConnectorDetails.serve(
                        started(tasks),
                        call.parameter("connector")
                                .orElseThrow(() -> new HttpError(400, "the parameter connector is missing")),
                        call.parameter("signal").map(NodeRest::signal).orElse(null)));
    }

    private static TaskHost started(Supplier<TaskHost> tasks) {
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
    public HttpAnswer handle(HttpCall call) throws Exception {
        return routes.answer(call);
    }

    @Override
    public void close() {
        subscription.close();
    }
}
