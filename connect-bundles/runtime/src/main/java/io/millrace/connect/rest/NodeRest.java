package io.millrace.connect.rest;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.connect.herder.TaskHost;
import io.millrace.connect.herder.TaskReports;
import java.lang.management.PlatformLoggingMXBean;
import java.util.Set;
import java.util.function.Supplier;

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
        routes.on("GET", "/" + TaskReports.PATH, (_, _) -> {
            TaskHost host = tasks.get();
            if (host == null) {
                throw new HttpError(503, "the connect runtime is still starting on this node");
            }
            return HttpAnswer.json(200, host.encodeReports());
        });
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
