package io.millrace.kernel.status;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.broker.Broker;
import io.millrace.api.health.Obstacle;
import io.millrace.api.health.Readiness;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;

/** The probes for supervisors and load balancers. They are never forwarded, and a failure says why. */
public final class ProbesResource implements HttpResource {

    private static final String LIVE = "health/live";
    private static final String READY = "health/ready";
    private static final String SAFE_TO_STOP = "health/safe-to-stop";

    private final BundleContext context;
    private final BooleanSupplier isStarted;

    /** @param isStarted whether all bundles of the platform have started */
    public ProbesResource(BundleContext context, BooleanSupplier isStarted) {
        this.context = context;
        this.isStarted = isStarted;
    }

    @Override
    public Set<String> paths() {
        return Set.of(LIVE, READY, SAFE_TO_STOP);
    }

    @Override
    public HttpAnswer handle(HttpCall call) {
        String path = String.join("/", call.path());
        if (!paths().contains(path)) {
            throw new HttpError(404, "no resource at /" + path);
        }
        if (!call.method().equals("GET")) {
            throw new HttpError(405, "method " + call.method() + " is not allowed at /" + path + "; use GET");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        switch (path) {
            case READY -> {
                Optional<Obstacle> obstacle = notStarted().or(() -> readiness().flatMap(Readiness::notReady));
                // Only a secured node names the caller, and it lets anyone call this route.
                boolean isSecured = call.headers().containsKey(HttpCall.CALLER);
                failIfPresent(obstacle.map(isSecured ? Obstacle::summary : Obstacle::detail));
                body.put("status", "ready");
            }
            case SAFE_TO_STOP -> {
                failIfPresent(notStarted()
                        .or(() -> readiness().flatMap(Readiness::notSafeToStop))
                        .map(Obstacle::detail));
                body.put("status", "safe");
                readiness().flatMap(Readiness::unavoidableOutage).ifPresent(outage -> body.put("warning", outage));
            }
            default -> body.put("status", "live");
        }
        return HttpAnswer.json(200, body.toString());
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
