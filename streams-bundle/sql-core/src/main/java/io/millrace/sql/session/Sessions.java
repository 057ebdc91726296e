package io.millrace.sql.session;

import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.type.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open sessions of a node, over both protocols, and what they share. Thread-safe. */
public final class Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    private static final long SUPERVISION_PERIOD = TimeUnit.MILLISECONDS.toNanos(250);

    private record User(int sessions, MemoryPool memory) {}

    public final SqlLimits limits;
    final CpuBudget cpu;
    final CpuBudget cpuOfLongStatements;

    private final Backend.Factory backends;
    private final Map<Integer, Session> open = new TreeMap<>();
    private final Map<String, User> users = new HashMap<>();
    private boolean supervised;

    public Sessions(Backend.Factory backends, SqlLimits limits) {
        this.backends = backends;
        this.limits = limits;
        long now = System.nanoTime();
        cpu = new CpuBudget(Math.max(1, limits.cores()), 20 * Pacer.SLICE, now);
        cpuOfLongStatements = new CpuBudget(Math.max(1, limits.cores() * 2 / 3), 2 * Pacer.SLICE, now);
    }

    /** @param user the name that the session reports, and whose limits it shares; it grants nothing */
    public Session open(Caller caller, String user, String database) {
        Backend backend = backends.open(caller);
        try {
            return add(backend, caller, user, database);
        } catch (RuntimeException e) {
            backend.close();
            throw e;
        }
    }

    private synchronized Session add(Backend backend, Caller caller, String name, String database) {
        SqlLimits.PerUser limit = limits.perUser();
        User user = users.getOrDefault(name, new User(0, limits.memory().part(limit.memoryBytes())));
        if (limit.connections() > 0 && user.sessions >= limit.connections()) {
            throw SqlState.TOO_MANY_CONNECTIONS.error("too many connections for user \"" + name
                    + "\"; close some, or raise sql.max.connections.per.user from " + limit.connections());
        }
        Session session = new Session(this, backend, caller, name, database, user.memory);
        users.put(name, new User(user.sessions + 1, user.memory));
        open.put(session.id, session);
        if (!supervised) {
            supervised = true;
            Thread.ofVirtual().name("sql-supervisor").start(this::supervise);
        }
        return session;
    }

    synchronized void remove(Session session) {
        if (open.remove(session.id) != null) {
            users.compute(
                    session.user, (_, user) -> user.sessions == 1 ? null : new User(user.sessions - 1, user.memory));
        }
    }

    synchronized List<Session> all() {
        return List.copyOf(open.values());
    }

    private synchronized boolean staysSupervised() {
        supervised = !open.isEmpty();
        return supervised;
    }

    private void supervise() {
        do {
            LockSupport.parkNanos(SUPERVISION_PERIOD);
            for (Session session : all()) {
                try {
                    session.activity.supervise(System.nanoTime(), SUPERVISION_PERIOD);
                } catch (RuntimeException e) {
                    LOG.warn("Could not check SQL session {}: {}", session.id, e.toString());
                }
            }
        } while (staysSupervised());
    }

    static boolean haveOneOwner(Session first, Session second) {
        return Objects.equals(first.caller.principal(), second.caller.principal());
    }

    /** Cancels the statement of a session, or ends the session. Returns false if there is none with this id. */
    boolean signal(Session sender, long id, boolean terminate) {
        Session target =
                all().stream().filter(session -> session.id == id).findAny().orElse(null);
        if (target == null) {
            sender.warn(SqlState.WARNING, "PID " + id + " is not a session of this node");
            return false;
        }
        if (!haveOneOwner(sender, target) && !sender.backend.managesSessions()) {
            throw SqlState.INSUFFICIENT_PRIVILEGE.error("permission denied: " + sender.caller.principal()
                    + " needs Alter on the cluster, to stop the sessions of other users");
        }
        if (terminate) {
            target.activity.terminate(SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
        } else {
            target.activity.cancel();
        }
        return true;
    }
}
