package io.millrace.broker.fetch;

import io.millrace.api.broker.Broker;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Disconnect;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Extends the fetches of idle consumers that allow it ({@link Broker#EXTENSIBLE_FETCH_WAIT_MS}). An empty response only
 * frees the connection for other requests and lets the broker look at the metadata again. So an extended fetch ends as
 * soon as its connection has another request, or the metadata changes.
 *
 * <p>Has no threads or clocks; times are milliseconds from any origin. Thread-safe.
 */
final class IdleFetches {

    /** Half of a consumer's default {@code request.timeout.ms}. */
    static final int EXTENDED_WAIT_MS = 15_000;
    /** How long nothing must have happened. A consumer may need several round trips to react to a change. */
    static final long QUIET_MS = 10_000;
    /** Likewise after a node has come or gone: a consumer may first wait for a request to it to time out. */
    static final long FAILOVER_MS = 60_000;

    private static final class Consumer {
        /** Confined to the connection's reader. */
        long quietFrom;
        /** Ends its extended fetch; null if its last request was not one. */
        volatile Runnable fetch;

        void endFetch() {
            Runnable last = fetch;
            if (last != null) {
                last.run();
            }
        }
    }

    private final Map<Disconnect, Consumer> byConnection = new ConcurrentHashMap<>();
    /** Guarded by {@code this}, as are the following fields. */
    private ClusterImage image = ClusterImage.EMPTY;

    private List<Integer> liveNodes = List.of();
    private boolean hasLease;
    private long stableFrom = Long.MIN_VALUE;

    static boolean isExtensible(Call call) {
        return call.endpoint().isInternal()
                && call.disconnect() != Disconnect.NEVER
                && call.request() instanceof FetchRequest fetch
                && fetch.maxWait() == Broker.EXTENSIBLE_FETCH_WAIT_MS
                && fetch.minBytes() == 1;
    }

    /** Must see all requests of internal clients, in each connection's order. */
    void onRequest(Call call, long now) {
        Consumer consumer = byConnection.get(call.disconnect());
        if (consumer != null) {
            consumer.endFetch();
            consumer.fetch = null;
            if (!isRoutine(call)) {
                consumer.quietFrom = now + QUIET_MS;
            }
        }
    }

    /** A periodic metadata refresh, or a fetch of the same offsets as before. */
    private static boolean isRoutine(Call call) {
        return call.request() instanceof FetchRequest fetch
                ? !fetch.metadata().isFull()
                        && fetch.data().topics().isEmpty()
                        && fetch.data().forgottenTopicsData().isEmpty()
                : call.header().apiKey() == ApiKeys.METADATA;
    }

    /**
     * Returns whether an {@link #isExtensible} fetch may wait for {@link #EXTENDED_WAIT_MS}. Follows {@link #onRequest}.
     *
     * @param end makes the fetch respond at once; may be run by any thread, also after the response
     */
    boolean extend(Call call, Runnable end, long now) {
        Disconnect connection = call.disconnect();
        Consumer consumer = byConnection.computeIfAbsent(connection, _ -> {
            connection.add(() -> byConnection.remove(connection));
            Consumer first = new Consumer();
            first.quietFrom = now + QUIET_MS;
            return first;
        });
        if (now < consumer.quietFrom) {
            return false;
        }
        synchronized (this) {
            consumer.fetch = now >= stableFrom ? end : null;
            return consumer.fetch != null;
        }
    }

    /** Ends all extended fetches if leaders, topics or access rules may have changed since the last call. */
    synchronized void onMetadata(ClusterImage current, boolean mayLead, long now) {
        if (current != image || mayLead != hasLease) {
            List<Integer> live = current.nodes().live();
            stableFrom = Math.max(stableFrom, now + (live.equals(liveNodes) ? QUIET_MS : FAILOVER_MS));
            image = current;
            liveNodes = live;
            hasLease = mayLead;
            byConnection.values().forEach(Consumer::endFetch);
        }
    }
}
