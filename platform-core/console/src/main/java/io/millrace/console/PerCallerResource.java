package io.millrace.console;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.console.client.KafkaClients;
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
 * Has one resource for each who asks, with Kafka clients that work as him: so the broker decides what he sees and does, and nothing that is kept for one is told
 * another. Thread-safe.
 */
final class PerCallerResource implements HttpResource, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PerCallerResource.class);
    /** Where nobody has to log in. */
    private static final String PLATFORM = "Platform:console";
    private static final String ANONYMOUS = "User:ANONYMOUS";
    /** What the audit log says in place of an address, for clients that a user's machines share. */
    private static final String ANY_ADDRESS = "HTTP";
    /** Each has some connections and threads. */
    private static final int MAX_CALLERS = 50;
    /** Longer than consumers of HTTP clients live without a request. */
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Of one caller. Its fields are guarded by the outer monitor. */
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
                LOG.warn("what an HTTP client had open does not close: {}", e.toString());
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
    /** By identity, the one that asked longest ago first. Guarded by the monitor. */
    private final Map<String, CallerState> callers = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * @param access        gives null if there is no built-in broker
     * @param sharesClients whether a user has the same clients at all addresses, as long as no ACL tells those apart: an
     *                      application may run on many machines, and continue with a consumer on another one
     * @param clients       makes those of an {@link Identity#login}
     */
    PerCallerResource(Set<String> paths, Supplier<Access> access, boolean sharesClients, Function<String, KafkaClients> clients,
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
            throw new HttpError(401, "log in: send a name and password (HTTP Basic)");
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

    /** ACL hosts and the audit log are about the caller's address, not that of the clients in this process. */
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
                throw new HttpError(503, MAX_CALLERS + " users ask at the same time; try again in a moment");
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
        for (Iterator<CallerState> iterator = callers.values().iterator(); iterator.hasNext() && idle.size() < limit; ) {
            CallerState state = iterator.next();
            if (state.isIdleFor(nanos)) {
                iterator.remove();
                idle.add(state);
            }
        }
        // Consumers say good-bye to their groups, which takes a while.
        idle.forEach(state -> Thread.ofVirtual().name("http-client-closing").start(state::close));
    }

    @Override
    public synchronized void close() {
        callers.values().forEach(CallerState::close);
        callers.clear();
    }
}
