package io.millrace.kernel.status;

import static io.millrace.api.http.Permission.NONE;
import static io.millrace.api.http.Permission.VIEW;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.broker.Broker;
import io.millrace.api.health.Obstacle;
import io.millrace.api.health.Readiness;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;

/** The probes for supervisors and load balancers. They are never forwarded, and a failure says why. */
public final class ProbesResource implements HttpResource {

    private static final RouteTable<ProbesResource> ROUTES = RouteTable.of(routes -> routes.on(
                    "GET /health/live",
                    NONE,
                    (_, _, _) -> HttpAnswer.json(200, status("live").toString()))
            .on("GET /health/ready", NONE, (self, call, _) -> self.ready(call))
            .on("GET /health/safe-to-stop", VIEW, (self, _, _) -> self.safeToStop()));

    private final BundleContext context;
    private final BooleanSupplier isStarted;

    /** @param isStarted whether all bundles of the platform have started */
    public ProbesResource(BundleContext context, BooleanSupplier isStarted) {
        this.context = context;
        this.isStarted = isStarted;
    }

    @Override
    public Set<String> paths() {
        return Set.of("health/live", "health/ready", "health/safe-to-stop");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private HttpAnswer ready(HttpCall call) {
        Optional<Obstacle> obstacle = notStarted().or(() -> readiness().flatMap(Readiness::notReady));
        // Only a secured node names the caller, and it lets anyone call this route.
        failIfPresent(obstacle.map(call.caller().isPresent() ? Obstacle::summary : Obstacle::detail));
        return HttpAnswer.json(200, status("ready").toString());
    }

    private HttpAnswer safeToStop() {
        failIfPresent(notStarted()
                .or(() -> readiness().flatMap(Readiness::notSafeToStop))
                .map(Obstacle::detail));
        ObjectNode body = status("safe");
        readiness().flatMap(Readiness::unavoidableOutage).ifPresent(outage -> body.put("warning", outage));
        return HttpAnswer.json(200, body.toString());
    }

    private static ObjectNode status(String status) {
        return JsonNodeFactory.instance.objectNode().put("status", status);
    }

    private static void failIfPresent(Optional<String> reason) {
        if (reason.isPresent()) {
            throw new HttpError(503, reason.get());
        }
    }

    private Optional<Obstacle> notStarted() {
        if (context.getServiceReference(Broker.class) == null) {
            return Optional.of(Obstacle.of("the node has no connection to Kafka, or is stopping"));
        }
        return isStarted.getAsBoolean()
                ? Optional.empty()
                : Optional.of(Obstacle.of("the node is starting: its connector and job runtimes are loading"));
    }

    /** Empty on a node that uses an external Kafka cluster. */
    private Optional<Readiness> readiness() {
        return Optional.ofNullable(context.getServiceReference(Readiness.class)).map(context::getService);
    }
}
