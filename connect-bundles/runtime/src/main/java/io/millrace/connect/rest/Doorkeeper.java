package io.millrace.connect.rest;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import io.millrace.connect.store.NotLeaderException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Stands at the REST interface's paths from the node's first moment to its last. Calls that come while the runtime starts wait for it, as the broker
 * answers a second or two before. If that takes longer, or the runtime cannot start or is on another node, they are answered 503 with the reason, so
 * that nobody takes a connector for missing that has only not been read yet; {@code /health} says so at once (KIP-1017). Thread-safe.
 */
public final class Doorkeeper implements HttpResource, HealthCheck {

    private static final Set<String> PATHS = Set.of("", "health", "connectors", "connector-plugins", "copies");

    /**
     * @param open    null as long as there is no runtime to ask
     * @param finding null if it is open
     * @param decided ends when the runtime is open or it is known why it is not
     */
    private record Stage(HttpResource open, Finding finding, CountDownLatch decided) {

        static Stage starting() {
            return new Stage(null, new Finding("connect", "runtime", State.STARTING, "Worker is still starting up."), new CountDownLatch(1));
        }

        static Stage decided(HttpResource open, Finding finding) {
            return new Stage(open, finding, new CountDownLatch(0));
        }
    }

    private final Duration patience;
    private final String duty;
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.starting());

    /**
     * @param patience how long a call waits for the runtime's start
     * @param duty     see {@link HttpResource#duty}
     */
    public Doorkeeper(Duration patience, String duty) {
        this.patience = patience;
        this.duty = duty;
    }

    /** The runtime starts here: calls wait for it. */
    public void starting() {
        // Calls that are waiting already go on waiting.
        stage.updateAndGet(now -> now.decided().getCount() > 0 ? now : Stage.starting());
    }

    /** From here on calls are answered by the resource. */
    public void open(HttpResource resource) {
        enter(Stage.decided(resource, null));
    }

    /** @param reason why the runtime is not ready yet, and what happens next; of no account once it is open */
    public void delayed(String reason) {
        if (stage.get().open() == null) {
            enter(Stage.decided(null, new Finding("connect", "runtime", State.DEGRADED, reason)));
        }
    }

    /** There is no runtime here, and there need not be one. @param where it is */
    public void elsewhere(String where) {
        enter(Stage.decided(null, new Finding("connect", "runtime", State.OK, where)));
    }

    private void enter(Stage next) {
        stage.getAndSet(next).decided().countDown();
    }

    @Override
    public Set<String> paths() {
        return PATHS;
    }

    @Override
    public RouteTable<?> routes() {
        return ConnectRest.ROUTES;
    }

    @Override
    public String duty() {
        return duty;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        boolean probe = call.path().equals(List.of("health"));
        if (!probe) {
            stage.get().decided().await(patience.toMillis(), TimeUnit.MILLISECONDS);
        }
        Stage now = stage.get();
        if (now.open() != null) {
            try {
                return now.open().handle(call);
            } catch (NotLeaderException e) {
                throw new HttpError(503, e.getMessage());
            }
        }
        if (probe) {
            return Json.answer(503, Json.object("status", "starting", "message", now.finding().detail()));
        }
        throw new HttpError(503, now.finding().detail());
    }

    @Override
    public List<Finding> findings() {
        Finding now = stage.get().finding();
        return now == null ? List.of() : List.of(now);
    }
}
