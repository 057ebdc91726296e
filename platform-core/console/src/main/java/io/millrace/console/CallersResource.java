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
final class CallersResource implements HttpResource, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CallersResource.class);
    /** Where nobody has to log in. */
    private static final String PLATFORM = "Platform:console";
    private static final String ANONYMOUS = "User:ANONYMOUS";
    /** What the audit log says in place of an address, for clients that a user's machines share. */
    private static final String ANY_ADDRESS = "HTTP";
    /** Each has some connections and threads. */
    private static final int MOST = 50;
    /** Longer than consumers of HTTP clients live without a request. */
    private static final long LONGEST_IDLE = TimeUnit.MINUTES.toNanos(10);

    /** Of one caller. Its fields are guarded by the outer monitor. */
    private static final class Own {
        private final HttpResource resource;
        private final KafkaClients clients;
        private int requests;
        private long usedAt;

        Own(HttpResource resource, KafkaClients clients) {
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
            } catch (Exception failed) {
                LOG.warn("what an HTTP client had open does not close: {}", failed.toString());
            } finally {
                clients.close();
            }
        }
    }

    private final Set<String> paths;
    private final Function<String, KafkaClients> clients;
    private final Function<KafkaClients, HttpResource> maker;
    private final Supplier<Access> access;
    private final boolean sharesClients;
    /** By identity, the one that asked longest ago first. Guarded by the monitor. */
    private final Map<String, Own> callers = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * @param access        gives null if there is no built-in broker
     * @param sharesClients whether a user has the same clients at all addresses, as long as no ACL tells those apart: an
     *                      application may run on many machines, and continue with a consumer on another one
     * @param clients       makes those of an {@link Identity#login}
     */
    CallersResource(Set<String> paths, Supplier<Access> access, boolean sharesClients, Function<String, KafkaClients> clients,
            Function<KafkaClients, HttpResource> maker) {
        this.access = access;
        this.sharesClients = sharesClients;
        this.paths = paths;
        this.clients = clients;
        this.maker = maker;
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
        Own own = take(identity(caller, call).login());
        try {
            return own.resource.handle(call);
        } finally {
            synchronized (this) {
                own.requests--;
                own.usedAt = System.nanoTime();
                if (own.requests == 0) {
                    own.clients.dropUnusedProducers();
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

    private synchronized Own take(String caller) {
        closeIdle(LONGEST_IDLE, callers.size());
        Own own = callers.get(caller);
        if (own == null) {
            closeIdle(0, callers.size() - MOST + 1);
            if (callers.size() >= MOST) {
                throw new HttpError(503, MOST + " users ask at the same time; try again in a moment");
            }
            KafkaClients made = clients.apply(caller);
            own = new Own(maker.apply(made), made);
            callers.put(caller, own);
        }
        own.requests++;
        return own;
    }

    private void closeIdle(long nanos, int most) {
        List<Own> idle = new ArrayList<>();
        for (Iterator<Own> all = callers.values().iterator(); all.hasNext() && idle.size() < most; ) {
            Own own = all.next();
            if (own.isIdleFor(nanos)) {
                all.remove();
                idle.add(own);
            }
        }
        // Consumers say good-bye to their groups, which takes a while.
        idle.forEach(own -> Thread.ofVirtual().name("http-client-closing").start(own::close));
    }

    @Override
    public synchronized void close() {
        callers.values().forEach(Own::close);
        callers.clear();
    }
}
