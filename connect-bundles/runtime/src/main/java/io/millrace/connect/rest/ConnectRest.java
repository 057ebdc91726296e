package io.millrace.connect.rest;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.connect.config.Secrets;
import io.millrace.connect.herder.Herder;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.utils.AppInfoParser;

/**
 * Kafka Connect's REST interface, to the letter, and under {@code /connectors/NAME} also {@code health}, {@code metrics}, {@code errors},
 * {@code details}, {@code signals} and {@code config/diff}.
 */
public final class ConnectRest implements HttpResource {

    private static final String VERSION = AppInfoParser.getVersion();
    private static final Duration HEALTH_LIMIT = Duration.ofSeconds(10);
    private static final Duration REPORTS_LIMIT = Duration.ofSeconds(2);
    /** The last path segments of the requests that show more of a task than the status topic has. */
    private static final Set<String> TASK_DETAILS = Set.of("status", "health", "metrics", "errors");

    private final Routes routes = new Routes();
    private final Herder herder;

    public ConnectRest(Herder herder, String clusterId) {
        this.herder = herder;
        Statuses statuses = new Statuses(herder);
        routes.on("GET", "/", (_, _) -> Json.answer(200, Json.object("version", VERSION, "commit", "millrace", "kafka_cluster_id", clusterId)));
        WorkerHealth health = new WorkerHealth(herder::look, HEALTH_LIMIT);
        routes.on("GET", "/health", (_, _) -> health.answer());
        new ConnectorsRest(herder, statuses).serve(routes);
        new TasksRest(herder, statuses).serve(routes);
        new OffsetsRest(herder).serve(routes);
        new DetailsRest(herder).serve(routes);
        new CopiesRest(herder).serve(routes);
        new PluginsRest(herder).serve(routes);
    }

    @Override
    public Set<String> paths() {
        return Set.of("", "health", "connectors", "connector-plugins", "copies");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            if (call.query().containsKey("expand") || call.path().size() > 2 && TASK_DETAILS.contains(call.path().getLast())) {
                herder.fetchTaskReports(REPORTS_LIMIT);
            }
            return routes.answer(call);
        } catch (Exception failure) {
            // Plugins repeat their settings in what they throw.
            String message = failure.getMessage();
            String masked = Secrets.mask(message);
            if (Objects.equals(masked, message)) {
                throw failure;
            }
            throw new HttpError(failure instanceof HttpError error ? error.status() : 500, masked);
        }
    }
}
