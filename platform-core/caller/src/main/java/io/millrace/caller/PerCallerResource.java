package io.millrace.caller;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a separate resource for each caller, with Kafka clients that act as that caller. The broker therefore
 * authorizes every operation, and nothing cached for one caller reaches another. Thread-safe.
 */
public final class PerCallerResource implements HttpResource, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PerCallerResource.class);
    /** The principal on an unsecured node. */
    private static final String PLATFORM = "Platform:console";

    private static final String ANONYMOUS = "User:ANONYMOUS";
    /** The host that the audit log shows for clients that all of a user's machines share. */
    private static final String ANY_ADDRESS = "HTTP";
    /** Each caller holds several connections and threads. */
    private static final int MAX_CALLERS = 50;
    /** Longer than the idle timeout of a REST proxy consumer. */
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** One caller's resource and clients. The outer monitor guards the fields. */
    private static final class CallerState {
        private final HttpResource resource;
        private final KafkaClients clients;
        private int requests;
        private long usedAt;

        CallerState(HttpResource resource, KafkaClients clients) {
            this.resource = resource;
            this.clients = clients;
        }

        boolean isIdleFor(long nanos) {
            return requests == 0 && System.nanoTime() - usedAt >= nanos;
        }

        void close() {
            try {
                if (resource instanceof AutoCloseable closeable) {
                    closeable.close();
                }
            } catch (Exception e) {
                LOG.warn("cannot close the resources of an HTTP client: {}", e.toString());
            } finally {
                clients.close();
            }
        }
    }

    private final Set<String> paths;
    private final Function<String, KafkaClients> clients;
    private final Function<KafkaClients, HttpResource> factory;
    private final Supplier<Access> access;
    private final boolean sharesClients;
    /** By identity, least recently used first. Guarded by the monitor. */
    private final Map<String, CallerState> callers = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * @param access        returns null if there is no built-in broker
     * @param sharesClients whether a user's addresses share clients unless an ACL distinguishes them, so that an
     *                      application on several machines can continue a consumer from another machine
     * @param clients       creates the clients for an {@link Identity#login}
     */
    public PerCallerResource(
            Set<String> paths,
            Supplier<Access> access,
            boolean sharesClients,
            Function<String, KafkaClients> clients,
            Function<KafkaClients, HttpResource> factory) {
        this.access = access;
        this.sharesClients = sharesClients;
        this.paths = paths;
        this.clients = clients;
        this.factory = factory;
    }

    @Override
    public Set<String> paths() {
        return paths;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        String caller = call.caller().orElse(PLATFORM);
        if (caller.equals(ANONYMOUS)) {
            throw new HttpError(401, "authentication is required; send a user name and password (HTTP Basic)");
        }
        CallerState state = acquire(identity(caller, call).login());
        try {
            return state.resource.handle(call);
        } finally {
            synchronized (this) {
                state.requests--;
                state.usedAt = System.nanoTime();
                if (state.requests == 0) {
                    state.clients.dropUnusedProducers();
                }
            }
        }
    }

    /** ACL hosts and the audit log need the caller's address, not that of the in-process clients. */
    private Identity identity(String caller, HttpCall call) {
        Access acls = access.get();
        if (call.caller().isEmpty() || acls == null) {
            return new Identity(caller, "");
        }
        return new Identity(caller, sharesClients && !acls.dependsOnHost(caller) ? ANY_ADDRESS : call.client());
    }

    private synchronized CallerState acquire(String caller) {
        closeIdle(IDLE_TIMEOUT_NANOS, callers.size());
        CallerState state = callers.get(caller);
        if (state == null) {
            closeIdle(0, callers.size() - MAX_CALLERS + 1);
            if (callers.size() >= MAX_CALLERS) {
                throw new HttpError(
                        503, "the limit of " + MAX_CALLERS + " concurrent users is reached; try again in a moment");
            }
            KafkaClients callerClients = clients.apply(caller);
            state = new CallerState(factory.apply(callerClients), callerClients);
            callers.put(caller, state);
        }
        state.requests++;
        return state;
    }

    private void closeIdle(long nanos, int limit) {
        List<CallerState> idle = new ArrayList<>();
        for (Iterator<CallerState> iterator = callers.values().iterator();
                iterator.hasNext() && idle.size() < limit; ) {
            CallerState state = iterator.next();
            if (state.isIdleFor(nanos)) {
                iterator.remove();
                idle.add(state);
            }
        }
        // Closing a consumer is slow, because it leaves its group.
        idle.forEach(state -> Thread.ofVirtual().name("http-client-closing").start(state::close));
    }

    @Override
    public synchronized void close() {
        callers.values().forEach(CallerState::close);
        callers.clear();
    }
}
