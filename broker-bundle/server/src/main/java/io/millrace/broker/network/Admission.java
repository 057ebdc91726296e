package io.millrace.broker.network;

import io.millrace.broker.quota.Limit;
import io.millrace.broker.quota.OpenConnections;
import io.millrace.broker.quota.QuotaType;
import io.millrace.broker.quota.Quotas;
import io.millrace.broker.quota.RateMeters;
import io.millrace.broker.request.Endpoint;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Decides which connections are accepted, and when (KIP-402, KIP-612): what is too much for the node waits, what is too much for its address is
 * refused. Time is handed in. Thread-safe.
 */
final class Admission {

    sealed interface Verdict {
    }

    /** @param millis for how long it has to wait for being served, and all others with it */
    record Welcome(long millis) implements Verdict {
    }

    /** @param most from its address */
    record TooMany(int most) implements Verdict {
    }

    /** @param millis for how long it is kept from trying again before it is closed */
    record TooFast(double perSecond, long millis) implements Verdict {
    }

    /** Another listener took the node's last room: it has to be admitted again when there is some. */
    record NoRoom() implements Verdict {
    }

    private final AtomicInteger open = new AtomicInteger();
    private final OpenConnections ofNode;
    private final Endpoint endpoint;
    private final Quotas quotas;
    private final long longestDelay;
    private final Supplier<ConnectionRules> rules;

    /** @param rules those in force at the moment */
    Admission(Endpoint endpoint, Quotas quotas, Supplier<ConnectionRules> rules) {
        this.endpoint = endpoint;
        this.quotas = quotas;
        this.rules = rules;
        this.ofNode = endpoint.isInternal() ? new OpenConnections() : quotas.connections();
        this.longestDelay = TimeUnit.SECONDS.toMillis(quotas.meters().windows().seconds());
    }

    boolean hasRoom() {
        return open.get() < rules.get().mostOfListener() && ofNode.total() < rules.get().most();
    }

    /** The limit that leaves no room. */
    int most() {
        return open.get() < rules.get().mostOfListener() ? rules.get().most() : rules.get().mostOfListener();
    }

    /** @param watcher runs when a connection of any listener has ended */
    void onRoom(Runnable watcher) {
        ofNode.onClose(watcher);
    }

    /** One that is welcome counts until {@link #ended}. */
    Verdict admit(InetAddress address, long nowMillis) {
        double perSecond = endpoint.isInternal() ? Double.POSITIVE_INFINITY : quotas.connectionRate(address.getHostAddress());
        if (Double.isFinite(perSecond)) {
            Limit limit = new Limit(QuotaType.CONNECTION_CREATION_RATE, "", address.getHostAddress(), perSecond);
            RateMeters.Admission rate = quotas.meters().admit(limit, 1, nowMillis);
            if (!rate.admitted()) {
                return new TooFast(perSecond, Math.min(longestDelay, rate.excessMillis()));
            }
        }
        int most = rules.get().most(address);
        OpenConnections.Result result = ofNode.open(address, rules.get().most(), most);
        if (result != OpenConnections.Result.COUNTED) {
            return result == OpenConnections.Result.ADDRESS_FULL ? new TooMany(most) : new NoRoom();
        }
        open.incrementAndGet();
        ConnectionRules inForce = rules.get();
        return new Welcome(Math.max(delay("", inForce.perSecond(), nowMillis), delay(endpoint.listener(), inForce.ofListener(), nowMillis)));
    }

    private long delay(String whole, int perSecond, long nowMillis) {
        if (perSecond == Integer.MAX_VALUE) {
            return 0;
        }
        // No connection at all per second would be for ever.
        Limit limit = new Limit(QuotaType.CONNECTION_CREATION_RATE, whole, "", Math.max(1, perSecond));
        return Math.min(longestDelay, quotas.meters().record(limit, 1, nowMillis));
    }

    void ended(InetAddress address) {
        open.decrementAndGet();
        ofNode.close(address);
    }
}
