package io.millrace.connect.rest;

import static io.millrace.api.http.Permission.NONE;
import static io.millrace.api.http.Permission.VIEW;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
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

    static final RouteTable<ConnectRest> ROUTES = RouteTable.<ConnectRest>of(routes -> {
        routes.on("GET /", VIEW, (self, _, _) -> Json.answer(200, Json.object("version", VERSION, "commit", "millrace", "kafka_cluster_id", self.clusterId)));
        routes.on("GET /health", NONE, (self, _, _) -> self.health.answer());
        ConnectorsRest.declare(routes.within(self -> new ConnectorsRest(self.herder, self.statuses)));
        TasksRest.declare(routes.within(self -> new TasksRest(self.herder, self.statuses)));
        OffsetsRest.declare(routes.within(self -> self.offsets));
        DetailsRest.declare(routes.within(self -> new DetailsRest(self.herder)));
        CopiesRest.declare(routes.within(self -> self.copies));
        PluginsRest.declare(routes.within(self -> self.plugins));
    }).withJaxRsErrors();

    private final Herder herder;
    private final String clusterId;
    private final Statuses statuses;
    private final WorkerHealth health;
    private final OffsetsRest offsets;
    private final CopiesRest copies;
    private final PluginsRest plugins;

    public ConnectRest(Herder herder, String clusterId) {
        this.herder = herder;
        this.clusterId = clusterId;
        this.statuses = new Statuses(herder);
        this.health = new WorkerHealth(herder::look, HEALTH_LIMIT);
        this.offsets = new OffsetsRest(herder);
        this.copies = new CopiesRest(herder);
        this.plugins = new PluginsRest(herder);
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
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
            MediaTypes.check(ROUTES, call);
            return ROUTES.dispatch(this, call);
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
